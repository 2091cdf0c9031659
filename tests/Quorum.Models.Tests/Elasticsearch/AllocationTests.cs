using Quorum.Models.Elasticsearch;

namespace Quorum.Models.Tests.Elasticsearch;

public sealed class AllocationTests
{
    private static Dictionary<string, string?> Setting(string key, string? value) => new() { [key] = value };

    [Fact]
    public void NewIndex_WithOneReplica_IsGreenInTwoZones()
    {
        var scene = Scene.Formed(perZone: 2);
        var index = scene.Index(shards: 5);

        Assert.Equal(HealthStatus.Green, scene.Status);
        Assert.All(index.Shards, s => Assert.Equal(2, s.Copies.Select(c => c.Node!.Zone).Distinct().Count()));
    }

    [Theory]
    [InlineData(true, HealthStatus.Yellow)]
    [InlineData(false, HealthStatus.Green)]
    internal void MissingZone_WithForcedAwareness_KeepsItsCopiesUnassigned(bool forced, HealthStatus status)
    {
        var scene = Scene.Formed(forced: forced, perZone: 2);
        scene.Index(replicas: 2, shards: 3);
        foreach (var name in new[] { "es-c1", "es-c2" }) scene.Model.StopNode(scene.Node(name));
        scene.Run(180);

        Assert.Equal(status, scene.Status);
    }

    [Fact]
    public void LostPrimary_WithAStartedReplica_IsPromotedAtOnce()
    {
        var scene = Scene.Formed();
        var index = scene.Index();
        var replica = Scene.Replica(index);
        scene.Model.StopNode(index.Shards[0].Primary.Node!);
        scene.Run(5);

        Assert.True(replica.Primary);
        Assert.Equal(HealthStatus.Yellow, scene.Status);
        Assert.Equal(2, index.Shards[0].PrimaryTerm);
    }

    [Fact]
    public void LostNode_IsWaitedForOneMinute()
    {
        var scene = Scene.Formed(perZone: 2);
        var index = scene.Index();
        scene.Model.StopNode(Scene.Replica(index).Node!);
        scene.Run(50);
        Assert.Equal(1, scene.Model.Health(scene.State).DelayedUnassigned);
        Assert.Equal(UnassignedReason.NodeLeft, index.Shards[0].Copies.Single(c => !c.Active).Reason);
        scene.Run(30);
        Assert.Equal(HealthStatus.Green, scene.Status);
    }

    [Fact]
    public void LostNode_WithRestartRecord_IsWaitedForFiveMinutes()
    {
        var scene = Scene.Formed(perZone: 2);
        var index = scene.Index();
        var node = Scene.Replica(index).Node!;
        scene.Model.PutShutdown(scene.Any(), node.Id, ShutdownType.Restart, "test");
        scene.Model.StopNode(node);
        scene.Run(280);
        Assert.Equal(UnassignedReason.NodeRestarting, index.Shards[0].Copies.Single(c => !c.Active).Reason);
        scene.Run(40);
        Assert.Equal(HealthStatus.Green, scene.Status);
    }

    [Theory]
    [InlineData(true, HealthStatus.Yellow)]
    [InlineData(false, HealthStatus.Green)]
    internal void RunningDelay_OnMasterChange_StartsAnew(bool anew, HealthStatus status)
    {
        var scene = Scene.Formed(options: new ElasticsearchOptions { DelayStartsAnewOnMasterChange = anew }, perZone: 2);
        // Copies on the nodes that do not vote, so that the delay is the only thing a new master changes.
        scene.Model.PutSettings(scene.Any(), Setting("cluster.routing.allocation.require._name", "*2"));
        var index = scene.Index();
        var lost = Scene.Replica(index).Node!;
        scene.Model.StopNode(lost);
        scene.Run(50);
        var master = scene.State.Master!;
        scene.Model.AddVotingExclusions(scene.Any(), [master.Name], [], out _);
        scene.Run(25);
        Assert.NotEqual(master, scene.State.Master);
        Assert.Equal(status, scene.Status);
    }

    [Fact]
    public void ReturningNode_BeforeTheDelayEnds_GetsItsCopyBackQuickly()
    {
        var scene = Scene.Formed();
        var index = scene.Index(bytes: 400L << 30 >> 3);
        var node = Scene.Replica(index).Node!;
        scene.Restart(node.Name);
        scene.Run(15);

        Assert.Equal(HealthStatus.Green, scene.Status);
        Assert.False(Scene.Replica(index).FileRecovery);
    }

