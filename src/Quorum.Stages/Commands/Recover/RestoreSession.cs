using Quorum.Clients.Aws;
using Quorum.Elasticsearch;
using Quorum.Features.Roll;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Restore;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Snapshots;

namespace Quorum.Commands.Recover;

/// <summary>
/// What the steps of one restore share: the connection, the repository, the plan's checks and the record.
/// </summary>
internal sealed class RestoreSession
{
    private readonly RestoreRequest _request;

    /// <summary>
    /// Identifies this request on this cluster. A record with another key belongs to another restore.
    /// </summary>
    private readonly string _key;

    private bool _mustCloseSource;

    private RestoreSession(
        CommandRun run, ProvisionedCluster cluster, RestoreRequest request, ElasticsearchClient client, string key)
    {
        Run = run;
        Cluster = cluster;
        Client = client;
        Watch = new(client, run.Context.Clock, run.Progress);
        _request = request;
        _key = key;
    }

    public CommandRun Run { get; }

    public ProvisionedCluster Cluster { get; }

    /// <summary>The superuser's client.</summary>
    public ElasticsearchClient Client { get; }

    public RestoreWatch Watch { get; }

    /// <summary>Null unless the restore replaces the users.</summary>
    public RestoredLogins? Logins { get; private set; }

    /// <inheritdoc cref="Logins"/>
    public RestoredKeys? Keys { get; private set; }

    /// <summary>The record of an interrupted run of the same request, or null.</summary>
    public RestoreRecord? Record { get; private set; }

    public List<KeyValuePair<string, string>> Warnings { get; } = [];

    public bool IsFromOwnRepository => Source is null;

    public string Repository => Source?.Repository.Name ?? RepositoryGoal.DefaultName;

    public LostShards LostShards => LostShardsWith(Run.Progress);

    public ClusterSnapshots OwnSnapshots =>
        new(Client, RepositoryGoal.For(Run.Settings, Cluster.Infra), Run.Context.Clock);

    /// <summary>Null for the cluster's own repository.</summary>
    private RestoreSource? Source { get; init; }

    private CancellationToken Cancellation => Run.Cancellation;

    private string RecordName => $"{Cluster.Infra.ParameterPath}/roll/restore";

    public static async Task<RestoreSession> ConnectAsync(
        CommandRun run, ProvisionedCluster cluster, RestoreRequest request)
    {
        var source = request.From is null ? null : new RestoreSource(request.From, run.Settings);
        var uuid = await cluster.Site.Store.ReadBootstrappedAsync(run.Cancellation);
        if (uuid is null)
            throw new StageException(
                $"{cluster.Infra.ClusterName} is not deployed: a restore needs a cluster.", Advice.Deploy);

        var login = await cluster.LoginAsync(ClusterUse.Admin, run.Cancellation);
        var nodes = await cluster.NodesAsync(run.Cancellation);
        var session = new RestoreSession(run, cluster, request, cluster.Connect(login, nodes), $"{uuid} {request.Key}")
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

        var stored = await run.Context.Aws.Ssm.FindAsync(session.RecordName, run.Cancellation);
        var record = RestoreRecord.Parse(stored?.Value);
        if (record?.Request == session._key) session.Record = record;
        return session;
    }

    /// <summary>
    /// An interrupted run may have restored the users, and with them another password of the superuser.
    /// </summary>
    public async Task RegainLoginAsync()
    {
        if (Record is not { HasState: false } || Logins is null) return;
        if (!await Logins.IsIndexAwayAsync(Cancellation)) await Logins.RegainAsync(Cancellation);
    }

    /// <param name="changes">A real restore also removes a registration that an interrupted run has left.</param>
    public async Task OpenSourceAsync(bool changes)
    {
        if (Source is null) return;

        var hasRegistered = await Source.OpenAsync(Client, Cancellation);
        _mustCloseSource = hasRegistered || changes;
    }

    public async Task CloseSourceAsync()
    {
        if (_mustCloseSource) await Source!.CloseAsync(Client);
    }

    /// <exception cref="StageException">The restore is refused, and nothing was changed.</exception>
    public async Task<RestorePlans> PlanAsync()
    {
        var site = await RestoreSite.ReadAsync(Client, Cancellation);
        var snapshots = await SnapshotsAsync();
        var request = Record is { SnapshotsUntil: null } ? _request with { Snapshot = Record.Snapshot } : _request;
        var choice = SnapshotChoice.For(snapshots, request, site.Oldest);

        // An interrupted refill has emptied its shards, so they no longer look lost.
        var lost = site.Lost.ToDictionary();
        foreach (var (index, shards) in Record?.Refilling ?? [])
            lost[index] = [.. shards.Union(lost.GetValueOrDefault(index, [])).Order()];

        var plans = new List<RestorePlan>();
        foreach (var part in choice.Parts) plans.Add(await PlanAsync(part, site with { Lost = lost }));

        if (Record is not { HasState: true }) await RequireSafeStateAsync(plans[0]);
        var state = await new StateRestore(this).LookAsync(plans[0]);
        return new(plans, choice, state, snapshots.Max(each => each.EndTimeInMillis));
    }

