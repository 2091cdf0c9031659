using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Roll.Back;
using Quorum.Settings;
using Quorum.Smoke;

namespace Quorum.Testing;

// Helpers for scenarios that check a command's result or exception instead of its output.
internal sealed partial class Lab
{
    public static SynchronousProgress<StageProgress> SilentProgress { get; } = new(_ => { });

    /// <summary>The progress of the last <see cref="DeployAsync"/>.</summary>
    public List<string> ProgressMessages { get; } = [];

    /// <summary>Returns the settings for a command from the documentation. Its arguments override the profile file.</summary>
    public QuorumSettings SettingsFor(string[] arguments) =>
        SettingsReader.Read(Root, DefaultProfile, name => Page.Given(arguments, name) ?? Copy.Parameter(name));

    /// <summary>Runs the stages of Deploy.</summary>
    public async Task<(IReadOnlyDictionary<string, StageOutcome> Outcomes, RolledCluster Rolled)> DeployAsync(
        QuorumSettings? settings = null)
    {
        ProgressMessages.Clear();
        var progress = new SynchronousProgress<StageProgress>(step =>
        {
            lock (ProgressMessages) ProgressMessages.Add($"{step.Item}: {step.State}");
        });
        var outcomes = new Dictionary<string, StageOutcome>();
        var rolled = await CommandCalls.DeployAsync(
            settings ?? Settings, Clock, outcome => outcomes.Add(outcome.Stage, outcome), progress, Cancellation);
        return (outcomes, rolled);
    }

    /// <summary>Runs one stage against the existing cluster, without running the earlier stages.</summary>
    public async Task<T> OnClusterAsync<T>(Func<StageContext, ProvisionedCluster, Task<T>> stage, QuorumSettings? settings = null)
    {
        using var context = new StageContext(settings ?? Settings, Clock);
        return await stage(context, await context.ReadClusterAsync(Cancellation));
    }

    public Task<StageRun<RolledCluster>> RollbackAsync(QuorumSettings? settings = null) =>
        OnClusterAsync((context, cluster) => new RollbackCommand(EcsAlone: false).RollOnAsync(context, cluster), settings);

    public Task<StageRun<SmokeResult>> SmokeAsync(QuorumSettings? settings = null) =>
        OnClusterAsync((context, cluster) => CommandCalls.SmokeAsync(context, cluster), settings);
}