    [Fact]
    public void NewNode_WithoutData_CopiesAllFiles()
    {
        var scene = Scene.Formed(perZone: 2);
        var index = scene.Index(bytes: 4L << 30);
        scene.Model.StopNode(Scene.Replica(index).Node!);
        scene.Run(75);
        Assert.Equal(CopyState.Initializing, index.Shards[0].Copies.Single(c => !c.Active).State);
        scene.Run(120);
        Assert.Equal(HealthStatus.Green, scene.Status);
    }

    /// <summary>Elastic's reference says that the setting does not affect the recovery of a restarted node's own primaries.</summary>
    [Theory]
    [InlineData("primaries")]
    [InlineData("new_primaries")]
    [InlineData("none")]
    public void AllocationEnable_DoesNotKeepAReturningPrimaryAway(string enable)
    {
        var scene = Scene.Formed();
        var index = scene.Index(replicas: 0);
        scene.Model.PutSettings(scene.Any(), null, Setting("cluster.routing.allocation.enable", enable));
        scene.Restart(index.Shards[0].Primary.Node!.Name);
        scene.Run(60);

        Assert.True(index.Shards[0].Primary.Active);
    }

    [Fact]
    public void ExcludedNode_IsEmptied()
    {
        var scene = Scene.Formed(perZone: 2);
        scene.Index(shards: 4);
        scene.Model.PutSettings(scene.Any(), Setting("cluster.routing.allocation.exclude._name", "es-a2"));
        scene.Run(120);

        Assert.Equal(0, scene.Node("es-a2").Copies);
        Assert.Equal(HealthStatus.Green, scene.Status);
    }

    [Fact]
    public void RemoveRecord_EmptiesTheNodeAndThenIsComplete()
    {
        var scene = Scene.Formed(perZone: 2);
        scene.Index(shards: 4, bytes: 1L << 30);
        var node = scene.Node("es-a2");
        scene.Model.PutShutdown(scene.Any(), node.Id, ShutdownType.Remove, "test");
        Assert.Equal("IN_PROGRESS", scene.Model.ShutdownStatus(scene.State, scene.State.Shutdowns[node.Id]));
        scene.Run(300);

        Assert.Equal(0, node.Copies);
        Assert.Equal("COMPLETE", scene.Model.ShutdownStatus(scene.State, scene.State.Shutdowns[node.Id]));
    }

    [Fact]
    public void PrimaryOnANewerNode_LeavesNoReplicaOnAnOlderOne()
    {
        var scene = new Scene();
        foreach (var name in scene.Masters) scene.Start(name, Scene.V816, bootstrap: true);
        scene.Run(30);
        var index = scene.Index(replicas: 2);
        scene.Restart("es-a1", version: Scene.V817);
        scene.Run(60);
        var primary = index.Shards[0].Primary.Node!;
        if (primary.Name != "es-a1")
        {
            // With the old primary gone the newest version is promoted first.
            scene.Restart(primary.Name);
            var returned = scene.Node(primary.Name);
            Assert.Equal(Scene.V817, returned.Version);
        }
        else Assert.Fail("the seed should leave the primary on an older node");
        scene.Run(60);

        Assert.Equal("es-a1", index.Shards[0].Primary.Node!.Name);
        Assert.Equal(HealthStatus.Green, scene.Status);
    }

    [Fact]
    public void StaleCopy_IsNeverPromoted()
    {
        var scene = Scene.Formed();
        var index = scene.Index();
        var stale = Scene.Replica(index).Node!;
        scene.Model.StopNode(stale);
        scene.Run(5);
        Assert.Equal(WriteOutcome.Acknowledged, scene.Write(index, "1").Outcome);
        scene.Model.StopNode(index.Shards[0].Primary.Node!);
        scene.Run(10);
        scene.Start(stale.Name);
        scene.Run(120);

        Assert.Equal(HealthStatus.Red, scene.Status);
        Assert.Equal(CopyState.Unassigned, index.Shards[0].Primary.State);
    }

    [Fact]
    public void InSyncCopy_ThatMissedNoWrite_IsPromotedAfterItsReturn()
    {
        var scene = Scene.Formed();
        var index = scene.Index();
        var other = Scene.Replica(index).Node!;
        scene.Model.StopNode(other);
        scene.Run(5);
        scene.Model.StopNode(index.Shards[0].Primary.Node!);
        scene.Run(10);
        Assert.Null(scene.State.Master);
        scene.Start(other.Name);
        scene.Run(60);

        Assert.Equal(other.Name, index.Shards[0].Primary.Node?.Name);
    }

