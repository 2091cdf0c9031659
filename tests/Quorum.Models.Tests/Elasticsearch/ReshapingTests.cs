using Quorum.Models.Elasticsearch;

namespace Quorum.Models.Tests.Elasticsearch;

public sealed class ReshapingTests
{
    private const string Routing = "index.routing.allocation.", TierSetting = Routing + "include._tier_preference";
    private const NodeRoles Hot = NodeRoles.DataHot | NodeRoles.DataContent;
    private const long GiB = 1L << 30;

    private readonly Scene _scene = new();
    private ElasticsearchVersion _version = Scene.V817;

    [Fact]
    public void Index_WithoutANodeOfItsTier_IsRedUntilOneJoins()
    {
        FormCluster(("es-a2", NodeRoles.DataWarm));
        _scene.Index(replicas: 0);
        Assert.Equal(HealthStatus.Red, _scene.Status);
        Start("es-b2", Hot);
        Assert.Equal(HealthStatus.Green, _scene.Status);
    }

    [Theory]
    [InlineData("8.17.2", "es-a2", "COMPLETE")]
    [InlineData("7.17.29", "es-a3", "STALLED")]
    public void Index_WhosePreferredTierLeaves_FallsBackInNewerVersions(string version, string expectedNode, string status)
    {
        _version = ElasticsearchVersion.Parse(version);
        FormCluster(("es-a2", Hot), ("es-a3", NodeRoles.DataWarm));
        var index = _scene.Index(replicas: 0);
        Set(index, TierSetting, "data_warm,data_hot");
        Assert.Equal(["es-a3"], NodesOf(index));

        Assert.Equal(status, MarkForRemoval("es-a3"));
        Assert.Equal([expectedNode], NodesOf(index));
    }

    [Fact]
    public void Removal_OfACopyThatAwarenessHoldsBack_IsCalledCompleteThoughItStays()
    {
        FormCluster(("es-a2", Hot), ("es-a3", Hot), ("es-b2", Hot));
        _scene.Index();

        Assert.Equal("COMPLETE", MarkForRemoval("es-b2"));
        Assert.Equal(1, _scene.Node("es-b2").Copies);
    }

    [Fact]
    public void Removal_OfAnUnknownNode_HasNotStarted()
    {
        FormCluster();
        _scene.Model.PutShutdown(_scene.Any(), "nobody", ShutdownType.Remove, "test");
        Assert.Equal("NOT_STARTED", Status("nobody"));
    }

    [Fact]
    public void Removal_OfANodeThatDiedWithAnOnlyCopy_StallsUntilItIsBack()
    {
        FormCluster(("es-a2", Hot));
        var index = _scene.Index(replicas: 0);
        MarkForRemoval("es-a2");
        var id = Stop("es-a2").Id;
        Start("es-b2", Hot);
        Assert.Equal("STALLED", Status(id));

        Start("es-a2", Hot);
        Assert.Equal(["es-b2"], NodesOf(index));
        Assert.Equal("COMPLETE", Status(id));
    }

    [Theory]
    [InlineData(68, 2, "COMPLETE")]
    [InlineData(72, 1, "STALLED")]
    [InlineData(86, 0, "STALLED")]
    public void Removal_OntoAFillingDisk_CountsCopiesOnTheirWay(int usedGiB, int movedCopies, string status)
    {
        FormCluster(("es-a2", Hot));
        _scene.Index(shards: 2, replicas: 0, bytes: 10 * GiB);
        Set("cluster.routing.rebalance.enable", "none");
        _scene.Volume("es-b2").OtherBytes = usedGiB * GiB;
        var target = Start("es-b2", Hot);

        Assert.Equal((status, movedCopies), (MarkForRemoval("es-a2"), target.Copies));
    }

    [Fact]
    public void RemovedNode_BackOnItsVolume_GetsCopiesOnceItsRecordIsDeleted()
    {
        FormCluster(("es-a2", Hot), ("es-b2", Hot));
        _scene.Index(shards: 4, replicas: 0);
        MarkForRemoval("es-a2");
        Stop("es-a2");
        var node = Start("es-a2", Hot);
        Assert.Equal(0, node.Copies);

        _scene.Model.DeleteShutdown(node, node.Id);
        _scene.Run(60);
        Assert.Equal(2, node.Copies);
    }

    [Fact]
    public void AutoExpandedReplicas_AsNodesComeAndGo_FollowThoseThatMayHoldThem()
    {
        FormCluster(("es-a2", Hot), ("es-b2", Hot), ("es-c2", NodeRoles.DataWarm));
        var index = _scene.Index(settings: ("auto_expand_replicas", "0-all"));
        Start("es-a3", Hot);
        Assert.Equal(["es-a2", "es-a3", "es-b2"], NodesOf(index));
        MarkForRemoval("es-b2");
        Assert.Equal(["es-a2", "es-a3"], NodesOf(index));
    }

    [Theory]
    [InlineData("require.disk", "fast", 4)]
    [InlineData("include._name", "es-b*,es-c*", 4)]
    [InlineData("exclude.disk", "*", 0)]
    public void IndexFilter_OnAnAttribute_MovesTheCopies(string filter, string value, int copies)
    {
        FormCluster(("es-a2", Hot));
        var node = Start("es-b2", Hot, start => start with { Settings = new Dictionary<string, string> { ["node.attr.disk"] = "fast" } });
        Set(_scene.Index(shards: 4, replicas: 0), Routing + filter, value);
        Assert.Equal(copies, node.Copies);
    }

