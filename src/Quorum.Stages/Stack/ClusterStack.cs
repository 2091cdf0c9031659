using Quorum.Aws;
using Quorum.Clients.Sharing;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;
using Quorum.Stack.Engines;
using Quorum.Stack.Finding;

namespace Quorum.Stack;

/// <summary>The stack of the cluster that the settings name. It is checked when it is opened, and every write goes through it.</summary>
internal sealed class ClusterStack : IDisposable
{
    /// <summary>So many fit into a standard SSM parameter.</summary>
    private const int MostRuns = 6;

    private static readonly Question Export = new(Topic.Stack, nameof(StackState));

    private readonly StackAccess _access;
    private readonly IProgress<StageProgress> _progress;
    private AwsClients? _ownClients;
    private StackRecord? _record;

    private ClusterStack(StackAccess access, QuorumSettings settings, bool writes, IProgress<StageProgress> progress)
    {
        (_access, Settings, _progress) = (access, settings, progress);
        Engine = access.EngineOf(settings, writes, progress);
        Log = new(progress);
    }

    public QuorumSettings Settings { get; }

    public IStackEngine Engine { get; }

    public StackLog Log { get; }

    public StackState State { get; private set; } = StackState.Missing;

    public StackClients Clients => field ??= _access.Clients?.Invoke() ?? StackClients.Of(_ownClients = new(Settings));

    /// <summary>Null on the embedded AWS, where reading the state costs nothing.</summary>
    private Facts? Facts => Settings.Cloud == CloudKind.Aws ? Clients.Facts : null;

    private bool IsUnsettled => State.Pending.Count > 0
        || RepairNote.In(State.Graph) is not null
        || Ownership.UnsettledIn(State, Settings.ClusterName).Any();

