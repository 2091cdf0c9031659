using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>The deployed state of one part of a cluster, such as its stack or its nodes.</summary>
/// <param name="Content">A hash of the part's configuration. Null if a release before 1.3.0 deployed the part.</param>
/// <param name="From">The source commit in the format of <see cref="DeployedCommit"/>. Null until the part is deployed from a git
/// checkout.</param>
/// <param name="Release">The Quorum release that deployed the part.</param>
internal sealed record DeployedPart(string? Content = null, string? From = null, string? Release = null)
{
    [JsonIgnore]
    public DeployedCommit? Commit => DeployedCommit.Parse(From);

    /// <summary>
    /// The id under which the deployment history stores the list of deployed settings and files. Quorum releases before 1.4.0 did not
    /// record it.
    /// </summary>
    public string? Manifest { get; init; }

    /// <summary>The id of the roll that deployed this configuration. Set only for the nodes.</summary>
    public string? Roll { get; init; }

    /// <summary>
    /// The hash of the infrastructure settings that the profile had when the nodes were deployed. Only the nodes' record has it.
    /// </summary>
    public string? OnStack { get; init; }
}

/// <summary>
/// The deployed state of a cluster's stack, nodes, <c>cluster/</c> folder and Kibana. They are tracked separately, because a run may change
/// only some of them, for example when a roll halts.
/// </summary>
internal sealed record Deployed
{
    private const string OlderRelease = "older-release";

    public DeployedPart? Stack { get; init; }

    public DeployedPart? Nodes { get; init; }

    /// <summary>The definitions in the <c>cluster/</c> folder.</summary>
    public DeployedPart? Definitions { get; init; }

    /// <summary>The files of Kibana's image.</summary>
    public DeployedPart? Kibana { get; init; }

    /// <summary>
    /// Records the commit that the logins were deployed from. Deploy applies logins before the rest of <c>cluster/</c>, and clears this
    /// record when it applies the rest.
    /// </summary>
    public DeployedPart? Logins { get; init; }

    /// <summary>The node configuration before its last change.</summary>
    public DeployedPart? FormerNodes { get; init; }

    /// <summary>The node configuration of a deployment that started but has not finished.</summary>
    public DeployedPart? Tried { get; init; }

    /// <summary>The node configuration that a user reverted with <c>Rollback</c>. It is deployed again only on explicit request.</summary>
    public DeployedPart? Rejected { get; init; }

    /// <summary>
    /// The node configuration that <c>Rollback</c> restored. Quorum compares it with the configuration that <c>Rollback</c> replaced, to
    /// find out which changes were rolled back.
    /// </summary>
    public DeployedPart? BeforeRejected { get; init; }

    /// <summary>True while a rollback has started but not finished.</summary>
    public bool IsRollingBack { get; init; }

    /// <summary>The versions of Elasticsearch that wrote the volumes which <c>Destroy</c> has kept.</summary>
    public string[]? KeptVersions { get; init; }

    /// <summary>
    /// Hashes of the current and the previous value of the SSM parameter <c>roll/deployed-commit</c>. Older Quorum releases update that
    /// parameter but not these hashes, so a mismatch shows that an older release has deployed.
    /// </summary>
    public string[]? Mirrored { get; init; }

    public HistoryPointer? History { get; init; }

    [JsonIgnore]
    public bool IsDamaged { get; init; }

    /// <summary>The ids of the manifests (lists of deployed settings and files) that this record refers to.</summary>
    [JsonIgnore]
    public IEnumerable<string> Manifests => ManifestsOf(Stack, Nodes, Definitions, Kibana, FormerNodes, Tried, Rejected, BeforeRejected);

    /// <summary>A message that describes the rollback in effect, or null if there is none.</summary>
    [JsonIgnore]
    public string? StandingRollback => Rejected switch
    {
        null => null,
        _ when IsRollingBack => "a rollback of the nodes has begun, and is not finished",
        { Commit: { } from } =>
            $"the nodes were rolled back from commit {from.Commit}, "
                + "and Deploy keeps their configuration as it is until you revert or correct the rolled-back change in git",
        _ => "the nodes were rolled back, "
            + "and Deploy keeps their configuration as it is until you revert or correct the rolled-back change in git",
    };

    public static IEnumerable<string> ManifestsOf(params DeployedPart?[] parts) => parts.Select(part => part?.Manifest).OfType<string>();

    /// <exception cref="StageException">A newer Quorum release deployed the cluster, and the user has not allowed an older
    /// release.</exception>
    public void RequireNoNewerRelease(QuorumSettings settings)
    {
        var newer = new[] { Stack, Nodes, Definitions }.Select(part => part?.Release).FirstOrDefault(QuorumRelease.IsNewer);
        if (newer is null || settings.Consent.AllowsThisRun(OlderRelease)) return;

        throw new StageException(
            $"Nothing was changed, because cluster {settings.ClusterName} was deployed with Quorum {Version.Parse(newer)}, "
                + $"and you are running the older Quorum {QuorumRelease.Own}. Continuing would revert the changes of the newer release.",
            $"get the commit that has the newer release (git pull), then {Advice.Again}\n"
                + $"to continue with the older release anyway: {settings.Consent.Allowing([OlderRelease])}");
    }
}
