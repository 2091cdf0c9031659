using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Smoke;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Tests.Base.Clients.Elasticsearch;

namespace Quorum.Tests.Pipeline.SmokeTestCluster;

public sealed class SmokeStageTests
{
    private static readonly Finding Good = Finding.Pass("good"), Bad = Finding.Fail("bad"), Worse = Finding.Fail("worse");

    [Fact]
    public void Result_PassedOnRetry_IsReportedAsSuchWithWhatTheFirstSaw()
    {
        var result = CheckResult.Of("x", "do this", [Bad, Good, Worse, Good, Good]);
        Assert.Equal((Verdict.Pass, 4, "bad", true), (result.Verdict, result.Attempt, result.FirstEvidence, result.PassedOnRetry));
        Assert.Contains(Whole(result).Outcome(null).Facts, fact => fact is { Key: "x on attempt 4", Value: "bad" });
        Assert.False(CheckResult.Of("x", "do this", [Good, Good]).PassedOnRetry);
    }

    [Fact]
    public void Result_FailedAtTheEnd_HasItsRemedy()
    {
        var result = CheckResult.Of("x", "do this", [Good, Bad, Worse]);
        Assert.Equal((Verdict.Fail, 3, "worse", "do this"), (result.Verdict, result.Attempt, result.Evidence, result.Remedy));
        var e = Assert.Throws<StageException>(() => Whole(result).Outcome(null));
        Assert.Contains("x: worse", e.Message);
        Assert.Contains("x: do this", e.Remedy.ToString());
        Assert.IsType<SmokeResult>(e.Evidence);
    }

    [Fact]
    public void Remedy_ForAFullDiskWithFolders_IsNoLargerVolume()
    {
        var check = SmokeChecks.All.Single(each => each.Name == "disk-below-low-watermark");
        var folder = new Dictionary<string, string> { ["quorum_volume"] = "folder" };
        var laptop = Healthy.Seen with { Nodes = Healthy.Nodes(node => node with { Attributes = folder }) };

        Assert.Contains("VolumeSize", check.RemedyFor(Healthy.Seen, Healthy.Expected));
        Assert.Contains("free some space on this machine", check.RemedyFor(laptop, Healthy.Expected));
    }

    [Fact]
    public void Remedy_ForAFullDiskOfAGroup_NamesOnlyThatGroupsSetting()
    {
        var check = SmokeChecks.All.Single(each => each.Name == "disk-below-low-watermark");
        var stats = Healthy.Stats(40, node => node.Name == "es-c1" ? node with { DiskAvailableBytes = 0 } : node);
        var slots = Healthy.Expected.Slots.Select(slot => slot with { VolumeSetting = $"size of {slot.Name}" });

        var remedy = check.RemedyFor(Healthy.Seen with { Stats = stats }, Healthy.Expected with { Slots = [.. slots] });

        Assert.Contains("raise size of es-c1, then", remedy);
    }

    [Fact]
    public void Result_NothingButSkips_HasNotPassed() =>
        Assert.Throws<StageException>(() => Whole(CheckResult.Of("x", "", [Finding.Skip("cannot")])).Outcome(null));

