using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using CopyState = Quorum.Models.Elasticsearch.CopyState;

namespace Quorum.Testing;

/// <summary>
/// Generates seeded background load that resembles a healthy production cluster and its AWS account. Any in-memory scenario can start the
/// load, which runs until it is disposed. All of the scenario's assertions must still hold under load.
/// </summary>
internal sealed class BackgroundLoad : IAsyncDisposable
{
    public const string Prefix = "weather-";

    private const int LargeIndexCount = 3, MaxRolledIndices = 2, MaxRelocations = 2;
    private const long ShardBytes = 256L << 20, MinVolumeRate = 4L << 20, TunnelRate = 1 << 20;
    private const string ExcludedSetting = "index.routing.allocation.exclude._name";

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(2);

    private readonly Lab _lab;
    private readonly SeededRandom _random;
    private readonly CancellationTokenSource _stopSource = new();
    private readonly Queue<IndexState> _rolledIndices = [];
    private Task _generatorTask = Task.CompletedTask;

    private BackgroundLoad(Lab lab, ulong seed) => (_lab, _random) = (lab, new(seed));

    /// <summary>The number of events of each kind that have occurred.</summary>
    public Dictionary<string, int> EventCounts { get; } = [];

    /// <summary>Pauses new events while set. A scenario that spans months needs such pauses, because each event costs real time.</summary>
    public bool IsPaused { get; set; }

    private ClusterModel Model => _lab.World.Get<SimulatedNodes>().Model;

    /// <summary>
    /// Enables only AWS rate limits and the tunnel's bandwidth limit, for scenarios whose cluster must stay empty or does not exist.
    /// </summary>
    public static BackgroundLoad NetworkLimitsOnly(Lab lab)
    {
        (lab.Conditions.LimitsRates, lab.Conditions.TunnelRate) = (true, TunnelRate);
        return new(lab, 0);
    }

    /// <summary>Starts the background load, and returns once the large indices exist and their shards are relocating.</summary>
    public static async Task<BackgroundLoad> BeginAsync(Lab lab, ulong seed)
    {
        _ = NetworkLimitsOnly(lab);
        var load = new BackgroundLoad(lab, seed);
        await load.CreateLargeIndicesAsync();
        load.RunIfMasterElected(load.RelocateShards);
        load._generatorTask = load.GenerateAsync();
        return load;
    }

    public async ValueTask DisposeAsync()
    {
        (_lab.Conditions.LimitsRates, _lab.Conditions.TunnelRate) = (false, null);
        await _stopSource.CancelAsync();
        await _generatorTask;
        _stopSource.Dispose();
    }

    private async Task CreateLargeIndicesAsync()
    {
        RunIfMasterElected(state =>
        {
            for (var number = 0; number < LargeIndexCount; number++)
                Model.CreateIndex(state.Master!, $"{Prefix}large-{number}", shards: 2, replicas: 1, bytesPerShard: ShardBytes);
        });
        await _lab.UntilAsync(() => Task.FromResult(_lab.World.Do(AreGreen)));

        bool AreGreen() => Model.Cluster is not { Master: not null } state
            || OwnIndices(state).SelectMany(index => index.Shards).All(shard => shard.ActiveCopies == shard.Copies.Count);
    }

