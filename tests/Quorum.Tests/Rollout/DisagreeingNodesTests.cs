using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

/// <summary>Tests which responses Quorum trusts when nodes disagree.</summary>
public sealed class DisagreeingNodesTests
{
    private static readonly Dictionary<string, NodeResponse> ResponsesByKind = new()
    {
        ["member"] = new(0, "ours", HasMaster: true, KnownNodeCount: 2),
        ["leaderless"] = new(0, "ours", KnownNodeCount: 3),
        ["outsider"] = new(0, "another", KnownNodeCount: 1),
        ["own-master"] = new(0, "another", HasMaster: true, KnownNodeCount: 1),
        ["401"] = new(0) { Error = "401", RefusesLogin = true },
        ["silent"] = new(0) { Error = "no answer" },
    };

    [Theory]
    [InlineData("outsider member member", 1, false)]
    [InlineData("own-master member member", 1, false)]
    [InlineData("leaderless silent member", 2, false)]
    [InlineData("401 401 member", 2, false)]
    [InlineData("own-master leaderless silent", null, false)]
    [InlineData("401 silent silent", null, false)]
    [InlineData("401 401 silent silent", null, false)]
    [InlineData("401 401 leaderless", null, false)]
    [InlineData("401 401 silent", null, true)]
    [InlineData("outsider 401 401", null, true)]
    public void Survey_NodesDisagree_FindsTheMemberAndBlamesThePasswordLast(string nodes, int? member, bool refusesLogin)
    {
        var answers = nodes.Split(' ').Select((kind, node) => ResponsesByKind[kind] with { Node = node }).ToList();
        var survey = new NodeSurvey(answers.Count, answers);
        Assert.Equal((member, refusesLogin), (survey.Member?.Node, survey.RefusesLogin));
    }

    [Theory]
    [InlineData("ours", "b", 2, null)]
    [InlineData(null, "b", 2, null)]
    [InlineData("another", "b", 2, "the responses come from different clusters, with the UUIDs ours, another")]
    [InlineData("ours", null, 2, "there is no elected master")]
    [InlineData("ours", "a", 2, "the cluster's responses disagree: the elected master is not in the list of nodes")]
    [InlineData("ours", "b", 3, "the cluster's responses disagree on the number of nodes: 2 and 3")]
    public void Responses_OfSeveralRequests_AreAnObservationOnlyWhenTheyAgree(string? uuid, string? master, int count, string? why) =>
        Assert.Equal(why, new ClusterResponses(["ours", uuid], master, ["b", "c"], [2, count]).Disagreement);

    [Theory]
    [InlineData("uuid-1", false)]
    [InlineData("another", true)]
    [InlineData(null, true)]
    public void Slots_ThatSeemOut_AreStoppedOnlyWhenTheirNodesAgree(string? nodeClusterUuid, bool areStopped)
    {
        var cluster = new ObedientCluster(Make.Goal(3, 1), observed => OnlyFirstSlotJoined(observed, "uuid-1"))
        {
            Follows = nodeClusterUuid
        };
        var result = cluster.Roll(Make.Quick);
        Assert.Equal(areStopped, cluster.Told.Any(call => call.StartsWith("stop", StringComparison.Ordinal)));
        Assert.Equal(
            !areStopped, result.Reason == "es-b1 seemed to have left the cluster, but the node itself reports that it is still a member");
    }

    [Fact]
    public void Slots_ThatAnotherClusterDoesNotList_AreNotOut()
    {
        var goal = Make.Goal(3, 1);
        var decision = Decider.Decide(OnlyFirstSlotJoined(Make.Calm(goal), "another"), goal, Make.Quick);
        Assert.Equal((DecisionKind.Halt, "same-cluster"), (decision.Kind, decision.Why?.Name));
    }

    private static Observation OnlyFirstSlotJoined(Observation observed, string uuid) => observed with
    {
        Cluster = observed.Cluster with { ClusterUuid = uuid, Joined = SlotSet.Of(0), Nodes = [observed.Cluster.Nodes[0], null, null] },
    };
}
