using Quorum.Clients.Changes;

namespace Quorum.Running.Unfinished;

/// <summary>
/// A command's entry in the list of unfinished commands that Quorum keeps in SSM. The entry is saved just before the command's first
/// change, so a command that is refused earlier leaves no entry. Only the holder of the cluster's lock uses this class.
/// </summary>
internal sealed class Work
{
    private readonly SemaphoreSlim _gate = new(1);
    private readonly WorkStore? _store;
    private readonly ILookup<WorkHandling, WorkRecord> _byHandling;
    private readonly IReadOnlyList<WorkRecord> _found = [];
    private IReadOnlyList<WorkRecord> _stored = [];
    private WorkRecord? _ownRecord;
    private Change _change;
    private bool _isForgotten;

    /// <summary>Prepares to track the current command, so that a later run can resume it after an interruption.</summary>
    /// <param name="found">The commands that earlier runs left unfinished, newest first.</param>
    /// <param name="chooseHandling">Decides what the current command does about each of them, such as resuming or abandoning it.</param>
    public Work(WorkStore store, WorkRecord own, IReadOnlyList<WorkRecord> found, Func<WorkRecord, WorkHandling> chooseHandling)
    {
        _store = store;
        _found = found;
        _stored = found;
        _byHandling = found.ToLookup(chooseHandling);

        Resumed = _byHandling[WorkHandling.Resumes].FirstOrDefault(earlier => earlier.Command == own.Command);
        _ownRecord = own with { Goal = Resumed?.Goal };
        if (Resumed is not null && Resumed.Commit == own.Commit)
            _ownRecord = _ownRecord with { By = Resumed.By, Since = Resumed.Since };
    }

    private Work() => _byHandling = _found.ToLookup(_ => WorkHandling.Leaves);

    /// <summary>An instance that records nothing, for dry runs and read-only commands.</summary>
    public static Work None { get; } = new();

    /// <summary>The record of the interrupted run that this run resumes, or null in a first run.</summary>
    public WorkRecord? Resumed { get; }

    /// <summary>True if this run has changed the cluster.</summary>
    public bool HasChanged => _change == Change.Lasts;

    /// <summary>True if this run has changed the cluster, or resumes a run that may have changed it.</summary>
    public bool MayHaveChanged => HasChanged || _byHandling[WorkHandling.Resumes].Any();

    /// <summary>Shows a message to the user.</summary>
    public Action<string> Say { get; set; } = _ => { };

    /// <summary>Filters the commands that previous runs left unfinished by what this run does about them, such as resuming them.</summary>
    public IReadOnlyList<WorkRecord> HandledAs(WorkHandling handling) => [.. _byHandling[handling]];

    /// <summary>
    /// Saves the state that the command needs in order to resume. After an interruption, the next run reads that state from
    /// <see cref="Resumed"/>.
    /// </summary>
    public Task RecordGoalAsync(string goal) => RunExclusiveAsync(async () =>
    {
        if (_ownRecord is null) return;

        _ownRecord = _ownRecord with { Goal = goal };
        if (_change != Change.None) await SaveAsync(WhileAtWork(_change));
    });

    /// <summary>Ensures that this command is recorded as unfinished. The API clients call this method before each change.</summary>
    public Task BeforeWriteAsync(Change change) => RunExclusiveAsync(async () =>
    {
        if (change <= _change) return;

        await SaveAsync(WhileAtWork(change));
        _change = change;
        if (change == Change.Lasts) ReportAbandonedWork();
    });

    /// <summary>
    /// Removes this command from the list of unfinished commands, together with the earlier commands that it finished or abandoned.
    /// </summary>
    public Task FinishAsync() => RunExclusiveAsync(() => SaveAsync(HandledAs(WorkHandling.Leaves)));

    /// <summary>Removes this command from the list of unfinished commands, after a failure that left nothing to finish.</summary>
    public Task GiveUpAsync() => RunExclusiveAsync(() => SaveAsync(OtherRecords(_change)));

    /// <summary>Deletes the SSM parameter that lists the unfinished commands, after the cluster has been destroyed.</summary>
    public Task ForgetAsync() => RunExclusiveAsync(async () =>
    {
        if (_store is null) return;

        await _store.DeleteAsync();
        _isForgotten = true;
    });

    private IReadOnlyList<WorkRecord> WhileAtWork(Change change) => [_ownRecord!, .. OtherRecords(change)];

    /// <summary>
    /// Returns the other unfinished commands that must stay listed in SSM. For example, Rollback supersedes an unfinished Deploy, but the
    /// Deploy stays listed until Rollback makes its first change, in case Rollback fails before then.
    /// </summary>
    private List<WorkRecord> OtherRecords(Change change)
    {
        var gone = change == Change.Lasts
            ? _byHandling[WorkHandling.Resumes].Concat(_byHandling[WorkHandling.Drops])
            : _byHandling[WorkHandling.Resumes];
        return [.. _found.Except(gone)];
    }

    private void ReportAbandonedWork()
    {
        foreach (var dropped in _byHandling[WorkHandling.Drops])
            Say($"This run abandons the unfinished {dropped}, {dropped.Origin}.");
    }

    private async Task SaveAsync(IReadOnlyList<WorkRecord> works)
    {
        if (_store is null || _isForgotten || WorkText.Write(works) == WorkText.Write(_stored)) return;

        var kept = WorkText.TrimToFit(works);
        await _store.WriteAsync(kept);
        _stored = works;
        foreach (var lost in works.Skip(kept.Count))
            Say($"Status will no longer remind you of the unfinished {lost}, because too many commands are unfinished. "
                + $"This run continues. Afterwards, {lost.Finish}");
    }

    private async Task RunExclusiveAsync(Func<Task> step)
    {
        await _gate.WaitAsync();
        try
        {
            await step();
        }
        finally
        {
            _gate.Release();
        }
    }
}