    [Fact]
    public void Removal_PastTheLimitOfCopiesPerNode_Stalls()
    {
        FormCluster(("es-a2", Hot), ("es-b2", Hot));
        _scene.Index(shards: 2, replicas: 0, settings: (Routing + "total_shards_per_node", "1"));
        Assert.Equal("STALLED", MarkForRemoval("es-a2"));
    }

    [Theory]
    [InlineData(NodeRoles.Master, "has shard data")]
    [InlineData(NodeRoles.Ingest, "has index metadata")]
    internal void Node_WithoutItsDataRole_StartsOnlyAfterItsStaleCopiesAreDeleted(NodeRoles roles, string refusal)
    {
        FormCluster(("es-a2", Hot), ("es-b2", Hot));
        _scene.Index();
        Stop("es-a2");
        Start("es-c2", Hot);
        Assert.Contains(refusal, Start("es-a2", roles).ExitMessage);

        Start("es-a2", Hot);
        Stop("es-a2");
        Assert.True(Start("es-a2", roles).Joined);
    }

    [Fact]
    public void MovedCopy_OfAYellowShard_LeavesItsFilesUntilTheShardIsGreen()
    {
        FormCluster(("es-a2", Hot));
        _scene.Index(bytes: GiB);
        Start("es-a3", Hot);
        MarkForRemoval("es-a2");
        Assert.Equal((0, GiB), (_scene.Node("es-a2").Copies, _scene.Volume("es-a2").UsedBytes));
        Start("es-b2", Hot);
        Assert.Equal(0, _scene.Volume("es-a2").UsedBytes);
    }

    [Fact]
    public void Exclusion_OfOneOfThreeVoters_LeavesOne()
    {
        FormCluster();
        ExcludeFromVoting("es-a1");
        Assert.Single(_scene.State.VotingConfiguration);
    }

    [Fact]
    public void Exclusion_OfAnAbsentName_HoldsWhenTheNodeJoins()
    {
        FormCluster(("es-a2", NodeRoles.Master));
        ExcludeFromVoting("es-b2");
        var lateMaster = Start("es-b2", NodeRoles.Master);
        Assert.DoesNotContain(lateMaster.Id, _scene.State.VotingConfiguration);
    }

    [Fact]
    public void Node_WhoseSeedsAreAllReplaced_FollowsTheNewMastersUntilItRestarts()
    {
        string[] masters = ["es-a0", "es-b0", "es-c0"];
        FormCluster(("es-a2", Hot));
        foreach (var (newMaster, old) in masters.Zip(_scene.Masters))
        {
            Start(newMaster, NodeRoles.Master);
            ExcludeFromVoting(old);
            Stop(old);
            Assert.True(Start(old, Hot, start => start with { SeedHosts = masters }).Joined);
            Assert.Equal(3, _scene.State.VotingConfiguration.Count);
        }
        Stop(_scene.State.Master!.Name);
        Assert.True(_scene.Node("es-a2").Joined);

        Stop("es-a2");
        Assert.False(Start("es-a2", Hot).Joined);
    }

    /// <summary>Forms a cluster of three dedicated masters and the given nodes.</summary>
    private void FormCluster(params (string Name, NodeRoles Roles)[] nodes)
    {
        foreach (var name in _scene.Masters) Start(name, NodeRoles.Master, start => start with { InitialMasterNodes = _scene.Masters });
        foreach (var (name, roles) in nodes) Start(name, roles);
    }

    private ElasticsearchNode Start(string name, NodeRoles roles, Func<NodeStart, NodeStart>? change = null)
    {
        var start = _scene.Describe(name, _version) with { Roles = roles };
        var node = _scene.Model.StartNode(change?.Invoke(start) ?? start, _scene.Volume(name));
        _scene.Run(120);
        return node;
    }

    private ElasticsearchNode Stop(string name)
    {
        var node = _scene.Node(name);
        _scene.Model.StopNode(node);
        _scene.Run(10);
        return node;
    }

    private string MarkForRemoval(string name)
    {
        var id = _scene.Node(name).Id;
        _scene.Model.PutShutdown(_scene.Any(), id, ShutdownType.Remove, "test");
        _scene.Run(1200);
        return Status(id);
    }

    private string Status(string id) => _scene.Model.ShutdownStatus(_scene.State, _scene.State.Shutdowns[id]);

    private void ExcludeFromVoting(string name)
    {
        _scene.Model.AddVotingExclusions(_scene.Any(), [name], [], out _);
        _scene.Run(10);
    }

    private void Set(string key, string value) => _scene.Model.PutSettings(_scene.Any(), new Dictionary<string, string?> { [key] = value });

    private void Set(IndexState index, string key, string value)
    {
        _scene.Model.PutIndexSettings(_scene.Any(), index, new Dictionary<string, string?> { [key] = value });
        _scene.Run(60);
    }

    private static IEnumerable<string?> NodesOf(IndexState index) => index.Shards[0].Copies.Select(copy => copy.Node?.Name).Order();
}
