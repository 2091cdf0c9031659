using Quorum.Base.Clients.Changes;

namespace Quorum.Base.Running.Unfinished;

/// <summary>
/// A command's entry in the list of unfinished commands that Quorum keeps in SSM. The entry is saved just before the command's first
/// change, so a command that is refused earlier leaves no entry. Only the holder of the cluster's lock uses this class.
/// </summary>
internal sealed class Work
{
    private readonly SemaphoreSlim _gate = new(1);
    private readonly WorkStore? _store;
    private readonly ILookup<WorkHandling, WorkRecord> _earlierByHandling;
    private readonly IReadOnlyList<WorkRecord> _earlierRecords = [];
    private IReadOnlyList<WorkRecord> _storedRecords = [];
    private WorkRecord? _ownRecord;
    private Change _highestChange;
    private bool _isStoreDeleted;

    /// <summary>Prepares to track the current command, so that a later run can resume it after an interruption.</summary>
    /// <param name="earlierRecords">The commands that earlier runs left unfinished, newest first.</param>
    /// <param name="chooseHandling">Decides what the current command does about each of them, such as resuming or abandoning it.</param>
    public Work(
        WorkStore store, WorkRecord ownRecord, IReadOnlyList<WorkRecord> earlierRecords, Func<WorkRecord, WorkHandling> chooseHandling)
    {
        _store = store;
        _earlierRecords = earlierRecords;
        _storedRecords = earlierRecords;
        _earlierByHandling = earlierRecords.ToLookup(chooseHandling);

        Resumed = _earlierByHandling[WorkHandling.Resumes].FirstOrDefault(earlier => earlier.Command == ownRecord.Command);
        _ownRecord = ownRecord with { Goal = Resumed?.Goal };
        if (Resumed is not null && Resumed.Commit == ownRecord.Commit)
            _ownRecord = _ownRecord with { By = Resumed.By, Since = Resumed.Since };
    }

    private Work() => _earlierByHandling = _earlierRecords.ToLookup(_ => WorkHandling.LeavesUnfinished);

    /// <summary>An instance that records nothing, for dry runs and read-only commands.</summary>
    public static Work None { get; } = new();

    /// <summary>The record of the interrupted run that this run resumes, or null in a first run.</summary>
    public WorkRecord? Resumed { get; }

    /// <summary>True if this run has changed the cluster.</summary>
    public bool HasChanged => _highestChange == Change.Lasting;

    /// <summary>True if this run has changed the cluster, or resumes a run that may have changed it.</summary>
    public bool MayHaveChanged => HasChanged || _earlierByHandling[WorkHandling.Resumes].Any();

    /// <summary>Shows a message to the user.</summary>
    public Action<string> Say { get; set; } = _ => { };

    /// <summary>Filters the commands that previous runs left unfinished by what this run does about them, such as resuming them.</summary>
    public IReadOnlyList<WorkRecord> HandledAs(WorkHandling handling) => [.. _earlierByHandling[handling]];

    /// <summary>
    /// Saves the state that the command needs in order to resume. After an interruption, the next run reads that state from
    /// <see cref="Resumed"/>.
    /// </summary>
    public Task RecordGoalAsync(string goal) => RunExclusiveAsync(async () =>
    {
        if (_ownRecord is null) return;

        _ownRecord = _ownRecord with { Goal = goal };
        if (_highestChange != Change.None) await SaveAsync(RecordsWhileRunning(_highestChange));
    });

    /// <summary>Ensures that this command is recorded as unfinished. The API clients call this method before each change.</summary>
    public Task BeforeWriteAsync(Change change) => RunExclusiveAsync(async () =>
    {
        if (change <= _highestChange) return;

        await SaveAsync(RecordsWhileRunning(change));
        _highestChange = change;
        if (change == Change.Lasting) ReportAbandonedWork();
    });

    /// <summary>
    /// Removes this command from the list of unfinished commands, together with the earlier commands that it finished or abandoned.
    /// </summary>
    public Task FinishAsync() => RunExclusiveAsync(() => SaveAsync(HandledAs(WorkHandling.LeavesUnfinished)));

    /// <summary>Removes this command from the list of unfinished commands, after a failure that left nothing to finish.</summary>
    public Task GiveUpAsync() => RunExclusiveAsync(() => SaveAsync(OtherRecords(_highestChange)));

    /// <summary>Deletes the SSM parameter that lists the unfinished commands, after the cluster has been destroyed.</summary>
    public Task DeleteAllRecordsAsync() => RunExclusiveAsync(async () =>
    {
        if (_store is null) return;

        await _store.DeleteAsync();
        _isStoreDeleted = true;
    });

    private IReadOnlyList<WorkRecord> RecordsWhileRunning(Change change) => [_ownRecord!, .. OtherRecords(change)];

    /// <summary>
    /// Returns the other unfinished commands that must stay listed in SSM. For example, Rollback supersedes an unfinished Deploy, but the
    /// Deploy stays listed until Rollback makes its first change, in case Rollback fails before then.
    /// </summary>
    private List<WorkRecord> OtherRecords(Change change)
    {
        var superseded = change == Change.Lasting
            ? _earlierByHandling[WorkHandling.Resumes].Concat(_earlierByHandling[WorkHandling.Supersedes])
            : _earlierByHandling[WorkHandling.Resumes];
        return [.. _earlierRecords.Except(superseded)];
    }

    private void ReportAbandonedWork()
    {
        foreach (var supersededWork in _earlierByHandling[WorkHandling.Supersedes])
            Say($"This run abandons the unfinished {supersededWork}, {supersededWork.Origin}.");
    }

    private async Task SaveAsync(IReadOnlyList<WorkRecord> records)
    {
        if (_store is null || _isStoreDeleted || WorkText.Write(records) == WorkText.Write(_storedRecords)) return;

        var kept = WorkText.TrimToFit(records);
        await _store.WriteAsync(kept);
        _storedRecords = records;
        foreach (var evicted in records.Skip(kept.Count))
            Say($"Status will no longer remind you of the unfinished {evicted}, because too many commands are unfinished. "
                + $"This run continues. Afterwards, {evicted.FinishAdvice}");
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
