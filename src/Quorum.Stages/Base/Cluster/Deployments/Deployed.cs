using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// What is deployed, what Rollback would undo, and what is rejected.
/// <see cref="HistoryReplay"/> derives it from the list of deployments. The
/// stack, the nodes, <c>cluster/</c> and Kibana are tracked separately, because a run may change only some of them.
/// </summary>
internal sealed record Deployed
{
    private const string OlderReleaseConsent = "older-release";

    public DeployedPart? Stack { get; init; }

    public DeployedPart? Nodes { get; init; }

    /// <summary>The definitions in the <c>cluster/</c> folder.</summary>
    public DeployedPart? Definitions { get; init; }

    /// <summary>The files of Kibana's image.</summary>
    public DeployedPart? Kibana { get; init; }

    /// <summary>The source of the logins, if a deployment has applied them but not the rest of <c>cluster/</c>.</summary>
    public DeployedPart? Logins { get; init; }

    /// <summary>The node configuration of a deployment that started but has not finished.</summary>
    public DeployedPart? Tried { get; init; }

    /// <summary>The id of the manifest that has the slots' number, roles and instance types. A rollback does not change these.</summary>
    public string? Slots { get; init; }

    /// <summary>For each part whose last change is only possibly applied, the id of its manifest before that change.</summary>
    public ImmutableSortedDictionary<StepKind, string> Unconfirmed { get; init; } = ImmutableSortedDictionary<StepKind, string>.Empty;

    /// <summary>The value of <see cref="NonNodeManifests"/> after the deployment that the nodes run. Empty if it is unknown.</summary>
    public IReadOnlyList<string> Baseline { get; init; } = [];

    /// <summary>The last deployment that changed the nodes, which is what Rollback undoes.</summary>
    public NodeChange? LastChange { get; init; }

    /// <summary>What users have rolled back since the last good deployment, oldest first.</summary>
    public IReadOnlyList<Rejection> Rejections { get; init; } = [];

    /// <summary>
    /// The versions of the secure settings that a rollback removed from the nodes. They stay rejected after the rollback has ended. During
    /// a rollback, null means that they are unknown.
    /// </summary>
    public IReadOnlyDictionary<string, long>? RejectedSecrets { get; init; }

    /// <summary>The versions of secure settings that Rollback has advised replacing, and therefore never advises restoring.</summary>
    public IReadOnlyDictionary<string, long> SuspectSecrets { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>The versions of Elasticsearch that wrote the volumes which <c>Destroy</c> has kept.</summary>
    public string[]? KeptVersions { get; init; }

    /// <summary>True if the stored record is damaged, and only the deployed commit is known.</summary>
    [JsonIgnore]
    public bool IsDamaged { get; init; }

    /// <summary>The node configuration that was last rolled back, or null if no rollback is in effect.</summary>
    [JsonIgnore]
    public DeployedPart? Rejected => Rejections is [.., var last] ? last.Bad : null;

    [JsonIgnore]
    public bool IsRollingBack => Rejected is not null && LastChange?.State == NodeChangeState.RollingBack;

    /// <summary>True if an unfinished deployment may have given its configuration to some of the nodes.</summary>
    [JsonIgnore]
    public bool IsPartlyRolled => LastChange is { State: NodeChangeState.Partial, Attempts: not [] };

    /// <summary>The ids of the manifests of the parts that Rollback leaves alone: the stack, <c>cluster/</c> and Kibana.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> NonNodeManifests =>
        [.. new[] { StepKind.Stack, StepKind.Definitions, StepKind.Kibana }.Select(ManifestOf).OfType<string>()];

    /// <summary>A message that describes the rollback in effect, or null if there is none.</summary>
    [JsonIgnore]
    public string? ActiveRollbackMessage
    {
        get
        {
            if (Rejected is null) return null;
            if (IsRollingBack) return "a rollback of the nodes has begun, and is not finished";

            var commits = Rejections.Reverse().Select(each => each.Bad.Commit?.Commit.ToString()).OfType<string>().Distinct().ToList();
            return commits switch
            {
                [] => "the nodes were rolled back",
                _ when Rejections.All(IsOfEditsOnly) => "the uncommitted edits or command-line options on the nodes were rolled back",
                [var only] => $"the nodes were rolled back from commit {only}",
                _ => $"the nodes were rolled back from commits {Words.List(commits)}",
            };
        }
    }

    private static bool IsOfEditsOnly(Rejection rejection) =>
        rejection.Bad.Commit is { EditedCheckoutId: not null } bad && bad.Id == rejection.Good?.Commit?.Id;

    /// <summary>Returns true if the definitions with this hash are deployed, and no later deployment has changed logins.</summary>
    public bool HasDefinitions(string hash) => Logins is null && Definitions?.Content == hash;

    /// <summary>Returns the versions of secure settings that stay off the nodes until they are stored again.</summary>
    public IReadOnlyDictionary<string, long> SecretsToWithhold() => RejectedSecrets ?? ImmutableDictionary<string, long>.Empty;

    /// <summary>Returns the id of the manifest that a step of this kind would replace.</summary>
    public string? ManifestOf(StepKind kind) => kind switch
    {
        StepKind.Stack => Stack?.Manifest,
        StepKind.Slots => Slots,
        StepKind.Nodes => Nodes?.Manifest,
        StepKind.Definitions => Logins?.Manifest ?? Definitions?.Manifest,
        StepKind.Kibana => Kibana?.Manifest,
        _ => null,
    };

    /// <summary>Returns what a Rollback would reject now, or null if it would reject nothing new.</summary>
    /// <param name="removesSecrets">True if the rollback removes secure settings from the nodes.</param>
    public Rejection? NextRejection(bool removesSecrets)
    {
        if (LastChange is not { Attempts: [.., var last] } change)
            return removesSecrets && Rejected is null && Nodes is not null ? new(Nodes, Nodes) : null;

        // Later commits may have been deployed without a change to the nodes. The commit to blame is the one that changed them.
        var rejectedPart = change.State == NodeChangeState.Finished ? (Nodes ?? last) with { From = last.From } : last;
        return new(rejectedPart, change.Before) { EarlierAttempts = [.. change.Attempts.SkipLast(1)] };
    }

    /// <summary>Refuses a cluster that a newer Quorum release has deployed, unless the user has allowed an older release.</summary>
    public Problem? RefusalOfOlderRelease(QuorumSettings settings)
    {
        var newer = new[] { Stack, Nodes, Definitions }.Select(part => part?.Release).FirstOrDefault(QuorumRelease.IsNewer);
        if (newer is null || settings.Consent.AllowsThisRun(OlderReleaseConsent)) return null;

        return new(
            $"Nothing was changed, because cluster {settings.ClusterName} was deployed with Quorum {Version.Parse(newer)}, "
                + $"and you are running the older Quorum {QuorumRelease.Current}. "
                + $"Continuing would revert the changes of the newer release.",
            $"get the commit that has the newer release ({ShellCommand.Of("git pull")}), then {Advice.Rerun}\n"
                + $"to continue with the older release anyway: {settings.Consent.CommandWithAllow([OlderReleaseConsent])}");
    }
}
