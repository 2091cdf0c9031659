using Nuke.Common;
using Quorum.Foundation;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>What the targets of every component share: the session of this run, and the ways to run a stage.</summary>
public interface IStage : IClusterParameters
{
    internal sealed BuildSession Session => QuorumRun.Session;

    [Parameter("Plan, SmokeTestCluster, Smoke: an earlier result to compare with, e.g. artifacts/smoke.json, which is the last run's")]
    sealed string? Since => TryGetValue(() => Since);

    /// <summary>Runs a stage with live progress and keeps its outcome for the summary and the report.</summary>
    /// <param name="preview">Runs instead under <c>--dry-run</c>: it only reads, and tells what would change. Null: refused there.</param>
    internal sealed Task RunStage(
        string name,
        Func<IProgress<StageProgress>, CancellationToken, Task<StageOutcome>> run,
        Func<IProgress<StageProgress>, CancellationToken, Task<StageOutcome>>? preview = null) =>
        Session.RunAsync(name, Session.DryRun ? preview ?? BuildSession.NoDryRun(name) : run);

    /// <summary>The same for a stage that makes something for the next one.</summary>
    internal sealed Task RunStage<T>(
        string name,
        Func<IProgress<StageProgress>, CancellationToken, Task<StageRun<T>>> run,
        Func<IProgress<StageProgress>, CancellationToken, Task<StageOutcome>>? preview = null)
        where T : class =>
        RunStage(name, Session.Keeping(run), preview);

    /// <summary>A stage that changes the cluster as it is. The account is checked first.</summary>
    internal sealed Func<IProgress<StageProgress>, CancellationToken, Task<T>> Changing<T>(
        Func<ProvisionedCluster, IProgress<StageProgress>, CancellationToken, Task<T>> run) =>
        async (progress, cancellation) => await run(await Session.ClusterToChangeAsync(progress, cancellation), progress, cancellation);

    /// <summary>A stage that only looks at the cluster.</summary>
    internal sealed Func<IProgress<StageProgress>, CancellationToken, Task<T>> Looking<T>(
        Func<ProvisionedCluster, IProgress<StageProgress>, CancellationToken, Task<T>> run) =>
        async (progress, cancellation) => await run(await Session.ClusterAsync(cancellation), progress, cancellation);
}