    [Fact]
    public void Since_EarlierResult_ListsWhatChangedInBothDirections()
    {
        CheckResult Check(string name, Finding finding) => CheckResult.Of(name, "", [finding]);
        var earlier = Whole(Check("same", Good), Check("healed", Bad), Check("broke", Good), Check("gone", Good));
        var now = Whole(Check("same", Good), Check("healed", Good), Check("broke", Bad), Check("new", Good));
        Assert.Equal(
            [
                "healed: fail → pass (good)",
                "broke: pass → fail (bad)",
                "new: not checked → pass (good)",
                "gone: pass → not checked (not checked this time)",
            ],
            now.Since(earlier).Select(change => change.Change));
        Assert.Contains("broke: pass → fail", Assert.Throws<StageException>(() => now.Outcome(earlier)).Message);
        Assert.Contains("nothing has changed since", Assert.Throws<StageException>(() => now.Outcome(now)).Message);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Test_NobodyAnswers_FailsAtItsDeadlineWithEveryCheckNamed()
    {
        using var http = new HttpClient();
        var clock = new ManualClock();
        var client = new ElasticsearchClient(http, [ScriptedNode.Nobody()], LongTimeouts.Client with { Rounds = 1 }, clock);
        var seen = new List<StageProgress>();
        var result = await new SmokeStage(client, clock, client).TestAsync(
            Healthy.Expected, () => Task.FromResult(Healthy.Expected), new SynchronousProgress<StageProgress>(seen.Add), default);
        Assert.Equal((31, TimeSpan.FromSeconds(60)), (result.Attempts, result.Took));
        Assert.Equal([.. SmokeChecks.All.Select(check => check.Name), SmokeChecks.WriteProbe], result.Checks.Select(check => check.Name));
        // The only failure is that nobody answers. What could not be checked is skipped, not failed.
        Assert.Equal("cluster-answers", Assert.Single(result.Checks, check => check.Verdict == Verdict.Fail).Name);
        Assert.Contains(seen, progress => progress is { Item: "health-green", State: "skip" });
    }

    [Fact]
    public void Json_OfAResult_ReadsBackTheSame()
    {
        var result = Whole(CheckResult.Of("x", "do this", [Bad]), CheckResult.Of("y", "", [Bad, Good]));
        var text = System.Text.Json.JsonSerializer.Serialize(result, SmokeJson.Default.SmokeResult);
        Assert.Equal(result.Checks, System.Text.Json.JsonSerializer.Deserialize(text, SmokeJson.Default.SmokeResult)!.Checks);
        Assert.Contains("\"verdict\": \"Fail\"", text);
    }

    [Fact]
    public void Status_OfAHealthyCluster_HasZonesSlotsAndMaster()
    {
        var status = ClusterStatus.From(Healthy.Seen, Healthy.Expected, "completed yesterday");
        Assert.Equal(["za", "zb", "zc"], status.Zones.Select(zone => zone.Name));
        var slot = status.Zones[1].Slots[0];
        Assert.Equal(
            ("es-b1", true, true, true, "8.17.2", Healthy.Digest, "f-es-b1:4", 1),
            (slot.Name, slot.InCluster, slot.IsMaster, slot.Votes, slot.Version, slot.Digest, slot.Revision, slot.Copies));
        Assert.Empty(status.Leftovers.Concat(status.Errors).Concat(status.Deployments).Concat(status.WithoutPrimary));
    }

    [Fact]
    public void Status_NodeMissingLeftoversAndAPrimaryNowhere_AreShown()
    {
        var seen = Healthy.Seen with
        {
            Nodes = Reading.List([.. Healthy.Seen.Nodes.Value!.Where(node => node.Name != "es-c1")]),
            Settings = Healthy.Settings("cluster.routing.allocation.enable", "primaries"),
            Stats = new Failed("GET /_nodes/stats: no answer"),
            Shutdowns = new Failed("GET /_nodes/shutdown: no answer"),
            Shards = Reading.List(Healthy.Copy(true, null), Healthy.Copy(false, null)),
        };
        var status = ClusterStatus.From(seen, Healthy.Expected, "");
        Assert.False(status.Zones[2].Slots[0].InCluster);
        Assert.Equal(["persistent cluster.routing.allocation.enable = primaries, so no replica is assigned"], status.Leftovers);
        Assert.Equal(["GET /_nodes/stats: no answer", "GET /_nodes/shutdown: no answer"], status.Errors);
        Assert.Equal(["logs[0] (NODE_LEFT)"], status.WithoutPrimary);
    }

    private static SmokeResult Whole(params CheckResult[] checks) => new("quorum-local", Healthy.Now, TimeSpan.FromSeconds(3), 1, checks);
}
