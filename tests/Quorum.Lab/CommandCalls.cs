using Quorum.Cluster;
using Quorum.Deploy;
using Quorum.Drills;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Images;
using Quorum.Inspection;
using Quorum.Local;
using Quorum.Pipeline;
using Quorum.Registry;
using Quorum.Running;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Verification;

namespace Quorum.Testing;

/// <summary>Runs commands through the command runner, for tests that inspect a command's result.</summary>
internal static class CommandCalls
{
    /// <summary>Runs the stages of Deploy with one runner, as the build does.</summary>
    public static async Task<RolledCluster> DeployAsync(
        QuorumSettings settings,
        IClock clock,
        Action<StageOutcome> onStageCompleted,
        IProgress<StageProgress> progress,
        CancellationToken cancellation = default)
    {
        var stages = StagesOfDeploy(settings);
        var display = new ProgramDisplay(progress) { OnCompleted = onStageCompleted };

        await using var runner = new CommandRunner(settings, clock, stages, display);
        foreach (var stage in stages) await runner.RunAsync(stage, cancellation);
        return runner.Results.Of<RolledCluster>()!;
    }

    public static Command[] StagesOfDeploy(QuorumSettings settings) =>
    [
        new LocalUpCommand(),
        new BuildImageCommand(),
        new PushToEcrCommand(),
        new ProvisionInfraCommand(),
        new RollServiceCommand(),
        new SmokeTestClusterCommand(settings.Root, Since: null, settings.WriteProbe),
    ];

    public static Task<StageOutcome> RunOnAsync(
        this Command command,
        StageContext context,
        ProvisionedCluster? cluster = null,
        IProgress<StageProgress>? progress = null,
        Action<string>? onMessage = null,
        CancellationToken cancellation = default) =>
        CreateRun(context, cluster, progress, onMessage).RunAsync(command, cancellation);

    public static Task<StageOutcome> PreviewOnAsync(this Command command, StageContext context, ProvisionedCluster? cluster = null) =>
        new SingleRun(context, cluster) { DryRun = true }.RunAsync(command, default);

    /// <summary>Runs a command that rolls the existing slots, and returns the roll's result.</summary>
    public static Task<StageRun<RolledCluster>> RollOnAsync(
        this Command command,
        StageContext context,
        ProvisionedCluster cluster,
        IProgress<StageProgress>? progress = null,
        CancellationToken cancellation = default) =>
        CreateRun(context, cluster, progress).RunAsync(command, results => results.Of<RolledCluster>(), cancellation);

    public static async Task<StageRun<QuorumSettings>> RunOnAsync(
        this LocalUpCommand command, QuorumSettings settings, IClock? clock = null)
    {
        using var context = new StageContext(settings, clock ?? SystemClock.Instance);
        return await CreateRun(context).RunAsync(command, results => results.Settings, default);
    }

    public static async Task<StageOutcome> RunOnAsync(this LocalDownCommand command, QuorumSettings settings, IClock? clock = null)
    {
        using var context = new StageContext(settings, clock ?? SystemClock.Instance);
        return await CreateRun(context).RunAsync(command, default);
    }

    public static Task<StageRun<BuiltImage>> RunOnAsync(
        this BuildImageCommand command,
        StageContext context,
        IProgress<StageProgress>? progress = null,
        CancellationToken cancellation = default) =>
        CreateRun(context, progress: progress).RunAsync(command, results => results.Built, cancellation);

    public static Task<StageRun<PushedImage>> RunOnAsync(
        this PushToEcrCommand command,
        StageContext context,
        BuiltImage built,
        IProgress<StageProgress>? progress = null,
        CancellationToken cancellation = default)
    {
        var run = CreateRun(context, progress: progress);
        run.Results.Built = built;
        return run.RunAsync(command, results => results.Pushed, cancellation);
    }

    public static Task<StageRun<ProvisionedInfra>> RunOnAsync(this ProvisionInfraCommand command, StageContext context) =>
        CreateRun(context).RunAsync(command, results => results.Infra, default);

    public static Task<StageRun<RolledCluster>> RunOnAsync(
        this RollServiceCommand command,
        StageContext context,
        ProvisionedCluster cluster,
        PushedImage image,
        IProgress<StageProgress>? progress = null,
        CancellationToken cancellation = default)
    {
        var run = CreateRun(context, cluster, progress);
        run.Results.Pushed = image;
        return run.RunAsync(command, results => results.Of<RolledCluster>(), cancellation);
    }

    /// <param name="image">The image that the slots must run, or null to accept any image.</param>
    public static Task<StageRun<SmokeResult>> SmokeAsync(StageContext context, ProvisionedCluster cluster, PushedImage? image = null)
    {
        var command = new SmokeTestClusterCommand(context.Settings.Root, Since: null, context.Settings.WriteProbe);
        var run = CreateRun(context, cluster);
        run.Results.Pushed = image;
        return run.RunAsync(command, results => results.Of<SmokeResult>(), default);
    }

    public static Task<StageRun<VerifyResult>> RunOnAsync(this VerifyCommand command, StageContext context, ProvisionedCluster cluster) =>
        CreateRun(context, cluster).RunAsync(command, results => results.Of<VerifyResult>(), default);

    public static Task<StageRun<DrillResult>> RunOnAsync(
        this DrillCommand command, StageContext context, ProvisionedCluster cluster, CancellationToken cancellation = default) =>
        CreateRun(context, cluster).RunAsync(command, results => results.Of<DrillResult>(), cancellation);

    /// <summary>Returns what <c>Curl PATH</c> prints.</summary>
    public static async Task<string> CurlAsync(ProvisionedCluster cluster, string path)
    {
        var printed = "";
        var run = new SingleRun(cluster.Context, cluster) { Display = new() { OnData = text => printed = text } };
        await run.RunAsync(new CurlCommand(path, null, null, null, null), default);
        return printed;
    }

    private static SingleRun CreateRun(
        StageContext context,
        ProvisionedCluster? cluster = null,
        IProgress<StageProgress>? progress = null,
        Action<string>? onMessage = null) =>
        new(context, cluster) { Display = new(progress) { OnMessage = onMessage ?? (_ => { }) } };
}
