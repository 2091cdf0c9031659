using System.Text.Json.Serialization;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>One run that changed what is deployed.</summary>
/// <param name="Number">Zero for a run that History does not list, such as a run that deployed the same files from a newer commit.</param>
/// <param name="From">The run's commit, in the format of <see cref="DeployedCommit"/>.</param>
internal sealed record HistoryEntry(int Number = 0, DateTimeOffset At = default, string By = "", string? From = null)
{
    public const string Completed = "completed", RolledBack = "failed, and its slots were rolled back";

    private const string Indent = "       ";

    /// <summary>Identifies the entry while its run updates it.</summary>
    public int Id { get; init; }

    /// <summary>The run's steps, in the order in which they were last updated. Null if release 1.4.0 wrote the entry.</summary>
    public IReadOnlyList<DeploymentStep>? Steps { get; init; }

    /// <summary>What was deployed when the list had to be rebuilt. It replaces the result of all earlier entries.</summary>
    public Deployed? Rebuilt { get; init; }

    /// <summary>The lines that follow those of the steps, such as the number of restarts.</summary>
    public IReadOnlyList<string> Changes { get; init; } = [];

    /// <summary>The outcome of the run. Null if it is still running or was interrupted.</summary>
    public string? Result { get; init; }

    /// <summary>The ids of the manifests of the stack, the nodes, <c>cluster/</c> and Kibana after this run, even if it failed.</summary>
    public IReadOnlyList<string> Parts { get; init; } = [];

    /// <summary>The nodes' image, referenced by digest. Null if the run did not finish a roll.</summary>
    public string? Image { get; init; }

    /// <summary>The version of each secure setting that the nodes have.</summary>
    public IReadOnlyDictionary<string, long>? Secrets { get; init; }

    [JsonIgnore]
    public bool IsListed => Number != 0;

    [JsonIgnore]
    public bool IsCompleted => Result?.StartsWith(Completed, StringComparison.Ordinal) == true;

    [JsonIgnore]
    public bool IsRolledBack => Result == RolledBack;

    public static IEnumerable<string> Indented(IEnumerable<string> changes) => changes.Select(change => Indent + Words.OneLine(change));

    public DeploymentStep? StepOf(StepKind kind) => Steps?.FirstOrDefault(step => step.Kind == kind);

    /// <summary>Adds the step, and removes an earlier step of the same kind.</summary>
    public HistoryEntry With(DeploymentStep step) =>
        this with { Steps = [.. (Steps ?? []).Where(each => each.Kind != step.Kind), step] };

    /// <summary>Updates the step of the given kind, if the entry has one.</summary>
    public HistoryEntry With(StepKind kind, StepState state) => StepOf(kind) is { } step ? With(step with { State = state }) : this;

    public HistoryEntry WithChanges(params IEnumerable<string> changes) => this with { Changes = [.. Changes.Union(changes)] };

    public IReadOnlyList<string> Lines() => [.. (Steps ?? []).SelectMany(step => step.Lines()).Union(Changes)];

    public string Headline()
    {
        var commit = DeployedCommit.Parse(From) switch
        {
            null => "no commit",
            { EditedCheckoutId: null } clean => $"{clean.Commit}",
            var edited => $"{edited.Commit} with uncommitted changes",
        };
        return $"{Number,-4} {Durations.Day(At)}  {Words.OneLine(By)}  {commit}  {Result ?? "not finished"}";
    }
}
