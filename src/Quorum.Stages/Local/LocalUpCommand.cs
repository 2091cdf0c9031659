using Quorum.Aws;
using Quorum.Clients.Local;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Running;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>
/// Pulls the images for real nodes, and starts the embedded AWS if it is not running. Then updates the settings of the later stages to
/// match the running embedded AWS, for example its port and the base image for its nodes.
/// </summary>
internal sealed record LocalUpCommand : Command
{
    /// <summary>The message that a dry run prints instead of the planned changes when the embedded AWS is not running.</summary>
    public const string NotRunning = "the embedded AWS is not running, so Quorum cannot read what is deployed";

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
        var given = run.Settings;
        var clock = run.Context.Clock;
        await new LocalCloudProcess(given, clock).EndOrphansAsync(run.Cancellation);
        var here = await LocalCloudProcess.OnFreePortAsync(given, clock, run.Cancellation);
        run.Progress.Report(new("embedded AWS", "checking", Detail: here.LocalEndpoint));

        var engine = await PrepareEngineAsync(run, here, isDryRun);
        var process = new LocalCloudProcess(here, clock) { Obstacle = engine.Obstacle };
        var (health, started) = await process.EnsureStartedAsync(LocalCloudProgram.Location, run.Cancellation);

        RequireRuntime(given, health, engine);
        var resolved = ResolvedSettings.Of(here, health);
        await RequireNoOtherClusterAsync(here, run.Cancellation);
        run.Results.Settings = resolved with { LocalKibanaImage = engine.KibanaImage };

        (string, string)[] facts =
        [
            ("Endpoint", here.LocalEndpoint),
            ("Pid", $"{health.Pid}"),
            ("Runtime", health.Runtime),
            ("Why", health.RuntimeReason),
        ];
        var moved = here.LocalPort == given.LocalPort ? "" : $" (port {given.LocalPort} was in use)";

        // If the nodes are simulated, the summary at the end of the run explains why, so this line does not.
        var nodes = health.Runtime == "simulated" ? "" : $", {health.RuntimeReason}";
        var place = $"{new Uri(here.LocalEndpoint).Authority}{moved}{nodes}";
        var outcome = started
            ? StageOutcome.Changed(Name, $"embedded AWS started on {place}", facts)
            : StageOutcome.Unchanged(Name, $"embedded AWS running on {place}", facts);
        return WithEngine(outcome, engine, health, isDryRun);
    }

    private static async Task<PreparedEngine> PrepareEngineAsync(CommandRun run, QuorumSettings here, bool isDryRun)
    {
        if (here.LocalRuntime == "simulated") return new();

        using var engine = await LocalEngine.FindAsync(run.Cancellation);
        if (engine is null) return new();

        var running = await new LocalCloudProcess(here, run.Context.Clock).FindAsync(run.Cancellation);
        var kept = new LocalCloudFolder(here).KeptRuntime();
        if (kept is null && !isDryRun) LocalWatermarks.Decide(here);

        var wanted = here.LocalRuntime == "auto" ? kept : null;
        var runtime = running?.Runtime ?? wanted ?? here.LocalRuntime;
        return await new EnginePreparation(here, engine, run.Progress, isDryRun).RunAsync(runtime, run.Cancellation);
    }

    private static void RequireRuntime(QuorumSettings given, LocalCloudHealth health, PreparedEngine engine)
    {
        if (given.LocalRuntime != "auto" && health.Runtime != given.LocalRuntime)
        {
            throw new StageException(
                $"LocalRuntime = {given.LocalRuntime}, but the local cluster already runs another kind of node. "
                    + $"When the embedded AWS started, it reported \"{health.RuntimeReason}\".",
                $"keep this cluster: {Advice.Again.With("--local-runtime", health.Runtime)}\n"
                    + $"or delete it with all its data, since the kind of node cannot be changed: {Advice.Forget}");
        }

        if (health is { Runtime: "containers", BaseImage: "" } && engine.Pulls.Count == 0)
        {
            throw new StageException(
                $"The Docker engine has no Elasticsearch image for this cluster. It needs {given.BaseImage}.",
                $"{ShellCommand.Of($"docker pull {given.BaseImage}")}\n"
                    + $"or delete this cluster with all its data ({Advice.Forget}) "
                    + $"and run with --local-runtime simulated");
        }
    }

    /// <summary>Fails if the user tries to add a second cluster to the embedded AWS, which supports only one.</summary>
    private static async Task RequireNoOtherClusterAsync(QuorumSettings here, CancellationToken cancellation)
    {
        if (LocalClusterName.Adopt(here).ClusterName == here.ClusterName) return;

        // Accept the requested name if SSM shows that a cluster has already formed under it. Earlier Quorum releases let a second
        // cluster overwrite the saved name, although the volumes still hold the first cluster's data.
        using var aws = new AwsClients(here);
        var formedAs = await new SsmRollStore(aws.Ssm, here.ParameterPath).ReadBootstrappedAsync(cancellation);
        if (formedAs is null) LocalClusterName.Require(here);
    }

    private static StageOutcome WithEngine(
        StageOutcome outcome, PreparedEngine engine, LocalCloudHealth health, bool isDryRun)
    {
        outcome = outcome.Warn(engine.Warnings);
        if (health.Runtime == "simulated") outcome = outcome with { Next = engine.StepsToRealNodes };
        if (engine.Pulls.Count == 0) return outcome;

        return outcome with
        {
            Result = isDryRun ? StageResult.Planned : StageResult.Changed,
            Summary = $"{Words.List(engine.Pulls)}; {outcome.Summary}",
        };
    }
}
