using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Local;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Features.Local;

/// <summary>
/// Pulls the images for real nodes, and starts the embedded AWS if it is not running. Then updates the settings of the later stages to
/// match the running embedded AWS, for example its port and the base image for its nodes.
/// </summary>
internal sealed record LocalUpCommand : Command
{
    /// <summary>The message that a dry run prints instead of the planned changes when the embedded AWS is not running.</summary>
    public const string NotRunningMessage = "the embedded AWS is not running, so Quorum cannot read what is deployed";

    public override Effect Effect => Effect.ChangesThisMachine;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        try
        {
            return await StartAsync(run, isDryRun: false);
        }
        catch (PortTakenException)
        {
            // Retry once: another process can take the chosen port before the embedded AWS starts, for example during an image pull.
            return await StartAsync(run, isDryRun: false);
        }
    }

    /// <summary>
    /// Performs a dry run, which starts nothing. If the embedded AWS is already running, passes its port and base image to the later
    /// stages.
    /// </summary>
    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        if (await run.Context.FindLocalCloudAsync(run.Cancellation) is not null)
            return await StartAsync(run, isDryRun: true);

        run.Results.Settings = run.Settings;
        return StageOutcome.Planned(Name, $"would start the embedded AWS on {run.Settings.LocalEndpoint}, or on the next free port");
    }

    private async Task<StageOutcome> StartAsync(CommandRun run, bool isDryRun)
    {
        var requested = run.Settings;
        var clock = run.Context.Clock;
        RequireRuntime(requested, new LocalCloudFolder(requested).SavedRuntime());
        await new LocalCloudProcess(requested, clock).EndOrphansAsync(run.Cancellation);
        var localSettings = await LocalCloudProcess.OnFreePortAsync(requested, clock, run.Cancellation);
        run.Progress.Report(new("embedded AWS", "checking", Detail: localSettings.LocalEndpoint));

        var engine = await PrepareEngineAsync(run, localSettings, isDryRun);
        var process = new LocalCloudProcess(localSettings, clock) { SimulationReason = engine.WhySimulated };
        var (health, started) = await process.EnsureStartedAsync(LocalCloudProgram.Location, run.Cancellation);

        // An embedded AWS that was already running has chosen its kind of node, even if no node has written data yet.
        RequireRuntime(requested, health.Runtime);
        RequireBaseImage(requested, health, engine);
        var resolved = ResolvedSettings.Of(localSettings, health);
        await RequireNoOtherClusterAsync(localSettings, run.Context.Clock, run.Cancellation);
        run.Results.Settings = resolved with { LocalKibanaImage = engine.KibanaImage };

        (string, string)[] facts =
        [
            ("Endpoint", localSettings.LocalEndpoint),
            ("Pid", $"{health.Pid}"),
            ("LocalRuntime", requested.LocalRuntime),
            ("Runtime", health.Runtime),
            ("Why", health.RuntimeReason),
        ];
        var portNote = localSettings.LocalPort == requested.LocalPort ? "" : $" (port {requested.LocalPort} was in use)";

        // If the nodes are simulated, the summary at the end of the run explains why, so this line does not.
        var runtimeNote = health.Runtime == "simulated" ? "" : $", {health.RuntimeReason}";
        var address = $"{new Uri(localSettings.LocalEndpoint).Authority}{portNote}{runtimeNote}";
        var outcome = started
            ? StageOutcome.Changed(Name, $"embedded AWS started on {address}", facts)
            : StageOutcome.Unchanged(Name, $"embedded AWS running on {address}", facts);
        return WithEngine(outcome, engine, health, isDryRun);
    }

    private static async Task<PreparedEngine> PrepareEngineAsync(CommandRun run, QuorumSettings localSettings, bool isDryRun)
    {
        if (localSettings.LocalRuntime == "simulated") return new();

        using var engine = await LocalEngine.FindAsync(run.Cancellation);
        if (engine is null) return new();

        var running = await new LocalCloudProcess(localSettings, run.Context.Clock).FindAsync(run.Cancellation);
        var savedRuntime = new LocalCloudFolder(localSettings).SavedRuntime();
        if (savedRuntime is null && !isDryRun) LocalWatermarks.UpdateMarkerFile(localSettings);

        var runtime = running?.Runtime ?? savedRuntime ?? localSettings.LocalRuntime;
        return await new EnginePreparation(localSettings, engine, run.Progress, isDryRun).RunAsync(runtime, run.Cancellation);
    }

    private static void RequireRuntime(QuorumSettings requested, string? existingRuntime)
    {
        if (existingRuntime is null || requested.LocalRuntime == "auto" || requested.LocalRuntime == existingRuntime) return;

        var existingKind = existingRuntime == "simulated" ? "simulated" : "real";
        throw new StageException(
            $"LocalRuntime = {requested.LocalRuntime}, but the local cluster has {existingKind} nodes.",
            $"keep this cluster: {Advice.Rerun.With("--local-runtime", existingRuntime)}\n"
                + $"or delete it with all its data, since the kind of node cannot be changed: {Advice.Forget}");
    }

    private static void RequireBaseImage(QuorumSettings requested, LocalCloudHealth health, PreparedEngine engine)
    {
        if (health is { Runtime: "containers", BaseImage: "" } && engine.PullMessages.Count == 0)
        {
            throw new StageException(
                $"The Docker engine has no Elasticsearch image for this cluster. It needs {requested.BaseImage}.",
                $"{ShellCommand.Of($"docker pull {requested.BaseImage}")}\n"
                    + $"or delete this cluster with all its data ({Advice.Forget}) "
                    + $"and run with --local-runtime simulated");
        }
    }

    /// <summary>Fails if the user tries to add a second cluster to the embedded AWS, which supports only one.</summary>
    private static async Task RequireNoOtherClusterAsync(QuorumSettings localSettings, IClock clock, CancellationToken cancellation)
    {
        if (LocalClusterName.Adopt(localSettings).ClusterName == localSettings.ClusterName) return;

        // Accept the requested name if SSM shows that a cluster has already formed under it. Earlier Quorum releases let a second
        // cluster overwrite the saved name, although the volumes still hold the first cluster's data.
        using var aws = new AwsClients(localSettings, clock);
        var clusterUuid = await new SsmRollStore(aws.Ssm, localSettings.ParameterPath).ReadBootstrappedAsync(cancellation);
        if (clusterUuid is null) LocalClusterName.Require(localSettings);
    }

    private static StageOutcome WithEngine(
        StageOutcome outcome, PreparedEngine engine, LocalCloudHealth health, bool isDryRun)
    {
        outcome = outcome.Warn(engine.Warnings);
        if (health.Runtime == "simulated") outcome = outcome with { Next = engine.StepsToRealNodes };
        if (engine.PullMessages.Count == 0) return outcome;

        return outcome with
        {
            Result = isDryRun ? StageResult.Planned : StageResult.Changed,
            Summary = $"{Words.List(engine.PullMessages)}; {outcome.Summary}",
        };
    }
}