    [Theory]
    [InlineData(0.80, true)]
    [InlineData(0.86, false)]
    public void LowWatermark_DecidesOnReplicas(double used, bool allocated)
    {
        var scene = Scene.Formed();
        foreach (var name in scene.Masters)
            scene.Model.SetDisk(scene.Volume(name), Volume.DefaultBytes, (long)(Volume.DefaultBytes * used));
        scene.Run(31);
        var index = scene.Index();

        Assert.True(index.Shards[0].Primary.Active);
        Assert.Equal(allocated, Scene.Replica(index).Active);
    }

    [Theory]
    [InlineData("8.17.2", 201, true)]
    [InlineData("8.17.2", 199, false)]
    [InlineData("7.17.29", 573, false)]
    public void LowWatermark_OnFourTerabytes_HasAHeadroomInNewerVersions(string version, long freeGiB, bool allocated)
    {
        var scene = new Scene();
        foreach (var name in scene.Masters)
        {
            scene.Model.SetDisk(scene.Volume(name), 4096L << 30, (4096 - freeGiB) << 30);
            scene.Start(name, ElasticsearchVersion.Parse(version), bootstrap: true);
        }
        scene.Run(31);

        Assert.Equal(allocated, Scene.Replica(scene.Index()).Active);
    }

    [Fact]
    public void FloodStage_BlocksWritesAndReleasesThemWhenFreed()
    {
        var scene = Scene.Formed();
        var index = scene.Index();
        var volume = index.Shards[0].Primary.Node!.Volume;
        scene.Model.SetDisk(volume, Volume.DefaultBytes, (long)(Volume.DefaultBytes * 0.96));
        scene.Run(31);
        Assert.True(index.ReadOnlyAllowDelete);
        Assert.Equal(WriteOutcome.Blocked, scene.Write(index, "1").Outcome);
        scene.Model.SetDisk(volume, Volume.DefaultBytes, 0);
        scene.Run(31);
        Assert.Equal(WriteOutcome.Acknowledged, scene.Write(index, "1").Outcome);
    }

    [Fact]
    public void HighWatermark_MovesCopiesAway()
    {
        var scene = Scene.Formed(perZone: 2);
        scene.Index(shards: 3);
        var node = scene.State.Indices[0].Shards[0].Primary.Node!;
        scene.Model.SetDisk(node.Volume, Volume.DefaultBytes, (long)(Volume.DefaultBytes * 0.92));
        scene.Run(90);

        Assert.Equal(0, node.Copies);
    }

    [Fact]
    public void ReturningZone_IsFilledUpAgain()
    {
        var scene = Scene.Formed(forced: false, perZone: 2);
        scene.Index(shards: 12, replicas: 1);
        foreach (var name in new[] { "es-c1", "es-c2" }) scene.Model.StopNode(scene.Node(name));
        scene.Run(300);
        Assert.Equal(HealthStatus.Green, scene.Status);
        foreach (var name in new[] { "es-c1", "es-c2" }) scene.Start(name);
        scene.Run(600);

        Assert.True(scene.Node("es-c1").Copies + scene.Node("es-c2").Copies >= 6);
        Assert.Equal(HealthStatus.Green, scene.Status);
    }

    // Rehearsed: a primary moved while its replica recovered from the old place; that went, and the replica recovered from nowhere for
    // ever.
    [Fact]
    public void Recovery_PrimaryMovesAndItsOldNodeGoes_GoesOnFromTheNewPlace()
    {
        var scene = Scene.Formed(perZone: 2, options: new ElasticsearchOptions { RecoveryBytesPerSecond = 1 << 20 });
        // Neither of the two nodes that go shall be a voter.
        scene.Model.PutSettings(scene.Any(), Setting("cluster.routing.allocation.exclude._name", "es-a1,es-b1,es-c1"));
        var index = scene.Index(bytes: 100 << 20, settings: ("index.unassigned.node_left.delayed_timeout", "0s"));
        scene.Model.PutSettings(scene.Any(), Setting("cluster.routing.allocation.exclude._name", null));
        var group = index.Shards[0];
        var old = group.Primary.Node!;
        scene.Model.PutShutdown(scene.Any(), old.Id, ShutdownType.Remove, "test");
        scene.Run(20);
        Assert.Equal(CopyState.Relocating, group.Primary.State);
        scene.Model.StopNode(Scene.Replica(index).Node!);
        scene.Run(20);
        var replica = Scene.Replica(index);
        Assert.Equal((CopyState.Initializing, old), (replica.State, replica.RecoverySource));

        // The move and the recovery share the old node's rate, so the last 70 MB of the move take 140 s.
        scene.Run(130);
        Assert.Equal(old, group.Primary.Node);
        scene.Run(20);
        Assert.NotEqual(old, group.Primary.Node);
        Assert.Equal(CopyState.Initializing, replica.State);
        scene.Model.StopNode(old);
        scene.Run(300);

        Assert.Equal(CopyState.Started, replica.State);
    }

