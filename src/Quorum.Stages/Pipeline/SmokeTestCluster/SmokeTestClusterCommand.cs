using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Pipeline.RollService;

namespace Quorum.Pipeline.SmokeTestCluster;

/// <summary>The smoke test as the last stage of Deploy.</summary>
internal sealed record SmokeTestClusterCommand(string Root, string? Since, bool WriteProbe)
    : SmokeCommand(Root, Since, WriteProbe)
{
    public override string DeployTarget => Advice.Deploy.Target;

    protected override bool TestsTheCheckout => true;

    /// <summary>Returns true if a step after the roll failed. The roll has changed the cluster, so the test must still run.</summary>
    public override bool RunsAfterFailure(Exception failure) => failure is AfterRollException;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        Task.FromResult(StageOutcome.Planned(Name, "would test the cluster after the roll; to test it now, run Smoke"));
}
