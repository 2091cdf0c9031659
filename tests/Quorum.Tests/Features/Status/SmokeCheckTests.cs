using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Features.Smoke;
using Quorum.Rollout.Observing;
using Quorum.Tests.Pipeline.SmokeTestCluster;
using Finding = Quorum.Base.Running.Finding;
using ShutdownRecord = Quorum.Base.Clients.Elasticsearch.ShutdownRecord;

namespace Quorum.Tests.Features.Status;

/// <summary>Every fault fails exactly its own check (and those that depend on it), with its remedy. A healthy cluster fails none.</summary>
public sealed class SmokeCheckTests
{
    private const string Enable = "cluster.routing.allocation.enable", Low = "cluster.routing.allocation.disk.watermark.low",
        Aware = "cluster.routing.allocation.awareness.";

    private sealed record Fault(
        string Name, string Fails, string Says, Func<SmokeObservation, SmokeObservation> Seen,
        Func<SmokeExpectation, SmokeExpectation>? Expected = null);

    private static readonly Fault[] Faults =
    [
        new("a node on another UUID", "one-cluster-uuid", "uuid-2: es-c1", s => Root(s, new RootInfo("es-c1", "uuid-2"))),
        new("a silent node", "one-cluster-uuid", "10.0.0.c:9200 does not respond: refused", s => Root(s, new Failed("refused"))),
        new("a node that has not joined", "one-cluster-uuid", "has not joined", s => Root(s, new RootInfo("es-c1", "_na_"))),
        new(
            "no node asked",
            "cluster-answers,one-cluster-uuid",
            "no node is known",
            s => s with { Roots = new Dictionary<string, Reading<RootInfo>>() }),
        new(
            "another CA",
            "cluster-answers,one-cluster-uuid",
            "local issuer",
            s => s with { Roots = Nobody("unable to get local issuer certificate") }),
        new("a slot without a node", "expected-nodes", "es-a2 is not in the cluster", s => s, e => e with
        {
            Slots = [.. e.Slots, new("es-a2", "za", false)],
            Tasks = [.. e.Tasks!, new("es-a2", "f:1", Healthy.Digest, "RUNNING", "f:1", false)],
        }),
        new("a node without a slot", "expected-nodes", "stranger is in the cluster but no slot",
            s => s with { Nodes = More(s.Nodes, node => node with { Id = "id-x", Name = "stranger", Roles = ["ml"] }) }),
        new(
            "one name twice",
            "expected-nodes",
            "es-a1 is in the cluster 2 times",
            s => s with { Nodes = More(s.Nodes, node => node with { Id = "id-y" }) }),
        new("another version", "version", "es-b1 runs 8.16.0, expected 8.17.2", s => B1(s, node => node with { Version = "8.16.0" })),
        new("another digest", "image-digest", "es-a1 runs sha256:bbbb", s => s, e => Task(e, task => task with { Digest = "sha256:bbbb" })),
        new("an older revision", "image-digest", "es-a1 runs f-es-a1:3, but its service specifies f-es-a1:4", s => s,
            e => Task(e, task => task with { TaskDefinition = "f-es-a1:3" })),
        new(
            "a task that does not run",
            "image-digest",
            "es-a1 has 0 running tasks",
            s => s,
            e => Task(e, task => task with { Status = "PENDING" })),
        new("a deployment under way", "image-digest", "es-a1 has a deployment under way", s => s,
            e => Task(e, task => task with { DeploymentUnderWay = true })),
        new("two digests and none expected", "image-digest", "2 different digests", s => s,
            e => Task(e, task => task with { Digest = "sha256:bbbb" }) with { ImageDigest = null }),
        new("a node in the wrong zone", "zones", "es-b1 reports zone zx, but its slot is in zb",
            s => B1(s, node => node with { Zone = "zx" })),
        new("no master", "master-elected", "no elected master", s => s with { Master = new(null) }),
        new("a master nobody could ask for", "master-elected", "503", s => s with { Master = new Failed("503") }),
        new("a master that does not vote", "voters-are-masters", "es-c1 should vote but does not", s => Voting(s, "id-a", "id-b")),
        new("a voter that is gone", "voters-are-masters", "id-old is still in the voting configuration",
            s => Voting(s, "id-a", "id-b", "id-c", "id-old")),
        new("a leftover exclusion", "no-voting-exclusions", "es-b1 is excluded",
            s => s with { Coordination = s.Coordination.Value! with { Exclusions = ["es-b1", "es-b1.by-quorum"] } }),
        new("a leftover shutdown record", "no-shutdown-records", "es-b1 is marked RESTART (quorum:1)",
            s => s with { Shutdowns = Reading.List(new ShutdownRecord("id-b", "RESTART", "quorum:1")) }),
        new("allocation left at primaries", "no-leftover-settings", $"persistent {Enable} = primaries",
            s => s with { Settings = Healthy.Settings(Enable, "primaries") }),
        new("a node left drained", "no-leftover-settings", "exclude._name = es-a1",
            s => s with { Settings = Healthy.Settings("cluster.routing.allocation.exclude._name", "es-a1,es-a1.by-quorum") }),
        new("initial masters after the flag", "no-initial-master-nodes", "although it started after", Initial),
        new(
            "initial masters without the flag",
            "no-initial-master-nodes",
            "SSM does not record that the cluster has formed",
            Initial,
            e => e with { BootstrappedAt = null }),
        new("a task stuck in the queue", "pending-tasks", "put-mapping has been queued for 120 s",
            s => s with { PendingTasks = Reading.List(new PendingTask("put-mapping", TimeSpan.FromMinutes(2))) }),
        new("yellow", "health-green", "initializing: logs[0] replica unassigned (NODE_LEFT)", s => s with
        {
            Health = new ClusterHealth(HealthStatus.Yellow, UnassignedShards: 1),
            Shards = Reading.List([.. s.Shards.Value!, Healthy.Copy(false, null)]),
        }),
        new("red", "health-green", "red", s => s with { Health = new ClusterHealth(HealthStatus.Red) }),
        new(
            "no replica",
            "copies-in-two-zones",
            "logs[0] has 1 started copy",
            s => s with { Shards = Reading.List(Healthy.Copy(true, "a")) }),
        new("both copies in one zone", "copies-in-two-zones", "logs[0] has 2 started copies in one zone",
            s => s with { Shards = Reading.List(Healthy.Copy(true, "a"), Healthy.Copy(false, "a")) }),
        new("a copy in no known zone", "copies-in-two-zones", "logs[0] has 2 started copies in one zone",
            s => s with { Shards = Reading.List(Healthy.Copy(true, "a"), Healthy.Copy(false, "x")) }),
        new("a copy that is not started", "copies-in-two-zones", "logs[0] has 1 started copy",
            s => s with { Shards = Reading.List(Healthy.Copy(true, "a"), Healthy.Copy(false, "b", ShardState.Initializing)) }),
        new(
            "no awareness",
            "allocation-awareness",
            $"es-b1: {Aware}attributes does not include zone",
            s => B1(s, node => node.With($"{Aware}attributes", "rack"))),
        new("awareness overruled for the whole cluster", "allocation-awareness", $"es-a1: {Aware}attributes does not include zone",
            s => s with { Settings = Healthy.Settings($"{Aware}attributes", "rack") }),
        new("a zone not forced", "allocation-awareness", "lacks zc", s => B1(s, node => node.With($"{Aware}force.zone.values", "za,zb"))),
        new("disk at 91 %", "disk-below-low-watermark", "es-c1 uses 91 %", s => s with { Stats = Healthy.Stats(91) }),
        new("disk above an absolute watermark", "disk-below-low-watermark", "low watermark 40gb",
            s => s with { Stats = Healthy.Stats(70), Settings = Healthy.Settings(Low, "40gb") }),
        new("disk above a ratio", "disk-below-low-watermark", "es-c1 uses 70 %",
            s => s with { Stats = Healthy.Stats(70), Settings = Healthy.Settings(Low, "0.6") }),
        new("memory not locked", "memory-locked", "es-b1 sets memory_lock but could not lock memory",
            s => B1(s, node => node with { Mlockall = false })),
        new("an expired certificate", "tls-expiry", "http.p12 expired 2026-11-23", s => Certificate(s, -1)),
        new("a certificate that expires soon", "tls-expiry", "http.p12 expires 2026-12-06", s => Certificate(s, 12)),
        new("no certificate told", "tls-expiry", "no node reported", s => s with { Certificates = Reading.List<CertificateInfo>() }),
        new("a snapshot 3 days old", "snapshot-age", "quorum/old is 72 h old, but the limit is 26 h", s => s with
        {
            Snapshots = Reading.List<SnapshotInfo>(
                new("quorum", "old", "SUCCESS", Healthy.Now.AddDays(-3)) { Policy = "quorum-nightly" },
                new("quorum", "new", "FAILED", Healthy.Now)),
        }),
        new("no good snapshot", "snapshot-age", "no successful snapshot in repository quorum",
            s => s with { Snapshots = Reading.List(new SnapshotInfo("quorum", "new", "PARTIAL", Healthy.Now)) }),
        new("only an empty snapshot", "snapshot-age", "no successful snapshot in repository quorum contains the entire cluster",
            s => s with { Snapshots = Reading.List(new SnapshotInfo("quorum", "empty", "SUCCESS", Healthy.Now)) }),
        new("a fresh snapshot of another index", "snapshot-age", "but the limit is 26 h; no newer snapshot contains", s => s with
        {
            Snapshots = Reading.List<SnapshotInfo>(
                new("quorum", "old", "SUCCESS", Healthy.Now.AddDays(-3)) { Policy = "quorum-nightly" },
                new("quorum", "orders-1", "SUCCESS", Healthy.Now) { Policy = "orders", Indices = ["orders"] }),
        }),
        new("no repository", "snapshot-age", "no snapshot repository", s => s with { Repositories = Reading.List<SnapshotRepository>() }),
        new(
            "a yellow indicator",
            "health-report",
            "ilm yellow: not running",
            s => s with { HealthReport = Healthy.Report(("ilm", HealthStatus.Yellow)) }),
        new("a red indicator", "health-report", "disk red", s => s with { HealthReport = Healthy.Report(("disk", HealthStatus.Red)) }),
        new("a node whose clock is off", "clock-skew", "es-b1 is 45 s ahead of the others",
            s => s with { Stats = Healthy.Stats(40, n => n.Name == "es-b1" ? n with { Clock = n.Clock!.Value.AddSeconds(45) } : n) }),
        new("our own clock is off", "clock-skew", "behind this machine",
            s => s with { Stats = Healthy.Stats(40, n => n with { Clock = n.Clock!.Value.AddMinutes(-10) }) }),
        new(
            "settings that cannot be read",
            "no-leftover-settings,allocation-awareness",
            "503",
            s => s with { Settings = new Failed("503") }),
        new("shards that cannot be read", "copies-in-two-zones", "503", s => s with { Shards = new Failed("503") }),
    ];

