using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Features.Smoke;
using Quorum.Rollout.Observing;
using ShutdownRecord = Quorum.Base.Clients.Elasticsearch.ShutdownRecord;

namespace Quorum.Tests.Pipeline.SmokeTestCluster;

/// <summary>A healthy cluster, for tests that break one thing.</summary>
internal static class Healthy
{
    internal const string Digest = "sha256:aaaa";

    internal static readonly DateTimeOffset Now = ManualClock.Start;

    private static readonly string[] Zones = ["a", "b", "c"];

    internal static SmokeExpectation Expected { get; } = new(
        "quorum-local",
        "8.17.2",
        [.. Zones.Select(zone => new ExpectedSlot($"es-{zone}1", $"z{zone}", true))],
        Tls: true,
        Digest,
        [.. Zones.Select(zone => new RunningTask($"es-{zone}1", $"f-es-{zone}1:4", Digest, "RUNNING", $"f-es-{zone}1:4", false))],
        Now.AddDays(-9));

    internal static SmokeObservation Seen { get; } = new()
    {
        At = Now,
        Roots = Zones.ToDictionary(zone => $"10.0.0.{zone}:9200", zone => new Reading<RootInfo>(new($"es-{zone}1", "uuid-1"))),
        Health = new ClusterHealth(HealthStatus.Green, ActiveShards: 2),
        Nodes = Nodes(node => node),
        Stats = Stats(40),
        Master = "es-b1",
        Coordination = new Coordination("uuid-1", ["id-a", "id-b", "id-c"], []),
        Settings = Settings(),
        Shutdowns = Reading.List<ShutdownRecord>(),
        Shards = Reading.List(Copy(true, "a"), Copy(false, "b")),
        PendingTasks = Reading.List(new PendingTask("x", TimeSpan.FromSeconds(1))),
        HealthReport = Report(("disk", HealthStatus.Green), ("slm", HealthStatus.Unknown)),
        Repositories = Reading.List(new SnapshotRepository("quorum", "s3", new Dictionary<string, string>())),
        Snapshots = Reading.List(
            new SnapshotInfo("quorum", "nightly-1", "SUCCESS", Now.AddHours(-3)) { Policy = "quorum-nightly" }),
        Certificates = Reading.List(new CertificateInfo("10.0.1.5:9200 http.p12", true, Now.AddDays(300))),
    };

    internal static Reading<IReadOnlyList<NodeInfo>> Nodes(Func<NodeInfo, NodeInfo> change) => Reading.List(
    [
        .. Zones.Select((zone, index) => change(new NodeInfo
        {
            Id = $"id-{zone}",
            Name = $"es-{zone}1",
            Ip = $"10.0.{index + 1}.5",
            Version = "8.17.2",
            Roles = ["data", "ingest", "master"],
            Zone = $"z{zone}",
            Mlockall = true,
            Started = Now.AddDays(-2),
            Settings = new Dictionary<string, string>
            {
                ["bootstrap.memory_lock"] = "true",
                ["cluster.routing.allocation.awareness.attributes"] = "zone",
                ["cluster.routing.allocation.awareness.force.zone.values"] = "za,zb,zc",
            },
        })),
    ]);

    /// <summary>es-c1's disk is used as given.</summary>
    internal static Reading<IReadOnlyList<NodeStats>> Stats(long usedPercent, Func<NodeStats, NodeStats>? change = null) => Reading.List(
    [
        .. Zones.Select(zone => new NodeStats(
                $"es-{zone}1", 100L << 30, (100L << 30) / 100 * (100 - (zone == "c" ? usedPercent : 40)), 30, TimeSpan.FromHours(5),
                Now.AddSeconds(1)))
            .Select(change ?? (node => node)),
    ]);

    internal static Reading<ClusterSettings> Settings(string? persistent = null, string value = "", string? transient = null) =>
        new ClusterSettings(
            persistent is null ? [] : new Dictionary<string, string> { [persistent] = value },
            transient is null ? [] : new Dictionary<string, string> { [transient] = value },
            new Dictionary<string, string> { ["cluster.routing.allocation.disk.watermark.low"] = "85%" });

    internal static Reading<HealthReport> Report(params (string Name, HealthStatus Status)[] indicators) =>
        new HealthReport(indicators.ToDictionary(each => each.Name, each => new HealthIndicator(each.Status, "not running")));

    /// <param name="zone">Null: the copy is nowhere.</param>
    internal static ShardCopy Copy(bool primary, string? zone, ShardState state = ShardState.Started) => zone is null
        ? new("logs", 0, primary, ShardState.Unassigned, null, null, "NODE_LEFT")
        : new("logs", 0, primary, state, $"es-{zone}1", $"id-{zone}");

    internal static NodeInfo With(this NodeInfo node, string name, string value) =>
        node with { Settings = new Dictionary<string, string>(node.Settings) { [name] = value } };
}
