using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Local;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Comes before the stages on a local profile, and gives them their settings.</summary>
internal sealed record LocalUpCommand : Command
{
    public override Effect Effect => Effect.ChangesThisMachine;

    public override async Task<StageOutcome> PreviewAsync(CommandRun run) =>
        run.Keep(await new LocalUp(run.Settings, run.Context.Clock).PreviewAsync(run.Progress, run.Cancellation));

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        run.Keep(await new LocalUp(run.Settings, run.Context.Clock).RunAsync(run.Progress, run.Cancellation));
}

/// <summary>Pulls what real nodes need, starts the embedded AWS unless it runs, and takes over from an outdated one.</summary>
public sealed class LocalUp(QuorumSettings settings, IClock clock)
{
    internal const string NotRunning = "the embedded AWS does not run, so it cannot be asked what is there";

    /// <returns>
    /// The settings for all later stages: the embedded AWS knows what runs its tasks, and an image for containers must come from the engine
    /// that runs them.
    /// </returns>
    public Task<StageRun<QuorumSettings>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        StartAsync(isDryRun: false, progress, cancellation);

    private async Task<StageRun<QuorumSettings>> StartAsync(
        bool isDryRun, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await new LocalCloudProcess(settings, clock).EndOrphansAsync(cancellation);
        var here = await LocalCloudProcess.OnFreePortAsync(settings, clock, cancellation);
        progress.Report(new("embedded AWS", "looking", Detail: here.LocalEndpoint));
        var engine = await PrepareEngineAsync(here, isDryRun, progress, cancellation);
        var process = new LocalCloudProcess(here, clock) { Obstacle = engine.Obstacle };
        var (health, started) = await process.EnsureStartedAsync(LocalCloudProgram.Location, cancellation);
        if (settings.LocalRuntime != "auto" && health.Runtime != settings.LocalRuntime)
        {
            throw new StageException(
                $"LocalRuntime = {settings.LocalRuntime}, but the embedded AWS that is running has {health.RuntimeReason}.",
                $"keep this cluster: {Advice.Again.With("--local-runtime", health.Runtime)}\n"
                    + $"or delete it with all its data, since it cannot move between runtimes: {Advice.Forget}");
        }
        if (health is { Runtime: "containers", BaseImage: "" } && engine.Pulls.Count == 0)
        {
            throw new StageException(
                $"The Docker engine has neither {string.Join(" nor ", settings.BaseImages)}.",
                $"docker pull {settings.BaseImage}\n"
                    + $"or delete this cluster with all its data ({Advice.Forget}) and run with --local-runtime simulated");
        }

        await RequireRoomAsync(here, cancellation);
        var found = ResolvedSettings.Of(here, health) with { LocalKibanaImage = engine.KibanaImage };
        (string, string)[] facts =
        [
            ("Endpoint", here.LocalEndpoint),
            ("Pid", $"{health.Pid}"),
            ("Runtime", health.Runtime),
            ("Why", health.RuntimeReason),
        ];
        var where = here.LocalPort == settings.LocalPort
            ? here.LocalEndpoint
            : $"{here.LocalEndpoint} ({settings.LocalPort} was taken)";
        var outcome = started
            ? StageOutcome.Changed(nameof(LocalUp), $"started on {where}, {health.RuntimeReason}", facts)
            : StageOutcome.Unchanged(nameof(LocalUp), $"running on {where}, {health.RuntimeReason}", facts);
        return new(WithEngine(outcome, engine, health, isDryRun), found);
    }

    private async Task<PreparedEngine> PrepareEngineAsync(
        QuorumSettings here, bool isDryRun, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (here.LocalRuntime == "simulated") return new();

        using var engine = await LocalEngine.FindAsync(cancellation);
        if (engine is null) return new();

        var running = await new LocalCloudProcess(here, clock).FindAsync(cancellation);
        var kept = new LocalCloudFolder(here).KeptRuntime();
        if (kept is null && !isDryRun) LocalWatermarks.Decide(here);

        var wanted = here.LocalRuntime == "auto" ? kept : null;
        var runtime = running?.Runtime ?? wanted ?? here.LocalRuntime;
        return await new EnginePreparation(here, engine, progress, isDryRun).RunAsync(runtime, cancellation);
    }

    private static StageOutcome WithEngine(StageOutcome outcome, PreparedEngine engine, LocalCloudHealth health, bool isDryRun)
    {
        foreach (var warning in engine.Warnings) outcome = outcome.With(StageOutcome.Warning, warning);
        if (health.Runtime == "simulated") outcome = outcome with { Next = engine.WaysToRealNodes };
        if (engine.Pulls.Count == 0) return outcome;

        return outcome with
        {
            Result = isDryRun ? StageResult.Planned : StageResult.Changed,
            Summary = $"{string.Join(", ", engine.Pulls)}; {outcome.Summary}",
        };
    }

    /// <summary>Starts nothing. One that runs is asked for the settings, as in a real run.</summary>
    public async Task<StageRun<QuorumSettings>> PreviewAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        await IsDownAsync(cancellation)
            ? new(StageOutcome.Planned(nameof(LocalUp), $"would start on {settings.LocalEndpoint}, or on the next free port"), settings)
            : await StartAsync(isDryRun: true, progress, cancellation);

    /// <summary>True when the embedded AWS is meant and would have to be started: none runs, or an outdated one.</summary>
    internal static async Task<bool> IsNeededAsync(StageContext context, CancellationToken cancellation) =>
        context.Settings.Cloud == CloudKind.Local && await new LocalUp(context.Settings, context.Clock).IsDownAsync(cancellation);

    // Earlier versions let a second cluster be provisioned over the first. The first one has the data, and may take its place back.
    private static async Task RequireRoomAsync(QuorumSettings here, CancellationToken cancellation)
    {
        if (LocalClusterName.Adopt(here).ClusterName == here.ClusterName) return;
        using var aws = new AwsClients(here);
        if (await new SsmRollStore(aws.Ssm, here.ParameterPath).ReadBootstrappedAsync(cancellation) is null) LocalClusterName.Require(here);
    }

    private async Task<bool> IsDownAsync(CancellationToken cancellation)
    {
        var process = new LocalCloudProcess(settings, clock);
        return await process.FindAsync(cancellation) is not { } running || process.IsOutdated(running);
    }
}
