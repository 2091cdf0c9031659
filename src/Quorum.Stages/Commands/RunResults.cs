using Quorum.Cluster;
using Quorum.Cluster.Overview;
using Quorum.Drills;
using Quorum.Features.Endings;
using Quorum.Features.Room;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Registry;
using Quorum.Rollout;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Verification;

namespace Quorum.Commands;

/// <summary>
/// What the commands of a run have made, for later commands and for the report. Each is null until then.
/// </summary>
internal sealed class RunResults
{
    /// <summary>The settings for all later commands, with what only the embedded AWS knows.</summary>
    public QuorumSettings? Settings { get; set; }

    public PlannedImage? Image { get; set; }

    public BuiltImage? Built { get; set; }

    public PushedImage? Pushed { get; set; }

    /// <summary>What the nodes run in the place of the pushed image, because a rollback stands.</summary>
    public (PushedImage Image, string Version)? Held { get; set; }

    public ProvisionedInfra? Infra { get; set; }

    /// <summary>What a dry run would change of the infrastructure.</summary>
    public IReadOnlyList<InfraChange>? PlannedChanges { get; set; }

    /// <summary>The cluster that an earlier run has provisioned, once a command has read it.</summary>
    public ProvisionedCluster? Found { get; set; }

    /// <summary>Which commit the cluster has, once a command that only looks has read it.</summary>
    public Standing? Standing { get; set; }

    public RolledCluster? Rolled { get; set; }

    public ClusterStatus? StatusAfterRoll { get; set; }

    public SmokeResult? Smoke { get; set; }

    public RoomReport? Room { get; set; }

    public Cluster.Declarations.DriftReport? Drift { get; set; }

    public EndingList? Endings { get; set; }

    public VerifyResult? Verified { get; set; }

    public DrillResult? Drill { get; set; }

    /// <summary>Says which other run is changing the cluster, when this one could do or judge nothing for that reason.</summary>
    public string? Busy { get; set; }

    /// <summary>The run was out of time after it had made progress, so a new one would get further.</summary>
    public bool CanGoOn { get; set; }

    /// <summary>Keeps what a failed command had found out, because the report shows it.</summary>
    public void KeepEvidenceOf(Exception failure)
    {
        var evidence = (failure as StageException)?.Evidence;
        Rolled = evidence as RolledCluster ?? Rolled;
        Smoke = evidence as SmokeResult ?? Smoke;
        Verified = evidence as VerifyResult ?? Verified;
        if (failure is RollLockedException) Busy = failure.Message;
    }

    /// <summary>Returns the failure for a command that needs the result of a target that was skipped.</summary>
    public static StageException Skipped(Advice target) =>
        new($"{target.Target} has not run in this build.", $"run it without --skip: {target}");
}
