using Quorum.Clients.Changes;

namespace Quorum.Running.Unfinished;

/// <summary>
/// One command's place in the record of what is under way. The record is written just before the command's first write,
/// so a command that is refused earlier leaves none. Only the holder of the lock uses this class.
/// </summary>
internal sealed class Work
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly WorkStore? _store;
    private readonly ILookup<Meeting, WorkRecord> _met;
    private readonly IReadOnlyList<WorkRecord> _found = [];
    private IReadOnlyList<WorkRecord> _stored = [];
    private WorkRecord? _own;
    private Change _change;
    private bool _isForgotten;

    /// <param name="found">What earlier runs have left, with the newest first.</param>
    /// <param name="meet">Says what this command does about each of them.</param>
    public Work(WorkStore store, WorkRecord own, IReadOnlyList<WorkRecord> found, Func<WorkRecord, Meeting> meet)
    {
        _store = store;
        _found = found;
        _stored = found;
        _met = found.ToLookup(meet);

        Resumed = _met[Meeting.Resumes].FirstOrDefault(earlier => earlier.Command == own.Command);
        _own = own with { Goal = Resumed?.Goal };
        if (Resumed is not null && Resumed.Commit == own.Commit)
            _own = _own with { By = Resumed.By, Since = Resumed.Since };
    }

    private Work() => _met = _found.ToLookup(_ => Meeting.Leaves);

    /// <summary>Stands in where nothing is recorded: in a dry run, and for a command that only reads.</summary>
    public static Work None { get; } = new();

    /// <summary>
    /// The record of the earlier run of this command that this run finishes. It is null in a first run.
    /// </summary>
    public WorkRecord? Resumed { get; }

    /// <summary>This run has changed the cluster.</summary>
    public bool HasChanged => _change == Change.Lasts;

    /// <summary>This run has changed the cluster, or an earlier run of the same work may have.</summary>
    public bool MayHaveChanged => HasChanged || _met[Meeting.Resumes].Any();

    /// <summary>Shows a line to the person.</summary>
    public Action<string> Say { get; set; } = _ => { };

    /// <summary>Returns the earlier works about which this command does the given thing.</summary>
    public IReadOnlyList<WorkRecord> Met(Meeting how) => [.. _met[how]];

    /// <summary>Notes where the work goes. The next run finds it in <see cref="Resumed"/>.</summary>
    public Task AimAsync(string goal) => InTurnAsync(async () =>
    {
        if (_own is null) return;

        _own = _own with { Goal = goal };
        if (_change != Change.None) await SaveAsync(WhileAtWork(_change));
    });

    /// <summary>Makes sure that the record is written. The clients call it before each write.</summary>
    public Task BeforeAsync(Change change) => InTurnAsync(async () =>
    {
        if (change <= _change) return;

        await SaveAsync(WhileAtWork(change));
        _change = change;
        if (change == Change.Lasts) SayWhatIsDropped();
    });

    /// <summary>Takes this work out of the record, with the earlier ones that it has finished or dropped.</summary>
    public Task FinishAsync() => InTurnAsync(() => SaveAsync(Met(Meeting.Leaves)));

    /// <summary>Takes this work out of the record after a failure that has left nothing to finish.</summary>
    public Task GiveUpAsync() => InTurnAsync(() => SaveAsync(Others(_change)));

    /// <summary>Deletes the parameter, for a cluster that is gone.</summary>
    public Task ForgetAsync() => InTurnAsync(async () =>
    {
        if (_store is null) return;

        await _store.DeleteAsync();
        _isForgotten = true;
    });

    private IReadOnlyList<WorkRecord> WhileAtWork(Change change) => [_own!, .. Others(change)];

    /// <summary>Returns the works that stay. None is dropped for a run that has only made preparations.</summary>
    private List<WorkRecord> Others(Change change)
    {
        var gone = change == Change.Lasts ? _met[Meeting.Resumes].Concat(_met[Meeting.Drops]) : _met[Meeting.Resumes];
        return [.. _found.Except(gone)];
    }

    private void SayWhatIsDropped()
    {
        foreach (var dropped in _met[Meeting.Drops])
            Say($"This run drops the unfinished {dropped}, {dropped.Origin}.");
    }

    private async Task SaveAsync(IReadOnlyList<WorkRecord> works)
    {
        if (_store is null || _isForgotten || WorkText.Write(works) == WorkText.Write(_stored)) return;

        var kept = WorkText.Fit(works);
        await _store.WriteAsync(kept);
        _stored = works;
        foreach (var lost in works.Skip(kept.Count))
            Say($"The record is full, so it no longer has the unfinished {lost}: {lost.Finish}.");
    }

    private async Task InTurnAsync(Func<Task> step)
    {
        await _turn.WaitAsync();
        try
        {
            await step();
        }
        finally
        {
            _turn.Release();
        }
    }
}
