using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Pipeline.Plan;

namespace Quorum.Build.Engine;

/// <summary>Writes <c>artifacts/run.json</c>, and prints the same object for <c>--json</c>.</summary>
/// <param name="plan">Quorum's commands in this run.</param>
internal sealed class RunFile(BuildInput input, IReadOnlyList<Command> plan, TextWriter stdout)
{
    public bool IsPrinted => input.IsOn(nameof(IInspect.Json)) && CanBePrinted(input, plan);

    /// <summary>A command that prints data, such as <c>Status --json</c> or <c>Curl</c>, keeps the standard output for itself.</summary>
    public static bool CanBePrinted(BuildInput input, IReadOnlyList<Command> plan) =>
        plan.Any(command => command is PlanCommand or HistoryCommand or { IsView: false }) && !DataOutput.IsNeededBy(input, plan);

    public void Write(RunReport report, RunResults results)
    {
        var text = $"{new RunJson(input, report, results)}\n";
        var folder = Path.Combine(input.Root, QuorumSettings.ArtifactsFolderName);
        var artifacts = new ArtifactStore(folder, Redaction.Shared) { Warn = Console.Error.WriteLine };
        if (EarlierResults.IsInRepository(input)) artifacts.WriteText(RunJson.FileName, text);
        try
        {
            if (IsPrinted) stdout.Write(text);
        }
        catch (IOException error)
        {
            Console.Error.WriteLine($"Warning: the result could not be printed: {error.Message.TrimEnd('.')}. See artifacts/run.json.");
        }
    }

    /// <summary>Writes the result of a run that has no valid settings, or has not needed them.</summary>
    public void Write(IReadOnlyList<StageOutcome> stages, string failure, FailureKind kind)
    {
        var report = new RunReport
        {
            ClusterName = input.Text(nameof(IClusterParameters.ClusterName)) ?? "",
            Profile = input.Profile,
            At = SystemClock.Instance.Now,
            Stages = stages,
            Failure = failure,
            Subject = new() { FailureKind = kind },
        };
        Write(report, new());
    }
}