    /// <summary>Saves the state that the restore replaces, and writes the record.</summary>
    public async Task<RestoreRecord> BeginAsync(RestorePlans plans)
    {
        var plan = plans.First;
        var undo = plan.Features.Count > 0 ? await SaveReplacedStateAsync() : null;
        var record = new RestoreRecord(_key, plan.Snapshot.Snapshot, await PlacementAsync(), undo)
        {
            SnapshotsUntil = plans.SnapshotsUntil,
        };
        if (Logins is not null && !await Logins.IsIndexAwayAsync(Cancellation))
            record = record with { WorkingKeys = await Keys!.NoteAsync(Cancellation) };

        await SaveAsync(record);
        return record;
    }

    /// <summary>Removes the scratch copies, waits for the replicas, and clears the record.</summary>
    public async Task FinishAsync(RestorePlans plans)
    {
        await LostShards.DeleteCopiesAsync(Cancellation);

        var restored = plans.All.SelectMany(plan => plan.Indices).Select(index => index.As);
        string[] names = [.. restored, .. plans.All.SelectMany(plan => plan.Refilled).Select(index => index.Name)];
        var whyYellow = await Watch.ReplicasAsync(names, Cancellation);
        if (whyYellow is not null) Warn(whyYellow);

        await WriteAsync(RestoreRecord.None);
    }

    /// <summary>Returns the persistent settings that decide where shards may go.</summary>
    public async Task<Dictionary<string, string>> PlacementAsync()
    {
        var settings = await Client.SettingsAsync(Cancellation);
        return settings.Persistent.Where(setting => RestoreRecord.IsPlacement(setting.Key)).ToDictionary();
    }

    public Task SaveAsync(RestoreRecord record) => WriteAsync($"{record}");

    public void Warn(string text) => Warnings.Add(new(StageOutcome.Warning, text));

    /// <summary>An interrupted run chooses among the same snapshots as before, unless its own is gone.</summary>
    private async Task<List<SnapshotContent>> SnapshotsAsync()
    {
        var all = await Client.SnapshotContentsAsync(Repository, null, Cancellation);
        if (all.All(each => each.Snapshot != Record?.Snapshot)) Record = null;

        return [.. all.Where(each => each.EndTimeInMillis <= (Record?.SnapshotsUntil ?? long.MaxValue))];
    }

    private async Task<RestorePlan> PlanAsync(RestorePart part, RestoreSite site)
    {
        var snapshot = (await Client.SnapshotContentsAsync(Repository, part.Snapshot.Snapshot, Cancellation)).Single();
        var cleared = await HiddenIndices.MakeWayAsync(Client, part.Request, snapshot, site, Cancellation);

        var plan = new RestorePlan(part.Request, snapshot, cleared, resumes: Record is not null);
        await RequireMendableAsync(plan);
        return plan;
    }

    private async Task RequireMendableAsync(RestorePlan plan)
    {
        if (plan.Damaged.Count == 0) return;

        var lost = LostShardsWith(new SynchronousProgress<StageProgress>(_ => { }));
        foreach (var index in plan.Damaged) await lost.RequireLostAsync(index, Cancellation);

        // Planning the copies refuses when there is no room for them.
        _ = LostShards.CopiesOf(plan);
        if (!plan.Refilled.Any() || !Cluster.Connections.ByCommands) return;

        throw new StageException(
            "Nothing was changed: a refill copies documents through this machine, "
                + "and RunCommand would keep them in its history.",
            $"install session-manager-plugin, then {Advice.Again}\nor restore beside the index: {Advice.Docs("red")}");
    }

    /// <summary>Refuses a state that would stop the nodes, or lock Quorum out.</summary>
    private async Task RequireSafeStateAsync(RestorePlan plan)
    {
        if (plan.Features.Contains(RestoreRequest.GlobalState))
            await ReadinessPort.RequireSafeAsync(Run.Context.EcsCluster, Cluster.Infra, Cancellation);
        if (Logins is null) return;

        var password = await Run.Context.Aws.Ssm.FindAsync(Cluster.Secrets.Names.ElasticPassword, Cancellation);
        var isOlderThanSnapshot = password?.LastModifiedDate?.ToUniversalTime() < plan.Snapshot.Started.UtcDateTime;
        var keepsPassword = IsFromOwnRepository && isOlderThanSnapshot;
        if (!keepsPassword) await Logins.RequireWayBackInAsync(Cancellation);
    }

    /// <returns>The name of the snapshot that has it, or null when none could be taken.</returns>
    private async Task<string?> SaveReplacedStateAsync()
    {
        var health = await Client.HealthAsync(Cancellation);
        if (health.Status == HealthStatus.Red)
        {
            Warn("the cluster was red, so no snapshot of the replaced state was taken");
            return null;
        }

        var taken = await OwnSnapshots.TakeAsync(RestoreSelection.Undo, null, Run.Progress, Cancellation);
        return taken.Snapshot;
    }

    private LostShards LostShardsWith(IProgress<StageProgress> progress) =>
        new(Client, Cluster.Infra.Slots.Select(slot => slot.Name), Run.Context.Clock, progress);

    private Task<long?> WriteAsync(string record) =>
        Run.Context.Aws.Ssm.WriteAsync(RecordName, record, overwrite: true, Cancellation);
}