    private static SmokeObservation Root(SmokeObservation seen, Reading<RootInfo> third) =>
        seen with { Roots = new Dictionary<string, Reading<RootInfo>>(seen.Roots) { ["10.0.0.c:9200"] = third } };

    private static Dictionary<string, Reading<RootInfo>> Nobody(string error) =>
        Healthy.Seen.Roots.Keys.ToDictionary(node => node, _ => (Reading<RootInfo>)new Failed(error));

    private static SmokeObservation B1(SmokeObservation seen, Func<NodeInfo, NodeInfo> change) =>
        seen with { Nodes = Healthy.Nodes(node => node.Name == "es-b1" ? change(node) : node) };

    private static Reading<IReadOnlyList<NodeInfo>> More(Reading<IReadOnlyList<NodeInfo>> nodes, Func<NodeInfo, NodeInfo> other) =>
        Reading.List([.. nodes.Value!, other(nodes.Value![0])]);

    private static SmokeExpectation Task(SmokeExpectation expected, Func<RunningTask, RunningTask> change) =>
        expected with { Tasks = [change(expected.Tasks![0]), .. expected.Tasks.Skip(1)] };

    private static SmokeObservation Voting(SmokeObservation seen, params string[] voters) =>
        seen with { Coordination = seen.Coordination.Value! with { LastCommitted = voters } };