    [Fact]
    public void Move_OfAReplicaWhoseNodeStops_GoesOnAndLeavesTheShardYellowUntilItEnds()
    {
        var (scene, index, free) = WithAFreeNode();
        var replica = Scene.Replica(index);
        Assert.Equal(UpdateOutcome.Done, scene.Model.Move(scene.Any(), replica, free));

        scene.Model.StopNode(replica.Node!);
        scene.Run(50);
        Assert.Equal((CopyState.Initializing, free, HealthStatus.Yellow), (replica.State, replica.Node, scene.Status));

        scene.Run(60);
        Assert.Equal((CopyState.Started, free, HealthStatus.Green), (replica.State, replica.Node, scene.Status));
    }

    [Fact]
    public void Move_OfAPrimaryThatASnapshotHasNotSaved_MustWait()
    {
        var (scene, index, free) = WithAFreeNode();
        scene.Model.PutRepository(scene.Any(), new("backup", "fs", new Dictionary<string, string>()));
        scene.Model.StartSnapshot(scene.Any(), "backup", "first", TimeSpan.FromSeconds(30));

        Assert.Equal(UpdateOutcome.Refused, scene.Model.Move(scene.Any(), index.Shards[0].Primary, free));
        scene.Run(31);
        Assert.Equal(UpdateOutcome.Done, scene.Model.Move(scene.Any(), index.Shards[0].Primary, free));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Snapshot_OfAPrimaryOnANodeWithARemoveRecord_IsPausedUntilItMovesOrTheRecordIsDeleted(bool moves)
    {
        const string enable = "cluster.routing.allocation.enable";
        var (scene, index, _) = WithAFreeNode();
        var leaving = index.Shards[0].Primary.Node!.Id;
        scene.Model.PutSettings(scene.Any(), Setting(enable, "none"));
        scene.Model.PutRepository(scene.Any(), new("backup", "fs", new Dictionary<string, string>()));
        scene.Model.StartSnapshot(scene.Any(), "backup", "first", TimeSpan.FromSeconds(30));

        scene.Model.PutShutdown(scene.Any(), leaving, ShutdownType.Remove, "test");
        scene.Run(600);
        Assert.True(ClusterModel.SnapshotRunning(scene.State));

        if (moves) scene.Model.PutSettings(scene.Any(), Setting(enable, null));
        else scene.Model.DeleteShutdown(scene.Any(), leaving);
        scene.Run(600);
        Assert.False(ClusterModel.SnapshotRunning(scene.State));
    }

    [Theory]
    [InlineData("40mb", 40L << 20)]
    [InlineData("1.5K", 1536L)]
    [InlineData("7b", 7L)]
    [InlineData("0", long.MaxValue)]
    [InlineData("-1", long.MaxValue)]
    [InlineData("fast", null)]
    [InlineData(null, null)]
    public void Rate_AsASettingHasIt_IsReadInBytes(string? text, long? bytes) => Assert.Equal(bytes, ByteRate.Parse(text));

    /// <summary>A move of the index's one shard takes 100 s.</summary>
    private static (Scene Scene, IndexState Index, ElasticsearchNode Free) WithAFreeNode()
    {
        var scene = Scene.Formed();
        var index = scene.Index(bytes: 100 << 20);
        scene.Model.PutSettings(scene.Any(), Setting("indices.recovery.max_bytes_per_sec", "1mb"));
        return (scene, index, scene.State.Nodes.Single(node => !index.Shards[0].Copies.Exists(copy => copy.Node == node)));
    }

    // Rehearsed: the delay of a lost copy ended while the master stalled for some seconds, and nobody ever looked at that copy again.
    [Fact]
    public void Delay_EndsWhileTheMasterStalls_IsNoticedWhenItGoesOn()
    {
        var scene = Scene.Formed(perZone: 2);
        scene.Model.PutSettings(scene.Any(), Setting("cluster.routing.allocation.exclude._name", "es-a1,es-b1,es-c1"));
        var index = scene.Index(settings: ("index.unassigned.node_left.delayed_timeout", "40s"));
        scene.Model.PutSettings(scene.Any(), Setting("cluster.routing.allocation.exclude._name", null));
        scene.Run(120);
        scene.Model.StopNode(Scene.Replica(index).Node!);
        scene.Run(35);
        Assert.True(Scene.Replica(index).Delayed);
        var master = scene.State.Master!;
        scene.Model.PauseNode(master, true);
        scene.Run(10);
        scene.Model.PauseNode(master, false);
        Assert.Equal(master, scene.State.Master);
        scene.Run(60);

        Assert.Equal(CopyState.Started, Scene.Replica(index).State);
    }
}
