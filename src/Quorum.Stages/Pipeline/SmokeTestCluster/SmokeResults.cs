using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Running;
using Quorum.Features.Capacity;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Features.Status;

namespace Quorum.Pipeline.SmokeTestCluster;

/// <summary>What the smoke test has found, also if it failed.</summary>
internal sealed class SmokeResults
{
    public SmokeResult? Checks { get; set; }

    public ClusterStatus? StatusAfterRoll { get; set; }

    public ExpiryList? Expiries { get; set; }

    public CapacityReport? Capacity { get; set; }

    public DriftReport? Drift { get; set; }

    public Leavers? Leavers { get; set; }
}

internal static class SmokeResultsExtensions
{
    extension(RunResults results)
    {
        public SmokeResults Smoke => results.Section<SmokeResults>();
    }
}