    private static SmokeObservation Initial(SmokeObservation seen) =>
        seen with { Nodes = Healthy.Nodes(node => node.With("cluster.initial_master_nodes", "es-a1")) };

    private static SmokeObservation Certificate(SmokeObservation seen, int days) =>
        seen with { Certificates = Reading.List(new CertificateInfo("es-a1 http.p12", true, Healthy.Now.AddDays(days))) };

    private static Finding Judge(string name, SmokeObservation seen, SmokeExpectation? expected = null) =>
        SmokeChecks.All.Single(check => check.Name == name).Judge(seen, expected ?? Healthy.Expected);

    [Fact]
    public void Nobody_Answers_IsOneFindingAndNotTwentyTwo()
    {
        var judged = SmokeChecks.Judge(Healthy.Seen with { Roots = Nobody("401") }, Healthy.Expected).ToList();
        Assert.Equal("cluster-answers", Assert.Single(judged, each => each.Finding.Verdict == Verdict.Fail).Check.Name);
        Assert.All(judged.Skip(1), each => Assert.Equal(Verdict.Skip, each.Finding.Verdict));
    }

    [Theory]
    [InlineData("indices.recovery.max_bytes_per_sec", "200mb")]
    [InlineData("cluster.routing.allocation.exclude._name", "old-*")]
    public void Setting_OfTheTeam_IsNoLeftover(string name, string value) =>
        Assert.Equal(Verdict.Pass, Judge("no-leftover-settings", Healthy.Seen with { Settings = Healthy.Settings(name, value) }).Verdict);

