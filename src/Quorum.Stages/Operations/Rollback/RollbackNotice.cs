using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Rollback;

/// <summary>Tells the user which deployment a rollback undoes, and what it cannot undo.</summary>
/// <param name="unfinished">The deployment that is recorded as unfinished, if there is one.</param>
internal sealed class RollbackNotice(DeploymentRecord record, WorkRecord? unfinished)
{
    private const int MaxChangesNamed = 30;

    private readonly NodeChange _change = record.Deployed.LastChange!;

    /// <summary>The display name of the deployment that is rolled back.</summary>
    public string DeploymentName => _change.Numbers is [.., var number] ? $"deployment {number}" : "the last roll";

    /// <summary>True if a later deployment may be the faulty one. A user who began this rollback earlier has already decided.</summary>
    public bool IsTargetAmbiguous =>
        _change is { Later: not [], State: NodeChangeState.Finished or NodeChangeState.Partial } || UnlistedDeployment is not null;

    public string Ambiguity =>
        $"the fault may be in a later deployment ({UnlistedDeployment?.Origin ?? string.Join(", ", _change.Later)}), "
        + "which Rollback cannot undo";

    /// <summary>A later deployment that stopped too early to get an entry in the history, for example while it pushed its image.</summary>
    private WorkRecord? UnlistedDeployment =>
        _change is { Later: [], State: NodeChangeState.Finished } && EntriesOf(_change.Numbers).All(entry => entry.At < unfinished?.Since)
            ? unfinished
            : null;

    /// <summary>Describes the deployment as History does, followed by the later deployments that may be the faulty ones.</summary>
    /// <param name="changes">The changes of the deployment that the rollback undoes.</param>
    public IEnumerable<string> Lines(IEnumerable<Difference> changes)
    {
        yield return $"Rollback undoes what {DeploymentName} changed on the nodes:";
        foreach (var entry in EntriesOf(_change.Numbers)) yield return entry.Headline();
        foreach (var line in HistoryEntry.Indented(StageException.Few([.. changes.Select(change => $"{change}")]))) yield return line;
        if (!IsTargetAmbiguous) yield break;

        yield return "Rollback cannot undo these later deployments:";
        if (UnlistedDeployment is { } unlisted) yield return $"a deployment that stopped before it reached the nodes, {unlisted.Origin}";
        foreach (var entry in EntriesOf(_change.Later))
        {
            yield return entry.Headline();
            foreach (var line in HistoryEntry.Indented(StageException.Few(entry.Lines()))) yield return line;
        }
    }

    /// <param name="verb">Either "did not" or "would not".</param>
    public Remedy NotUndoneAdvice(string verb) => RemainingChanges() switch
    {
        null => $"Rollback {verb} undo any change to the infrastructure, cluster/ or Kibana; to undo one, revert its commit and deploy",
        [] => Remedy.None,
        var changes => $"Rollback {verb} undo these changes, which stay in effect until you deploy their revert: "
            + Words.List(changes.Select(change => $"{change}"), MaxChangesNamed),
    };

    /// <summary>The newest deployment's changes come first, and count even if they only restored earlier values.</summary>
    private List<Difference>? RemainingChanges()
    {
        if (record.NonNodeChangesSince(_change.Baseline) is not { } changesSinceBaseline) return null;

        var later = record.History.Deployments.Where(entry => _change.Numbers.All(number => number < entry.Number));
        var newest = later.Select(IrreversibleChangesOf).LastOrDefault(changes => changes is not []) ?? [];
        return [.. newest.UnionBy(changesSinceBaseline, change => change.Item)];
    }

    private static List<Difference> IrreversibleChangesOf(HistoryEntry entry) =>
    [
        .. from step in entry.Steps ?? []
           where step.OutlastsARollback
           from change in step.Changes ?? []
           where !change.Item.IsDerived && !NodeItems.IsAppliedByTheNodes(change.Item)
           select change,
    ];

    private IEnumerable<HistoryEntry> EntriesOf(IReadOnlyList<int> numbers) =>
        record.History.Deployments.Where(entry => numbers.Contains(entry.Number));
}
