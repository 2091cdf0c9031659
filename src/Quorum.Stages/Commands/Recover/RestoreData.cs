using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Snapshots;
using static Quorum.Snapshots.RestoreRequest;

namespace Quorum.Pipeline;

/// <summary>Gets data back from a snapshot.</summary>
internal sealed record RestoreDataCommand(
    string? RestoreSnapshot, string? RestoreIndices, string? RestoreFeatures, string? RestorePrefix, string? RestoreFrom) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--restore-indices books --restore-prefix restored-";

    public override void Check() => Request();

    public override async Task<StageOutcome> PreviewAsync(CommandRun run) =>
        await new RestoreData(run.Context, await run.ClusterAsync(), Request(), run.Say).PreviewAsync(run.Cancellation);

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        await new RestoreData(run.Context, await run.ClusterAsync(), Request(), run.Say).RunAsync(run.Progress, run.Cancellation);

    private RestoreRequest Request() => Read(RestoreSnapshot, RestoreIndices, RestoreFeatures, RestorePrefix, RestoreFrom);
}

/// <summary>Restores from a snapshot: plan, cluster state, indices, proof. The same command continues an interrupted run.</summary>
/// <param name="say">Gets the lines of the plan and of the proof.</param>
public sealed class RestoreData(StageContext context, ProvisionedCluster cluster, RestoreRequest request, Action<string> say)
{
    private readonly RestoreSource? _source = request.From is null ? null : new(request.From, context.Settings);
    private readonly List<KeyValuePair<string, string>> _facts = [];
    private ElasticsearchClient _client = null!;
    private RestoredLogins? _logins;
    private RestoredKeys? _keys;
    private RestoreRecord? _record;
    private string _key = "";

    private string Repository => _source?.Repository.Name ?? RepositoryGoal.DefaultName;

    private string RecordName => $"{cluster.Infra.ParameterPath}/roll/restore";

