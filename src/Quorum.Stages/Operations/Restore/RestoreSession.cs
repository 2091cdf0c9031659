using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Restore.Steps;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Restore;

/// <summary>
/// The state that the steps of one restore share: the connection, the snapshot repository, and the progress recorded in SSM.
/// </summary>
internal sealed class RestoreSession(
    CommandRun run, ProvisionedCluster cluster, RestoreRequest request, ElasticsearchClient client, string uuid, IndexStore declared)
{
    private bool _mustCloseSource;
    private SnapshotCatalogue? _catalogue;
    private SecurityNote? _securityNote;

    /// <summary>The records of all unfinished restores, as stored in SSM.</summary>
    private RestoreRecord? _storedRecords;

    public CommandRun Run { get; } = run;

    public ProvisionedCluster Cluster { get; } = cluster;

    public string ClusterUuid { get; } = uuid;

    /// <summary>The superuser's client.</summary>
    public ElasticsearchClient Client { get; } = client;

    public IndexStore Declared { get; } = declared;

    public RestoreWatch Watch { get; } = new(client, run.Context.Clock, run.Progress);

    /// <summary>Repairs credentials after a restore of the security feature state. Null if that feature state is not restored.</summary>
    public RestoredLogins? Logins { get; private set; }

    /// <inheritdoc cref="Logins"/>
    public RestoredKeys? Keys { get; private set; }

    /// <summary>The progress that this run or an interrupted run of the same restore saved in SSM, or null if there is none.</summary>
    public RestoreRecord? Record { get; private set; }

    /// <summary>True if an earlier run of the same request may already have done some or all of the restore.</summary>
    public bool IsResuming { get; private set; }

    /// <summary>The warnings and the unfinished parts that the steps have found so far.</summary>
    public StageOutcome Outcome { get; private set; } = StageOutcome.Unchanged("RestoreData", "nothing is left to restore");

    public bool IsFromOwnRepository => Source is null;

    /// <summary>True if the source is this cluster's own folder in the backup bucket, which is named after the cluster's UUID.</summary>
    public bool IsFromOwnBackup =>
        Source?.Repository.Settings.Values.Any(value => value?.Contains(ClusterUuid, StringComparison.Ordinal) == true) == true;

    public string Repository => Source?.Repository.Name ?? RepositoryGoal.DefaultName;

    public ClusterSnapshots OwnSnapshots =>
        new(Client, RepositoryGoal.For(Run.Settings, Cluster.Infra), Run.Context.Clock);

    /// <summary>The snapshot repository that --restore-from specifies, or null when restoring from the cluster's own repository.</summary>
    private RestoreSource? Source { get; init; }

    private CancellationToken Cancellation => Run.Cancellation;

    /// <summary>The key under which this restore's progress is saved. It identifies both the cluster and what is being restored.</summary>
    private string RecordKey => $"{ClusterUuid} {request.Key}";

    public static async Task<RestoreSession> ConnectAsync(
        CommandRun run, ProvisionedCluster cluster, RestoreRequest request)
    {
        var source = request.From is null ? null : await new SourceFinder(run, "--restore-from").FindAsync(request.From);
        var uuid = await cluster.Site.Store.ReadBootstrappedAsync(run.Cancellation);
        if (uuid is null)
            throw new StageException(
                $"{cluster.Infra.ClusterName} is not deployed: a restore needs a running cluster.", Advice.Deploy);

        var login = await cluster.LoginAsync(ClusterUse.Admin, run.Cancellation);
        var nodes = await cluster.NodesAsync(run.Cancellation);
        var declared = await IndexStore.OpenAsync(run.Context, run.Cancellation);
        var session = new RestoreSession(run, cluster, request, cluster.Connect(login, nodes), uuid, declared)
        {
            Source = source,
        };
        if (login is not null && request.Features.Contains(RestoreRequest.Security))
        {
            var secrets = cluster.Secrets;
            session.Logins = new(
                secrets.Store, secrets.Names, login, other => cluster.Connect(other, nodes), run.Context.Clock);
            session.Keys = new(session.Client, run.Context.Clock.Now);
        }

        session._storedRecords = await ReadRecordsAsync(run);
        session.Record = session._storedRecords?.Of(session.RecordKey);
        session.IsResuming = session.Record is not null || run.Work.Resumed is not null;
        return session;
    }

    /// <summary>Returns whether an unfinished restore is recorded for the request.</summary>
    public static async Task<bool> IsUnfinishedAsync(CommandRun run, RestoreRequest request)
    {
        var cluster = await run.ClusterAsync();
        var uuid = await cluster.Site.Store.ReadBootstrappedAsync(run.Cancellation);
        var records = await ReadRecordsAsync(run);
        return records?.Of($"{uuid} {request.Key}") is not null;
    }

    /// <summary>
    /// Regains access as the superuser, because an interrupted run may have restored a different password from the snapshot.
    /// </summary>
    public async Task RecoverLoginAsync()
    {
        if (Record is not { HasState: false } || Logins is null) return;
        if (!await Logins.IsSecurityIndexDownAsync(Cancellation)) await Logins.RecoverSuperuserAsync(Cancellation);
    }

    /// <summary>Registers the repository that the restore reads, if it is not the cluster's own. CloseSourceAsync unregisters it.</summary>
    /// <param name="isRealRun">False for a dry run, which never unregisters a repository that was already registered.</param>
    public async Task OpenSourceAsync(bool isRealRun)
    {
        if (Source is null) return;

        var hasRegistered = await Source.OpenAsync(Client, Cancellation);
        _mustCloseSource = hasRegistered || isRealRun;
    }

    /// <summary>Returns the snapshots in <see cref="Repository"/>. The list is read once and cached.</summary>
    public async Task<SnapshotCatalogue> CatalogueAsync()
    {
        if (_catalogue is not null) return _catalogue;

        var all = await SnapshotCatalogue.ListAsync(Client, Repository, Cancellation);
        if (all.Unreadable.Description is { } unreadable) Run.Progress.Warn(unreadable);
        _catalogue = request.FinishedBefore is { } time ? all.FinishedBefore(time) : all;
        _catalogue.CreatedByDeploy = Declared.Indices.Values.Where(each => each.IsCreatedByQuorum).Select(each => each.Index).ToHashSet();
        return _catalogue;
    }

    public async Task CloseSourceAsync()
    {
        if (_mustCloseSource) await Source!.CloseAsync(Client);
    }

    /// <summary>Ignores the outdated record of an earlier restore, so that this run starts from the beginning.</summary>
    public void IgnoreRecord() => Record = null;

    /// <summary>Takes a snapshot of the cluster state that will be replaced, and records in SSM that the restore has begun.</summary>
    public async Task<RestoreRecord> BeginAsync(RestorePlans plans, RestoreRequest remainingRequest)
    {
        var plan = plans.First;
        var isSubset = !remainingRequest.Indices.SequenceEqual(request.Indices);
        var undoSnapshot = plan.Features.Count > 0 ? await SaveReplacedStateAsync() : null;
        var record = new RestoreRecord(RecordKey, plan.Snapshot.Snapshot, await ReadKeptSettingsAsync(), undoSnapshot)
        {
            SnapshotsUntil = plans.SnapshotCutoffMillis,
            Indices = isSubset ? remainingRequest.Indices : null,
        };
        if (Logins is not null) record = await AddSecurityAsync(record);
        if (plan.Features.Contains(RestoreRequest.GlobalState)) record = await AddGlobalStateAsync(record);

        foreach (var abandoned in Run.Work.HandledAs(WorkHandling.Supersedes).Where(_ => request.IsWholeCluster))
            _storedRecords = _storedRecords?.Without(KeyOfFullRestore(abandoned));

        await SaveAsync(record);
        return record;
    }

    /// <summary>
    /// Notes what the global state must not destroy. If another restore of it is unfinished, the live state may already come from that
    /// restore's snapshot, so its notes are taken over.
    /// </summary>
    private async Task<RestoreRecord> AddGlobalStateAsync(RestoreRecord record)
    {
        var retentions = new LiveRetentions(this);
        var unfinished = FindUnfinished(_storedRecords, other => other.Retentions is not null);
        var earlier = unfinished is not null && await retentions.MayBeHeldAsync() ? unfinished : null;
        var shutdowns = await Client.ShutdownsAsync(Cancellation);
        var indices = await Client.IndexSettingsAsync(Cancellation);
        return await retentions.AddToAsync(record, earlier) with
        {
            RetentionBaseline = earlier?.RetentionBaseline ?? await new FolderAfterRestore(this).ReadBaselineAsync(),
            Undo = earlier?.Undo ?? record.Undo,
            Shutdowns = shutdowns?.Select(shutdown => shutdown.NodeId).ToArray(),
            NewestIndex = earlier?.NewestIndex ?? indices.Select(RestoreRecord.CreationOf).DefaultIfEmpty().Max(),
            DefinitionsInUse = earlier is null ? await new NeededDefinitions(this).ReadInUseAsync() : earlier.DefinitionsInUse,
            SnapshotPolicies = earlier is { HasState: false } ? earlier.SnapshotPolicies : await new LiveSnapshotPolicies(this).ReadAsync(),
        };
    }

    /// <summary>Notes who can log in before the restore.</summary>
    private async Task<RestoreRecord> AddSecurityAsync(RestoreRecord record)
    {
        if (await Logins!.IsSecurityIndexDownAsync(Cancellation)) return record with { HasLostSecurityIndex = true };

        // Another restore may have revived users, and ended before it could disable them.
        var users = await new RestoredUsers(this).ReadEnabledAsync();
        var earlier = FindUnfinished(_storedRecords, other => other is { HasState: false, EnabledUsers: not null });
        await NoteSecurityAsync(mayBeRestored: earlier is not null);
        return record with
        {
            WorkingKeys = await Keys!.RecordValidKeysAsync(Cancellation),
            EnabledUsers = [.. users.Intersect(earlier?.EnabledUsers ?? users)],
        };
    }

    /// <summary>Returns the users, roles and service tokens from before the restore. The first call must precede the restore.</summary>
    /// <param name="mayBeRestored">True if an interrupted run may already have replaced them, so that only its note is reliable.</param>
    public async Task<SecurityNote> NoteSecurityAsync(bool mayBeRestored = true)
    {
        if (_securityNote is not null) return _securityNote;

        // Without the security index, the superuser cannot log in, not even to read the note.
        if (await Logins!.IsSecurityIndexDownAsync(Cancellation)) return _securityNote = SecurityNote.Unknown;

        var note = mayBeRestored ? await SecurityNote.LoadAsync(Client, Cancellation) ?? SecurityNote.Unknown : null;
        var present = await SecurityNote.TakeAsync(Client, Cancellation);
        _securityNote = note?.UpdatedWith(present) ?? present;
        await _securityNote.SaveAsync(Client, Cancellation);
        return _securityNote;
    }

    /// <summary>Returns the newest unfinished restore of this cluster that is selected, or null.</summary>
    private RestoreRecord? FindUnfinished(RestoreRecord? records, Func<RestoreRecord, bool> isSelected) =>
        records is null || (isSelected(records) && records.Request.StartsWith(ClusterUuid, StringComparison.Ordinal))
            ? records
            : FindUnfinished(records.Earlier, isSelected);

    private string KeyOfFullRestore(WorkRecord work)
    {
        var restore = RestoreRequest.Read(work.ValueOf("--restore-snapshot"), from: work.ValueOf("--restore-from"));
        if (work.ValueOf("--restore-before") is { } time) restore = restore with { FinishedBefore = TimeParser.Parse(time) };
        return $"{ClusterUuid} {restore.Key}";
    }

    public async Task AwaitReplicasAsync(RestorePlans plans)
    {
        var restored = plans.All.SelectMany(plan => plan.Indices).Select(index => index.As);
        await Watch.ReplicasAsync(restored, Warn, Cancellation);
    }

    /// <summary>Returns true if the SSM parameter exists and was last changed before the plan's snapshot began.</summary>
    public async Task<bool> IsOlderThanSnapshotAsync(string parameterName, RestorePlan plan)
    {
        var parameter = await Run.Context.Aws.Ssm.FindAsync(parameterName, Cancellation);
        return parameter?.LastModifiedDate?.ToUniversalTime() < plan.Snapshot.Started.UtcDateTime;
    }

    public async Task ClearRecordAsync()
    {
        if (_storedRecords?.Of(RecordKey) is not null) await WriteAsync(_storedRecords.Without(RecordKey));
    }

    /// <summary>
    /// Returns the persistent settings that a global state must not replace: those that decide where shards may go, the cluster's
    /// blocks, and the one that says why ILM is stopped. If the cluster has live data, they include the retentions of data streams, because
    /// nothing can pause those.
    /// </summary>
    public async Task<Dictionary<string, string>> ReadKeptSettingsAsync()
    {
        var settings = await Client.SettingsAsync(Cancellation);
        return settings.Persistent.Where(setting => IsKept(setting.Key)).ToDictionary();

        bool IsKept(string setting) =>
            RestoreRecord.IsAllocationSetting(setting)
            || IsBlock(setting)
            || setting == LifecycleHold.FormerModeSetting
            || (!request.IsWholeCluster && setting.StartsWith(RestoredRetentions.ClusterRetentionPrefix, StringComparison.Ordinal));
    }

    public static bool IsBlock(string setting) => setting.StartsWith("cluster.blocks.", StringComparison.Ordinal);

    public async Task SaveAsync(RestoreRecord record)
    {
        await WriteAsync(record.PrependTo(_storedRecords?.Without(RecordKey)));
        Record = record;
    }

    public void Warn(string text) => Note(Problem.Warning(text));

    /// <summary>Adds problems that do not stop the restore to its outcome.</summary>
    public void Note(params IEnumerable<Problem> problems) => Outcome = Outcome.WithProblems(problems);

    private static async Task<RestoreRecord?> ReadRecordsAsync(CommandRun run) =>
        RestoreRecord.Parse(await run.Context.Records.ReadAsync(RecordName.Restore, run.Cancellation));

    /// <summary>Takes a snapshot of the cluster before the restore overwrites its global state or feature states.</summary>
    /// <returns>The snapshot's name, or null if none was taken because the cluster is red.</returns>
    private async Task<string?> SaveReplacedStateAsync()
    {
        var health = await Client.HealthAsync(Cancellation);
        if (health.Status == HealthStatus.Red)
        {
            Warn("the cluster was red, so its state from before the restore could not be saved in a snapshot");
            return null;
        }

        var taken = await OwnSnapshots.TakeAsync(RestoreSelection.Undo, null, Run.Progress, Cancellation);
        return taken.Snapshot;
    }

    private async Task WriteAsync(RestoreRecord? records)
    {
        await Run.Context.Records.WriteAsync(RecordName.Restore, records?.ToString() ?? RestoreRecord.None, Cancellation);
        _storedRecords = records;
    }
}
