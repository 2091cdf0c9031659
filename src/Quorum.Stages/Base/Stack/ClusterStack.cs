using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Base.Stack.Pinning;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>
/// The Pulumi stack of the configured cluster. Opening it verifies that it belongs to that cluster. All changes to the stack go through
/// this class.
/// </summary>
internal sealed class ClusterStack : IDisposable
{
    /// <summary>How many unfinished Pulumi commands are remembered in SSM. More would not fit into a standard parameter.</summary>
    private const int MaxRecordedRuns = 6;

    private static readonly FactKey StateCacheKey = new(FactCategory.Stack, nameof(StackState));

    private readonly StackAccess _access;
    private readonly IProgress<StageProgress> _progress;
    private AwsClients? _ownClients;
    private StackRecord? _record;
    private int _writeCommands;

    private ClusterStack(StackAccess access, QuorumSettings settings, bool canWrite, IProgress<StageProgress> progress)
    {
        (_access, Settings, _progress) = (access, settings, progress);
        Engine = access.EngineOf(settings, canWrite, progress);
        Log = new(progress);
    }

    public QuorumSettings Settings { get; }

    public IStackEngine Engine { get; }

    public StackLog Log { get; }

    public StackState State { get; private set; } = StackState.Missing;

    public StackClients Clients => field ??= _access.Clients?.Invoke() ?? StackClients.Of(_ownClients = new(Settings, _access.Clock));

    /// <summary>Caches the Pulumi state during one Quorum command. Null on the embedded AWS, where reading the state is cheap.</summary>
    private Facts? Facts => Settings.Cloud == CloudKind.Aws ? Clients.Facts : null;

    private bool NeedsRepair => State.Pending.Count > 0
        || RepairNote.ReadFrom(State.Graph) is not null
        || State.WronglySuperseded.Any()
        || Adoption.CandidatesIn(State).Any()
        || Ownership.ImportsNeedingRefresh(State, Settings.ClusterName).Any();

    /// <exception cref="WrongStackException">The stack belongs to another cluster, or this cluster has another stack.</exception>
    public static async Task<ClusterStack> OpenAsync(
        StackAccess access, QuorumSettings settings, bool canWrite, IProgress<StageProgress>? progress, CancellationToken cancellation)
    {
        var stack = new ClusterStack(access, settings, canWrite, progress ?? new Progress<StageProgress>());
        try
        {
            await (access.SharesExport && !canWrite ? stack.ReadCachedAsync(cancellation) : stack.ReadAsync(cancellation));

            // On real AWS, check that the Pulumi stack belongs to this cluster. The AWS emulator has a separate check, in the class
            // LocalClusterName.
            if (settings.Cloud == CloudKind.Aws) await new StackGuard(settings, stack.Clients).RequireAsync(stack.State, cancellation);
            return stack;
        }
        catch
        {
            stack.Dispose();
            throw;
        }
    }

    public async Task ReadAsync(CancellationToken cancellation)
    {
        Facts?.Discard(StateCacheKey.Equals);
        await ReadCachedAsync(cancellation);
    }

    /// <summary>
    /// Cleans up after a crashed Pulumi update: removes its lock, and finds out which of its pending creates and deletes took effect. The
    /// rest of the stack is not refreshed. A full refresh would copy manual AWS changes into the Pulumi state, and Quorum could then no
    /// longer detect them.
    /// </summary>
    public async Task RepairAsync(CancellationToken cancellation)
    {
        var record = await ReadRecordAsync(cancellation);
        if (!State.Exists || (!NeedsRepair && record.Runs.Count == 0)) return;

        // Refresh first. A refresh needs the stack lock, so its success shows that the pending operations do not belong to an update that
        // is still running.
        var savedRefresh = new SavedRefresh(this, cancellation);
        var pendingDeletes = State.PendingDeletes.Where(urn => State.Graph.ByUrn(urn) is not null).ToList();
        await Engine.ConfigureAsync(AmiLock.Pinned(Settings), cancellation);
        await RefreshAsync(pendingDeletes, cancellation);
        if (NeedsRepair || pendingDeletes.Count > 0)
            await savedRefresh.ImportAndVerifyAsync(await new UntrackedResources(this, cancellation).FindAdoptableAsync());
    }

    /// <summary>
    /// Records where the Pulumi state may differ from AWS, so that a later run can correct the state. The record is a stack output. It
    /// lists the resources that may have been created, and those that need a refresh.
    /// </summary>
    public async Task SaveRepairNoteAsync(IEnumerable<GraphResource> creates, IEnumerable<string> staleUrns, CancellationToken cancellation)
    {
        await ReadAsync(cancellation);
        var note = RepairNote.ReadOrEmpty(State.Graph);
        note = note with
        {
            Creates = [.. State.PendingCreates, .. creates],
            Stale = [.. note.Stale, .. State.PendingDeletes, .. staleUrns]
        };
        await EditStateAsync(new() { Note = note }, cancellation, keepRunRecord: true);
    }

    /// <summary>Removes resources from the Pulumi state but leaves them in the account.</summary>
    /// <param name="state">What the log says of each resource, followed by the <paramref name="detail"/>.</param>
    public async Task ForgetAsync(IReadOnlyList<GraphResource> resources, string state, string detail, CancellationToken cancellation)
    {
        if (resources.Count == 0) return;

        await Engine.ConfigureAsync(AmiLock.Pinned(Settings), cancellation);
        await EditStateAsync(new() { ToForget = [.. resources.Select(resource => resource.Urn)] }, cancellation);
        foreach (var resource in resources) Log.Report(resource.Name, state, detail);
    }