    private async Task GenerateAsync()
    {
        for (var tick = 0; !_stopSource.IsCancellationRequested; tick++)
        {
            if (!IsPaused) await RunRandomEventAsync(tick);

            await _lab.Clock.Delay(TickInterval * (0.5 + _random.NextDouble()), _stopSource.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RunRandomEventAsync(int tick)
    {
        RunIfMasterElected(WriteDocument);
        RunIfMasterElected(RelocateShards);
        if (tick % 20 == 3) RunIfMasterElected(RollOver);
        if (tick % 45 == 1) RunIfMasterElected(ChangeTier);
        if (tick % 60 == 0) await TryAsync(() => BeginSnapshotAsync(tick));
    }

    private void RunIfMasterElected(Action<ClusterState> runEvent) => _lab.World.Do(() =>
    {
        if (Model.Cluster is { Master: { } master } state && Model.HasMaster(master)) runEvent(state);
    });

    private void WriteDocument(ClusterState state)
    {
        if (OneOf(OwnIndices(state)) is { } index && Model.Write(state.Master!, OneOf(index.Shards)!) == WriteOutcome.Acknowledged)
            CountEvent("write");
    }

    /// <summary>Starts shard relocations. Each volume, including a newly added one, gets its own random transfer rate.</summary>
    private void RelocateShards(ClusterState state)
    {
        foreach (var node in state.Nodes.Where(each => each.Volume.BytesPerSecond == long.MaxValue))
            node.Volume.BytesPerSecond = (long)(MinVolumeRate * Math.Pow(16, _random.NextDouble()));

        var idle = OwnIndices(state).SelectMany(index => index.Shards).Where(shard => shard.Bytes >= ShardBytes && IsIdle(shard)).ToList();
        for (var attempts = 0; attempts < 20 && idle.Count > 0 && Model.Health(state).Relocating < MaxRelocations; attempts++)
        {
            var shard = OneOf(idle)!;
            if (!IsIdle(shard)) continue;
            if (Model.Move(state.Master!, OneOf(shard.Copies)!, OneOf(state.Nodes)!) == UpdateOutcome.Done) CountEvent("move");
        }

        static bool IsIdle(ShardGroup shard) => shard.Copies.TrueForAll(copy => copy.State == CopyState.Started);
    }

    /// <summary>Creates an index that stays in ILM's force merge step, and deletes the oldest such index.</summary>
    private void RollOver(ClusterState state)
    {
        var name = $"{Prefix}rolled-{EventCounts.GetValueOrDefault("rollover")}";
        var ilmSettings = new Dictionary<string, string> { ["index.lifecycle.name"] = "weather" };
        if (Model.CreateIndex(state.Master!, name, settings: ilmSettings) is not { } index) return;

        CountEvent("rollover");
        var merging = new LifecycleProgress("warm", "forcemerge", "segment-count", Date: 0);
        if (Model.PutLifecycle(state.Master!, index, merging) == UpdateOutcome.Done) CountEvent("merge");

        _rolledIndices.Enqueue(index);
        if (_rolledIndices.Count <= MaxRolledIndices) return;

        var oldest = _rolledIndices.Dequeue();
        if (Model.DeleteIndex(state.Master!, oldest.Name) == UpdateOutcome.Done) CountEvent("deletion");
    }

    /// <summary>Simulates a move to another tier, by excluding a shard copy's current node with an allocation filter.</summary>
    private void ChangeTier(ClusterState state)
    {
        if (state.Indices.Find(each => each.Name == $"{Prefix}large-0") is not { } index) return;
        if (OneOf(index.Shards[0].Copies)!.Node is not { } holder) return;

        var filter = new Dictionary<string, string?> { [ExcludedSetting] = holder.Name };
        if (Model.PutIndexSettings(state.Master!, index, filter) == UpdateOutcome.Done) CountEvent("tier");
    }

    private async Task BeginSnapshotAsync(int tick)
    {
        const string repository = "/_snapshot/quorum";
        var settings = (await _lab.GetAsync(repository))["quorum"]!["settings"]!.DeepClone();
        if (settings["max_snapshot_bytes_per_sec"] is null)
        {
            settings["max_snapshot_bytes_per_sec"] = "40mb";
            await _lab.SendAsync("PUT", repository, new JsonObject { ["type"] = "fs", ["settings"] = settings }.ToJsonString());
        }

        const string body = $$"""{"indices":"{{Prefix}}*","include_global_state":false,"partial":true}""";
        await _lab.SendAsync("PUT", $"{repository}/{Prefix}{_lab.Clock.Now.ToUnixTimeSeconds()}-{tick}", body);
        CountEvent("snapshot");
    }

    private static async Task TryAsync(Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (Exception failure) when (failure is ElasticsearchException or StageException)
        {
            // The node that received the request has just stopped, or the command under test has shut the cluster down.
        }
    }

    private static List<IndexState> OwnIndices(ClusterState state) =>
        state.Indices.FindAll(index => index.Name.StartsWith(Prefix, StringComparison.Ordinal));

    private T? OneOf<T>(IReadOnlyList<T> all) => all.Count == 0 ? default : all[_random.Next(all.Count)];

    private void CountEvent(string eventKind) => EventCounts[eventKind] = EventCounts.GetValueOrDefault(eventKind) + 1;
}