    public static TheoryData<string> FaultNames => [.. Faults.Select(fault => fault.Name)];

    [Theory]
    [MemberData(nameof(FaultNames))]
    public void Fault_OneOfThem_FailsExactlyItsCheckWithItsRemedy(string name)
    {
        var fault = Faults.Single(each => each.Name == name);
        var (seen, expected) = (fault.Seen(Healthy.Seen), fault.Expected?.Invoke(Healthy.Expected) ?? Healthy.Expected);
        var failed = SmokeChecks.All.Where(check => check.Judge(seen, expected).Verdict == Verdict.Fail).ToList();
        Assert.Equal(fault.Fails, string.Join(',', failed.Select(check => check.Name)));
        Assert.Contains(fault.Says, failed[0].Judge(seen, expected).Evidence);
        Assert.All(failed, check => Assert.True(check.Remedy.Length > 20, check.Name));
    }

    [Fact]
    public void Healthy_AllChecks_Pass() =>
        Assert.Empty(
            SmokeChecks.All.Where(check => check.Judge(Healthy.Seen, Healthy.Expected).Verdict != Verdict.Pass)
                .Select(check => check.Name));

    // REST does not show max-map-count: the check relies on Elasticsearch's bootstrap check, or is skipped.
    [Fact]
    public void Checks_Faults_EachCheckHasOne() => Assert.Equal(
        ["max-map-count"],
        SmokeChecks.All.Select(check => check.Name).Except(Faults.SelectMany(fault => fault.Fails.Split(','))));

    [Theory]
    [InlineData("image-digest", "ECS was not queried")]
    [InlineData("no-shutdown-records", "does not have it")]
    [InlineData("copies-in-two-zones", "no shard yet")]
    [InlineData("memory-locked", "is not needed")]
    [InlineData("max-map-count", "only on loopback")]
    [InlineData("clock-skew", "no node reported its time")]
    [InlineData("tls-expiry", "plain HTTP")]
    [InlineData("disk-below-low-watermark", "no node reported")]
    public void Check_ThatCannotBeMade_IsSkippedWithItsReason(string name, string reason)
    {
        var seen = Healthy.Seen with
        {
            Shutdowns = new Skipped("this Elasticsearch does not have it"),
            Shards = Reading.List<ShardCopy>(),
            Nodes = Healthy.Nodes(node => node with { Ip = "127.0.0.9", Settings = new Dictionary<string, string>() }),
            Stats = Reading.List(new NodeStats("es-a1")),
        };
        var finding = Judge(name, seen, Healthy.Expected with { Tasks = null, Tls = false });
        Assert.Equal(Verdict.Skip, finding.Verdict);
        Assert.Contains(reason, finding.Evidence);
    }

    [Fact]
    public void InitialMasters_FromTheFirstStartWithTheFlagSet_PassAndSaySo()
    {
        var finding = Judge(
            "no-initial-master-nodes", Initial(Healthy.Seen), Healthy.Expected with { BootstrappedAt = Healthy.Now.AddDays(-1) });
        Assert.Equal(Verdict.Pass, finding.Verdict);
        Assert.Contains("first start", finding.Evidence);
    }

    [Fact]
    public void Voters_OfFourMasters_OneMayBeLeftOut()
    {
        var four = More(Healthy.Seen.Nodes, node => node with { Id = "id-d", Name = "es-d1" });
        Assert.Equal(Verdict.Pass, Judge("voters-are-masters", Healthy.Seen with { Nodes = four }).Verdict);
    }