    /// <exception cref="WrongStackException">It belongs to another cluster, or this cluster has another.</exception>
    public static async Task<ClusterStack> OpenAsync(
        StackAccess access, QuorumSettings settings, bool writes, IProgress<StageProgress>? progress, CancellationToken cancellation)
    {
        var stack = new ClusterStack(access, settings, writes, progress ?? new Progress<StageProgress>());
        try
        {
            await (access.SharesExport && !writes ? stack.ReadOnceAsync(cancellation) : stack.ReadAsync(cancellation));

            // An embedded AWS has one stack, which lies beside it. LocalClusterName guards that.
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
        Facts?.Discard(Export.Equals);
        await ReadOnceAsync(cancellation);
    }

    /// <summary>
    /// Removes the lock of a run that died, and settles what that run was creating or deleting. It reads no other resource, so
    /// the guards see others' changes as they would without the failure.
    /// </summary>
    public async Task RepairAsync(CancellationToken cancellation)
    {
        var record = await RecordAsync(cancellation);
        if (!State.Exists || (!IsUnsettled && record.Runs.Count == 0)) return;

        // A refresh comes first because it needs the lock: an update that still runs has pending operations too.
        var settling = new SavedRefresh(this, cancellation);
        var deleting = State.PendingDeletes.Where(urn => State.Graph.ByUrn(urn) is not null).ToList();
        await Engine.ConfigureAsync(AmiLock.Pinned(Settings), cancellation);
        await RefreshAsync(deleting, cancellation);
        if (IsUnsettled || deleting.Count > 0) await settling.SettleAsync(await new Strays(this, cancellation).DecideAsync());
    }

    /// <summary>Makes the next repair look these creates up, and refresh these URNs. The note takes over the pending operations.</summary>
    public async Task NoteForRepairAsync(IEnumerable<GraphResource> creates, IEnumerable<string> stale, CancellationToken cancellation)
    {
        await ReadAsync(cancellation);
        var note = RepairNote.For(State.Graph);
        note = note with { Creates = [.. State.PendingCreates, .. creates], Stale = [.. note.Stale, .. State.PendingDeletes, .. stale] };
        await MendAsync(new() { Note = note }, cancellation, staysOnRecord: true);
    }

    /// <summary>Takes resources out of the state, and leaves them in the account. The next update makes new ones.</summary>
    public async Task ForgetAsync(IReadOnlyList<GraphResource> resources, CancellationToken cancellation)
    {
        if (resources.Count == 0) return;

        await Engine.ConfigureAsync(AmiLock.Pinned(Settings), cancellation);
        await MendAsync(new() { Forgotten = [.. resources.Select(resource => resource.Urn)] }, cancellation);
        foreach (var resource in resources) Log.Tell(resource.Name, "is made anew", "the former one is kept");
    }

    /// <param name="staysOnRecord">A refresh must follow.</param>
    public async Task MendAsync(StackMend mend, CancellationToken cancellation, bool staysOnRecord = false)
    {
        await WriteAsync(() => Engine.MendAsync(mend, cancellation), cancellation, staysOnRecord);
        await ReadAsync(cancellation);
    }

    /// <summary>This also saves the tags of others. <see cref="SavedRefresh"/> takes them out again.</summary>
    /// <param name="urns">Null for all resources.</param>
    public async Task RefreshAsync(IReadOnlyList<string>? urns, CancellationToken cancellation)
    {
        _progress.Report(new(Settings.Profile, "reading the account's state"));
        await WriteAsync(() => Engine.RefreshAsync(urns, cancellation), cancellation);
        await ReadAsync(cancellation);
    }

    public async Task UnprotectAsync(IEnumerable<string> urns, CancellationToken cancellation)
    {
        foreach (var urn in urns)
        {
            _progress.Report(new(urn.Split("::")[^1], "lifting the protection"));
            await WriteAsync(() => Engine.UnprotectAsync(urn, cancellation), cancellation, staysOnRecord: true);
        }
    }

    /// <summary>Runs one command that takes the stack's lock. It is noted first, so that any machine can tell whose a lock is.</summary>
    /// <param name="staysOnRecord">Another command follows, and until it has ended the stack counts as unfinished.</param>
    public async Task WriteAsync(Func<Task> command, CancellationToken cancellation, bool staysOnRecord = false)
    {
        var earlier = (await RecordAsync(cancellation)).Runs;
        var own = EngineRun.Begin(_access.Clock.Now, Clients.HoldsClusterLock);
        await NoteAsync([.. earlier.TakeLast(MostRuns - 1), own]);
        try
        {
            await command();
        }
        catch (StackLockedException locked)
        {
            await NoteAsync(earlier);

            // Pulumi can only remove all locks at once, so all of them must be ours.
            if (!locked.AreAll(held => earlier.Any(run => run.HasLeft(held, Clients.HoldsClusterLock)))) throw;

            Log.Tell(Settings.Profile, "removing the lock of a run that died");
            await Engine.UnlockAsync();
            _record = _record! with { Runs = [] };
            await WriteAsync(command, cancellation, staysOnRecord);
            return;
        }
        catch (Exception)
        {
            // The engine may have crashed with its lock. The failure itself matters more than this note.
            var noting = NoteAsync([.. earlier.TakeLast(MostRuns - 1), own.EndedAt(_access.Clock.Now)]);
            await noting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        finally
        {
            Facts?.Discard(Export.Equals);
        }

        if (staysOnRecord) _record = _record! with { Runs = [own.EndedAt(_access.Clock.Now)] };
        else await NoteAsync([]);
    }

    /// <summary>Tells a cluster of an earlier release where its state is.</summary>
    public async Task NoteHomeAsync(CancellationToken cancellation)
    {
        var record = await RecordAsync(cancellation);
        if (record.Home is null) await NoteAsync(record.Runs);
    }

    /// <summary>Frees the cluster's name for any stack.</summary>
    public Task ForgetHomeAsync() => StackRecord.None.WriteAsync(Clients.Ssm, Settings);

    public void Dispose()
    {
        Engine.Dispose();
        _ownClients?.Dispose();
    }

    private async Task ReadOnceAsync(CancellationToken cancellation) =>
        State = await (Facts?.ReadAsync(Export, () => Engine.ReadAsync(cancellation), cancellation) ?? Engine.ReadAsync(cancellation));

    private async Task<StackRecord> RecordAsync(CancellationToken cancellation) =>
        _record ??= await StackRecord.ReadAsync(Clients.Ssm, Settings, cancellation);

    private Task NoteAsync(IReadOnlyList<EngineRun> runs)
    {
        _record = new(StackHome.Of(Settings), runs);
        return _record.WriteAsync(Clients.Ssm, Settings);
    }
}