    public async Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var declarations = request.IsWholeCluster || request.Features.Length > 0 ? new ClusterDeclarations(context) : null;
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        var outcome = await WithPlanAsync(changes: true, plan => RestoreAsync(plan, progress, cancellation), cancellation);
        if (declarations is null) return outcome;
        outcome = await declarations.ApplyAsync(cluster, outcome, progress, cancellation);
        // The restored users may lack its token.
        if (cluster.Kibana is { } kibana) await kibana.RenewAsync(progress, cancellation);
        return outcome;
    }

    /// <summary>The plan alone. Another cluster's repository is registered while it is read, which needs the lock.</summary>
    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) => WithPlanAsync(
        changes: false, plan => Task.FromResult(StageOutcome.Planned(nameof(RestoreData), $"would restore {plan}")), cancellation);

    private async Task<StageOutcome> WithPlanAsync(bool changes, Func<RestorePlan, Task<StageOutcome>> then, CancellationToken cancellation)
    {
        await using var hold = _source is null ? null : await context.Lock.HoldAsync(cancellation);
        var opened = false;
        try
        {
            await ConnectAsync(cancellation);
            if (changes && _record is { HasState: false } && _logins is not null && !await _logins.IsIndexAwayAsync(cancellation))
                await _logins.RegainAsync(cancellation);
            opened = _source is not null && (await _source.OpenAsync(_client, cancellation) || changes);
            var plan = await PlanAsync(cancellation);
            foreach (var line in plan.Lines()) say(line);
            return await then(plan);
        }
        catch (Exception e) when (e is ElasticsearchException or TransientPortException or RefusedPortException)
        {
            throw new StageException(
                $"The restore stopped: {e.Message}{(e is ElasticsearchException { Cause: { } cause } ? $": {cause}" : "")}",
                $"remove the cause, then {Advice.Again}\nsee {Advice.Docs("restore")}",
                e);
        }
        finally
        {
            if (opened) await _source!.CloseAsync(_client);
        }
    }

    private async Task ConnectAsync(CancellationToken cancellation)
    {
        var uuid = await cluster.Site.Store.ReadBootstrappedAsync(cancellation)
            ?? throw new StageException($"{cluster.Infra.ClusterName} is not deployed: a restore needs a cluster.", Advice.Deploy);
        var (login, nodes) = (await cluster.LoginAsync(ClusterUse.Admin, cancellation), await cluster.NodesAsync(cancellation));
        (_client, _key) = (cluster.Connect(login, nodes), $"{uuid} {request.Key}");
        if (login is not null && request.Features.Contains(Security))
            _logins = new(cluster.Secrets.Store, cluster.Secrets.Names, login, other => cluster.Connect(other, nodes), context.Clock);
        if (_logins is not null) _keys = new(_client, context.Clock.Now);
        var found = RestoreRecord.Parse((await context.Aws.Ssm.FindAsync(RecordName, cancellation))?.Value);
        _record = found?.Request == _key ? found : null;
    }

    private async Task<RestorePlan> PlanAsync(CancellationToken cancellation)
    {
        var site = await RestoreSite.ReadAsync(_client, cancellation);
        var all = await _client.SnapshotContentsAsync(Repository, null, cancellation);
        if (all.All(each => each.Snapshot != _record?.Snapshot)) _record = null;
        var name = _record?.Snapshot ?? RestoreSelection.Choose(all, request, site.Oldest).Snapshot;
        var snapshot = (await _client.SnapshotContentsAsync(Repository, name, cancellation)).Single();
        var lost = site.Lost.ToDictionary();
        foreach (var (index, shards) in _record?.Refilling ?? [])
            lost[index] = [.. shards.Union(lost.GetValueOrDefault(index, [])).Order()];
        var plan = new RestorePlan(request, snapshot, site with { Lost = lost }, resumes: _record is not null);
        await RequireMendableAsync(plan, cancellation);
        if (_record is { HasState: true }) return plan;
        if (plan.Features.Contains(GlobalState)) await ReadinessPort.RequireSafeAsync(context.EcsCluster, cluster.Infra, cancellation);
        if (_logins is null) return plan;
        var password = await context.Aws.Ssm.FindAsync(cluster.Secrets.Names.ElasticPassword, cancellation);
        var isTheSame = _source is null && password?.LastModifiedDate?.ToUniversalTime() < snapshot.Started.UtcDateTime;
        if (!isTheSame) await _logins.RequireWayBackInAsync(cancellation);
        return plan;
    }

    private async Task RequireMendableAsync(RestorePlan plan, CancellationToken cancellation)
    {
        if (plan.Damaged.Count == 0) return;
        var lost = Lost(new SynchronousProgress<StageProgress>(_ => { }));
        foreach (var index in plan.Damaged) await lost.RequireLostAsync(index, cancellation);
        // It refuses when there is no room for them.
        _ = LostShards.CopiesOf(plan);
        if (plan.Refilled.Any() && cluster.Connections.ByCommands)
            throw new StageException(
                "Nothing was changed: a refill copies documents through this machine, and RunCommand would keep them in its history.",
                $"install session-manager-plugin, then {Advice.Again}\nor restore beside the index: {Advice.Docs("red")}");
    }

    private async Task<StageOutcome> RestoreAsync(RestorePlan plan, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var watch = new RestoreWatch(_client, context.Clock, progress);
        var record = _record ?? await BeginAsync(plan, progress, cancellation);
        if (plan.Features.Count > 0 && !record.HasState)
        {
            // Kibana must not write while its indices are replaced.
            if (plan.Features.Contains("kibana") && cluster.Kibana is { } running) await running.Service.StopAsync(cancellation);
            if (plan.Features.Contains(GlobalState)) await RestoreGlobalStateAsync(record, progress, cancellation);
            await RestoreFeaturesAsync(plan, record, watch, progress, cancellation);
            record = record with { HasState = true };
            await WriteAsync($"{record}", cancellation);
        }
        if (_logins is not null) await _logins.ForgetFormerAsync(cancellation);
        var restore = new IndexRestore(_client, Repository, watch, Warn);
        var refilled = plan.Damaged.Count == 0 ? [] : await MendAsync(plan, record, restore, progress, cancellation);
        await restore.RunAsync(plan, cancellation);

        var proofs = await RestoreProof.ReadAsync(_client, plan, progress, cancellation);
        foreach (var proof in proofs) say($"{proof.Index}: {proof}");
        await Lost(progress).DeleteCopiesAsync(cancellation);
        string[] names = [.. plan.Indices.Select(index => index.As), .. plan.Refilled.Select(index => index.Name)];
        if (await watch.ReplicasAsync(names, cancellation) is { } yellow) Warn(yellow);
        await WriteAsync(RestoreRecord.None, cancellation);
        if (proofs.Where(proof => proof.Fails).Select(proof => proof.Index).ToList() is [_, ..] wrong)
            throw new StageException(
                $"These were restored, but differ from the checksums in {record.Snapshot}: {RestoreSelection.Listed(wrong)}.",
                "unless a client has written to them already, do not rely on this snapshot: restore another one under new names");
        if (record.Undo is not null) say($"The replaced state is kept in snapshot {record.Undo}");
        string[] results = proofs.Count == 0 ? [.. refilled] : [.. refilled, RestoreProof.Summary(proofs)];
        var summary = $"restored {plan}{(results.Length == 0 ? "" : $": {string.Join("; ", results)}")}";
        return StageOutcome.Changed(nameof(RestoreData), summary, ("Snapshot", record.Snapshot))
            .With([.. proofs.Select(proof => KeyValuePair.Create($"Index {proof.Index}", $"{proof}")), .. _facts]);
    }

    private async Task<RestoreRecord> BeginAsync(RestorePlan plan, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        string? undo = null;
        if (plan.Features.Count > 0)
        {
            if ((await _client.HealthAsync(cancellation)).Status == HealthStatus.Red)
                Warn("the cluster was red, so no snapshot of the replaced state was taken");
            else undo = (await OwnSnapshots.TakeAsync(RestoreSelection.Undo, null, progress, cancellation)).Snapshot;
        }
        var record = new RestoreRecord(_key, plan.Snapshot.Snapshot, await PlacementAsync(cancellation), undo);
        if (_logins is not null && !await _logins.IsIndexAwayAsync(cancellation))
            record = record with { WorkingKeys = await _keys!.NoteAsync(cancellation) };
        await WriteAsync($"{record}", cancellation);
        return record;
    }

    // Alone and first: its allocation settings could keep shards from starting, and data streams need its templates.
    private async Task RestoreGlobalStateAsync(RestoreRecord record, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await _client.RestoreAsync(Repository, record.Snapshot, new([]) { GlobalState = true }, cancellation);
        progress.Report(new(GlobalState, "restored"));
        var settings = (await PlacementAsync(cancellation)).Keys.Union(record.Placement.Keys)
            .ToDictionary(name => name, name => record.Placement.GetValueOrDefault(name));
        if (settings.Count > 0) await _client.PutSettingsAsync(settings, cancellation);
        await OwnSnapshots.EnsureAsync(progress, cancellation);
    }

    private async Task RestoreFeaturesAsync(
        RestorePlan plan, RestoreRecord record, RestoreWatch watch, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var features = plan.Snapshot.FeatureStates.Where(each => plan.Features.Contains(each.FeatureName)).ToList();
        if (features.Count == 0) return;
        if (_logins is not null) await _logins.NoteAsync(cancellation);
        var order = new RestoreOrder([]) { Features = [.. features.Select(each => each.FeatureName)] };
        await _client.RestoreAsync(Repository, plan.Snapshot.Snapshot, order, cancellation);
        progress.Report(new("features", "restoring", Detail: string.Join(", ", order.Features)));
        if (_logins is not null) await _logins.RegainAsync(cancellation);
        await watch.PrimariesAsync(features.SelectMany(each => each.Indices), cancellation);
        if (_logins is not null) await PutBackLoginsAsync(plan, record, cancellation);
        cluster.ForgetLogins();
    }

    private async Task PutBackLoginsAsync(RestorePlan plan, RestoreRecord record, CancellationToken cancellation)
    {
        // A cluster that was formed anew finds the snapshots of the former one in its own repository.
        var formed = await cluster.Site.Store.BootstrappedAtAsync(cancellation);
        var isOfThisCluster = _source is null && formed <= plan.Snapshot.Started;

        var ofKeys = await _keys!.EndAgainAsync(record.WorkingKeys, isOfThisCluster, cancellation);
        var ofLogins = await _logins!.PutBackAsync(isOfThisCluster, cancellation);
        foreach (var warning in ofLogins.Concat(ofKeys)) Warn(warning);
    }

    /// <summary>A red index is touched only when a copy of it has been restored and proved.</summary>
    /// <returns>What the refilled indices hold now.</returns>
    private async Task<List<string>> MendAsync(
        RestorePlan plan, RestoreRecord record, IndexRestore restore, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var (lost, copies, told) = (Lost(progress), LostShards.CopiesOf(plan), new List<string>());
        await lost.DeleteCopiesAsync(cancellation);
        await restore.RunAsync(copies, cancellation);
        if ((await RestoreProof.ReadAsync(_client, copies, progress, cancellation)).Where(proof => proof.Fails).ToList() is [_, ..] wrong)
        {
            await lost.DeleteCopiesAsync(cancellation);
            throw new StageException(
                $"The red indices are as they were. Their copy from {record.Snapshot} has {wrong[0]}.",
                "choose another snapshot with --restore-snapshot");
        }
        foreach (var index in plan.Damaged)
        {
            if (await lost.MendAsync(index, NoteAsync, cancellation) is { } holds) told.Add(holds);
            Warn($"the snapshot lacks what was written to {index} after {Durations.Day(plan.Snapshot.Started)}; that is lost");

            Task NoteAsync(int[] shards)
            {
                record.Refilling[index.Name] = shards;
                return WriteAsync($"{record}", cancellation);
            }
        }
        return told;
    }

    private LostShards Lost(IProgress<StageProgress> progress) =>
        new(_client, cluster.Infra.Slots.Select(slot => slot.Name), context.Clock, progress);

    private ClusterSnapshots OwnSnapshots => new(_client, RepositoryGoal.For(context.Settings, cluster.Infra), context.Clock);

    private async Task<Dictionary<string, string>> PlacementAsync(CancellationToken cancellation) =>
        (await _client.SettingsAsync(cancellation)).Persistent.Where(setting => RestoreRecord.IsPlacement(setting.Key)).ToDictionary();

    private Task<long?> WriteAsync(string record, CancellationToken cancellation) =>
        context.Aws.Ssm.WriteAsync(RecordName, record, overwrite: true, cancellation);

    private void Warn(string text) => _facts.Add(new(StageOutcome.Warning, text));
}