    /// <summary>Each looks like a fault and is none.</summary>
    private static readonly (string Check, string Found, Func<SmokeObservation, SmokeObservation> Seen)[] Harmless =
    [
        ("no-initial-master-nodes", "Pass: no node has cluster.initial_master_nodes",
            s => B1(s, node => node.With("cluster.initial_master_nodes", ""))),
        ("voters-are-masters", "Pass: 3 voters", s => s with { Nodes = More(More(s.Nodes, OnlyData), OnlyData) }),
        ("image-digest", "Pass: all tasks run sha256:aaaa", s => s),
        ("zones", "Pass: za: 1, zb: 1, zc: 1", s => s),
        ("clock-skew", "Pass: the clocks of 2 nodes agree within 1 s", s => s with
        {
            Stats = Healthy.Stats(40, n => n with { Clock = n.Name == "es-b1" ? null : n.Name == "es-a1" ? Healthy.Now : n.Clock }),
        }),
        ("max-map-count", "Skip: cannot be verified on es-b1", s => B1(s, node => node.With("discovery.type", "single-node"))),
    ];

    private static NodeInfo OnlyData(NodeInfo node) => node with { Id = "id-d", Name = "es-d1", Roles = ["data"] };

    private static readonly ShardCopy Alone = Healthy.Copy(true, "a") with { Index = "alone" };

    [Fact]
    public void Check_WhatLooksLikeAFault_DoesNotFail() => Assert.All(Harmless, each =>
    {
        var finding = Judge(each.Check, each.Seen(Healthy.Seen), Healthy.Expected with { ImageDigest = null });
        Assert.StartsWith(each.Found, $"{finding.Verdict}: {finding.Evidence}");
    });

    /// <summary>What is wrong, and whether it may disappear by itself.</summary>
    private static readonly (string Wrong, bool Waits, Func<SmokeObservation, SmokeObservation> Seen)[] Settling =
    [
        ("disk", false, s => s with { Stats = Healthy.Stats(97), HealthReport = Healthy.Report(("disk", HealthStatus.Red)) }),
        ("certificate", false, s => Certificate(s, 0)),
        ("snapshot", false, s => s with { Snapshots = Reading.List<SnapshotInfo>() }),
        ("snapshots unread", true, s => s with { Snapshots = new Failed("no answer") }),
        ("repositories unread", true, s => s with { Repositories = new Failed("no answer") }),
        ("stats unread", true, s => s with { Stats = new Failed("no answer") }),
        ("no replica", false, s => s with { Shards = Reading.List(Healthy.Copy(true, "a")) }),
        ("replica not started", true, s => s with { Shards = Reading.List(Healthy.Copy(true, "a"), Healthy.Copy(false, null)) }),
        ("no replica, beside a good index", false, s => s with { Shards = Reading.List([Alone, .. s.Shards.Value!]) }),
        ("no replica, beside one not started", true,
            s => s with { Shards = Reading.List(Alone, Healthy.Copy(true, "a"), Healthy.Copy(false, null)) }),
        ("memory not locked", false, s => B1(s, node => node with { Mlockall = false })),
        ("policies and repository", false, s => s with
        {
            HealthReport = Healthy.Report(
                ("slm", HealthStatus.Yellow), ("ilm", HealthStatus.Yellow), ("repository_integrity", HealthStatus.Yellow)),
        }),
        ("disk, and shards that recover", true, s => s with
        {
            HealthReport = Healthy.Report(("disk", HealthStatus.Red), ("shards_availability", HealthStatus.Yellow)),
        }),
        ("yellow", true, s => s with { Health = new ClusterHealth(HealthStatus.Yellow) }),
        ("disk and yellow", true, s => s with { Stats = Healthy.Stats(97), Health = new ClusterHealth(HealthStatus.Yellow) }),
    ];

    [Fact]
    public void Waiting_OnlyWhereItMayHelp() => Assert.All(Settling, each =>
    {
        var seen = each.Seen(Healthy.Seen);
        var judged = SmokeChecks.Judge(seen, Healthy.Expected).ToList();
        Assert.Contains(judged, check => check.Finding.Verdict == Verdict.Fail);
        Assert.Equal(each.Waits, SmokeChecks.MayPass(judged, seen));
    });
}