    /// <param name="keepRunRecord">True if a refresh must follow this edit. SSM then still lists the edit as unfinished, so that the next
    /// run repairs the stack if this run dies before the refresh.</param>
    public async Task EditStateAsync(StackRepair edit, CancellationToken cancellation, bool keepRunRecord = false)
    {
        await RunWriteCommandAsync(() => Engine.EditStateAsync(edit, cancellation), cancellation, keepRunRecord);
        await ReadAsync(cancellation);
    }

    /// <summary>
    /// Refreshes the Pulumi state from AWS. As a side effect, tags that were added outside Quorum are saved in the state.
    /// <see cref="SavedRefresh"/> removes those tags from the state again.
    /// </summary>
    /// <param name="urns">Null for all resources.</param>
    public async Task RefreshAsync(IReadOnlyList<string>? urns, CancellationToken cancellation)
    {
        _progress.Report(new(Settings.Profile, "reading the account's state"));
        await RunWriteCommandAsync(() => Engine.RefreshAsync(urns, cancellation), cancellation);
        await ReadAsync(cancellation);
    }

    public async Task UnprotectAsync(IEnumerable<string> urns, CancellationToken cancellation)
    {
        foreach (var urn in urns)
        {
            _progress.Report(new(urn.Split("::")[^1], "removing deletion protection"));
            await RunWriteCommandAsync(() => Engine.UnprotectAsync(urn, cancellation), cancellation, keepRunRecord: true);
        }
    }

    /// <summary>
    /// Runs one Pulumi command that locks the stack. While the command runs, a record in SSM says who started it. If the process dies, that
    /// record tells the next run to unlock and repair the stack.
    /// </summary>
    /// <param name="keepRunRecord">True to keep the SSM record after success, because this is one of several Pulumi commands that must all
    /// finish.</param>
    public async Task RunWriteCommandAsync(Func<Task> command, CancellationToken cancellation, bool keepRunRecord = false)
    {
        var earlierRuns = (await ReadRecordAsync(cancellation)).Runs;
        var thisRun = EngineRun.Begin(_access.Clock.Now, Clients.HoldsClusterLock);
        await SaveRunsAsync([.. earlierRuns.TakeLast(MaxRecordedRuns - 1), thisRun]);
        try
        {
            _writeCommands++;
            await command();
        }
        catch (StackLockedException locked)
        {
            locked.StoppedFirstCommand = _writeCommands == 1;
            await SaveRunsAsync(earlierRuns);

            // Unlock the stack only if all of its locks were left by Quorum runs that have died. Pulumi cannot remove a single lock.
            if (!locked.AllLocksMatch(stackLock => earlierRuns.Any(run => run.HasAbandoned(stackLock, Clients.HoldsClusterLock)))) throw;

            Log.Report(Settings.Profile, "removing the lock of a run that died");
            await Engine.UnlockAsync();
            _record = _record! with { Runs = [] };
            await RunWriteCommandAsync(command, cancellation, keepRunRecord);
            return;
        }
        catch (Exception)
        {
            // Pulumi failed, and may have left the stack locked. Keep this run's user, host and times in SSM, so that a later run can match
            // them to the lock and remove it. If SSM fails too, report only Pulumi's error.
            var saveTask = SaveRunsAsync([.. earlierRuns.TakeLast(MaxRecordedRuns - 1), thisRun.EndedAt(_access.Clock.Now)]);
            await saveTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        finally
        {
            Facts?.Discard(StateCacheKey.Equals);
        }

        if (keepRunRecord) _record = _record! with { Runs = [thisRun.EndedAt(_access.Clock.Now)] };
        else await SaveRunsAsync([]);
    }

    /// <summary>Records the location of the Pulumi state in SSM, if the release that deployed the cluster did not record it.</summary>
    public async Task RecordStateLocationAsync(CancellationToken cancellation)
    {
        var record = await ReadRecordAsync(cancellation);
        if (record.Home is null) await SaveRunsAsync(record.Runs);
    }

    /// <summary>
    /// Clears the SSM record of which Pulumi stack and backend own this cluster. While that record is set, Quorum refuses to deploy a
    /// cluster of the same name from another stack.
    /// </summary>
    public Task ForgetStateLocationAsync() => StackRecord.None.WriteAsync(Clients.Ssm, Settings);

    public void Dispose()
    {
        Engine.Dispose();
        _ownClients?.Dispose();
    }

    private async Task ReadCachedAsync(CancellationToken cancellation) =>
        State = await (Facts?.ReadAsync(StateCacheKey, () => Engine.ReadAsync(cancellation), cancellation)
            ?? Engine.ReadAsync(cancellation));

    private async Task<StackRecord> ReadRecordAsync(CancellationToken cancellation) =>
        _record ??= await StackRecord.ReadAsync(Clients.Ssm, Settings, cancellation);

    private Task SaveRunsAsync(IReadOnlyList<EngineRun> runs)
    {
        _record = new(StateLocation.Of(Settings), runs);
        return _record.WriteAsync(Clients.Ssm, Settings);
    }
}
