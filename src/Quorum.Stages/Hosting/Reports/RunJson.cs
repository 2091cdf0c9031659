using System.Text.Json;
using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Pipeline.Plan;

namespace Quorum.Hosting.Reports;

/// <summary>A run's result for scripts. Each public property is a field of <c>artifacts/run.json</c>.</summary>
internal sealed class RunJson(BuildInput input, RunReport report, RunResults results)
{
    public const string FileName = "run.json";

    private static readonly JsonSerializerOptions Format =
        new(JsonFormats.HtmlEscaped) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

    private readonly PlanText? _plan = results.Plan.Text;
    private readonly DeploymentRecord? _history = results.History.Record;

    public string ClusterName => report.ClusterName;

    public string Profile => report.Profile;

    public IReadOnlyList<string> Targets => input.Targets;

    public string? Commit => new Checkout(input.Root).Head();

    public DateTimeOffset At => report.At;

    public bool IsDryRun => input.IsOn("DryRun");

    public bool Succeeded => report.Succeeded;

    public string Headline => _plan is not null && report.Subject.DeployTarget is null ? _plan.Headline : report.Headline;

    public string? Failure => Succeeded ? null : report.Failure;

    public string? FailureKind => Succeeded ? null : JsonNamingPolicy.KebabCaseLower.ConvertName($"{report.Subject.FailureKind}");

    public string? Image => results.Images.Pushed?.ByDigest;

    public IEnumerable<string> RestartedSlots =>
        report.Roll?.Slots.Where(slot => slot.IsRolled).Select(slot => slot.Name) ?? report.Subject.RestartedSlots;

    public IEnumerable<StageJson> Stages => report.Stages.Select(
        stage => new StageJson(stage.Stage, $"{stage.Result}", stage.Summary, Math.Round(stage.Duration.TotalSeconds, 1), stage.Next));

    public IEnumerable<string> Warnings => report.Warnings
        .Union(_plan?.AllWarnings ?? [])
        .Union(new[] { _history?.History.Damage, _history?.Deployed.ActiveRollbackMessage }.OfType<string>());

    public PlanForScripts? Plan => _plan is null ? null : new(_plan.Plan);

    public IEnumerable<DeploymentJson>? Deployments => _history?.History.Deployments.Reverse().Select(DeploymentOf);

    public IEnumerable<RunEntry>? Runs => results.History.Runs;

    /// <summary>Returns the object as masked text.</summary>
    public override string ToString() => Redaction.Shared.ApplyToJson(JsonSerializer.Serialize(this, Format));

    private static DeploymentJson DeploymentOf(HistoryEntry entry)
    {
        var commit = DeployedCommit.Parse(entry.From);
        return new(entry.Number, entry.At, entry.By, commit?.Id, commit?.EditedCheckoutId is not null, entry.Result, entry.Lines());
    }

    internal sealed record StageJson(string Name, string Result, string Summary, double Seconds, IReadOnlyList<string> Next);

    internal sealed record DeploymentJson(
        int Number, DateTimeOffset At, string By, string? Commit, bool HasEdits, string? Result, IReadOnlyList<string> Changes);
}
