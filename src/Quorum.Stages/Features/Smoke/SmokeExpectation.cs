using Quorum.Infra.Config;

namespace Quorum.Features.Smoke;

/// <summary>What the cluster should look like, from the infrastructure's outputs and ECS.</summary>
/// <param name="Version">E.g. <c>8.17.2</c>.</param>
/// <param name="Tls">False when the cluster is reached by plain HTTP.</param>
/// <param name="ImageDigest">Image digest that every task should run, e.g. <c>sha256:…</c>; null when unknown.</param>
/// <param name="Tasks">What ECS runs, by slot; null when ECS was not asked.</param>
/// <param name="BootstrappedAt">
/// When the bootstrapped flag was set; null when it is not set. A node that started earlier still has cluster.initial_master_nodes, and
/// loses it at its next start.
/// </param>
internal sealed record SmokeExpectation(
    string ClusterName, string Version, IReadOnlyList<ExpectedSlot> Slots, bool Tls, string? ImageDigest, IReadOnlyList<RunningTask>? Tasks,
    DateTimeOffset? BootstrappedAt)
{
    /// <summary>Somebody has accepted indices without replicas, by skipping the roll's rule against them.</summary>
    internal bool AcceptsZeroReplicas { get; init; }

    internal SnapshotPlan Snapshots { get; init; } = SnapshotPlan.Default;
}

/// <param name="Zone">Availability zone, e.g. <c>us-east-1a</c>; the same text as the node attribute <c>zone</c>.</param>
internal sealed record ExpectedSlot(string Name, string Zone, bool MasterEligible)
{
    /// <summary>What a person must raise to enlarge the slot's volume.</summary>
    internal string VolumeSetting { get; init; } = "VolumeSize";
}
