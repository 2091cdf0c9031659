using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>What was deployed of one part of a cluster.</summary>
/// <param name="Content">A hash of the part's configuration. It is null when a release before 1.3.0 has deployed it.</param>
/// <param name="From">As <see cref="DeployedCommit"/> writes it. It is null until a checkout with git has deployed.</param>
/// <param name="Release">The release of Quorum.</param>
internal sealed record DeployedPart(string? Content = null, string? From = null, string? Release = null)
{
    [JsonIgnore]
    public DeployedCommit? Commit => DeployedCommit.Parse(From);

    /// <summary>The id of its manifest in the history. It is null when a release before 1.4.0 has deployed it.</summary>
    public string? Manifest { get; init; }

    /// <summary>Of the nodes: the id of the roll that has brought this content.</summary>
    public string? Roll { get; init; }

    /// <summary>Of the nodes: the stack's content in the checkout that has deployed them.</summary>
    public string? OnStack { get; init; }
}

/// <summary>What is deployed, for each part. A stage that runs alone, a halted roll and a rollback each move only some of them.</summary>
internal sealed record Deployed
{
    private const string OlderRelease = "older-release";

    public DeployedPart? Stack { get; init; }

    public DeployedPart? Nodes { get; init; }

    /// <summary>What <c>cluster/</c> declares.</summary>
    public DeployedPart? Definitions { get; init; }

    /// <summary>The files of Kibana's image.</summary>
    public DeployedPart? Kibana { get; init; }

    /// <summary>The deployment that has applied its removed and new logins, but not yet the rest of <c>cluster/</c>.</summary>
    public DeployedPart? Logins { get; init; }

    /// <summary>What the nodes had before their content last changed.</summary>
    public DeployedPart? FormerNodes { get; init; }

    /// <summary>What a deployment has begun to bring to the nodes, and has not finished.</summary>
    public DeployedPart? Tried { get; init; }

    /// <summary>What a person has taken back with <c>Rollback</c>. No deployment brings it again unasked.</summary>
    public DeployedPart? Rejected { get; init; }

    /// <summary>What that rollback went back to. The rejected changes are the difference between the two.</summary>
    public DeployedPart? BeforeRejected { get; init; }

    /// <summary>That rollback has not ended.</summary>
    public bool IsRollingBack { get; init; }

    /// <summary>The versions of Elasticsearch that wrote the volumes which <c>Destroy</c> has kept.</summary>
    public string[]? KeptVersions { get; init; }

    /// <summary>
    /// Hashes of the last two texts that this release wrote to <c>roll/deployed-commit</c>. Any other text there is a former
    /// release's, which has deployed since.
    /// </summary>
    public string[]? Mirrored { get; init; }

    public HistoryPointer? History { get; init; }

    [JsonIgnore]
    public bool IsDamaged { get; init; }

    /// <summary>The ids of the manifests that the parts refer to.</summary>
    [JsonIgnore]
    public IEnumerable<string> Manifests => ManifestsOf(Stack, Nodes, Definitions, Kibana, FormerNodes, Tried, Rejected, BeforeRejected);

    /// <summary>Says for people that a rollback stands. It is null when none does.</summary>
    [JsonIgnore]
    public string? StandingRollback => Rejected switch
    {
        null => null,
        _ when IsRollingBack => "a rollback of the nodes has begun, and is not finished",
        { Commit: { } from } =>
            $"the nodes were rolled back from {from.Commit}, and stay so until a rejected change is reverted or corrected",
        _ => "the nodes were rolled back, and stay so until a rejected change is reverted or corrected",
    };

    public static IEnumerable<string> ManifestsOf(params DeployedPart?[] parts) => parts.Select(part => part?.Manifest).OfType<string>();

    /// <exception cref="StageException">A newer release has deployed a part, and nobody has allowed this one to change it.</exception>
    public void RequireNoNewerRelease(QuorumSettings settings)
    {
        var newer = new[] { Stack, Nodes, Definitions }.Select(part => part?.Release).FirstOrDefault(QuorumRelease.IsNewer);
        if (newer is null || settings.Consent.AllowsThisRun(OlderRelease)) return;

        throw new StageException(
            $"Nothing was changed, because Quorum {Version.Parse(newer)} has deployed {settings.ClusterName}, "
                + $"and this is {QuorumRelease.Own}. It would take back what is new in that release.",
            $"get the commit that has the newer release (git pull), then {Advice.Again}\n"
                + $"to go on with this release: {settings.Consent.Allowing([OlderRelease])}");
    }
}
