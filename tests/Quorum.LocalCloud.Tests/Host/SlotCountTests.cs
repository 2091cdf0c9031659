using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Tests.Host;

/// <summary>3×1 → 3×2 → 3×1 on the embedded AWS, with the graph that the real infrastructure program exports.</summary>
public sealed class SlotCountTests : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("quorum-slots-").FullName;
    private TestCloud? _cloud;

    public async ValueTask DisposeAsync()
    {
        if (_cloud is not null) await _cloud.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SlotAddedToEachZone_AndTakenAwayAgain_TouchesNoOtherSlotAndAsksForTheVolumes()
    {
        var one = await ProvisionAsync(1);
        var before = Inventory();
        Assert.Equal(["es-a1", "es-b1", "es-c1"], before.Keys);

        var two = await ProvisionAsync(2);
        var between = Inventory();
        Assert.Equal(["es-a1", "es-a2", "es-b1", "es-b2", "es-c1", "es-c2"], between.Keys);
        Assert.All(before, slot => Assert.Equal(slot.Value, between[slot.Key]));
        Assert.Equal(one.Outputs.Slots.Select(Identity), two.Outputs.Slots.Where(slot => slot.Name.EndsWith('1')).Select(Identity));
        Assert.Contains(KeyValuePair.Create("changed", "0"), two.Outcome.Facts);

        // Less by accident: nothing has changed yet, and each volume is named.
        var stopped = await Assert.ThrowsAsync<StageException>(() => ProvisionAsync(1));
        foreach (var slot in new[] { "es-a2", "es-b2", "es-c2" })
            Assert.Contains($"aws:ebs/volume:Volume {slot}-data", stopped.Message, StringComparison.Ordinal);

        Assert.Equal(between, Inventory());
        var allow = $"allow={stopped.Remedy.ToString().Split("--allow ")[1]}";
        // One name too few is not enough.
        await Assert.ThrowsAsync<StageException>(() => ProvisionAsync(1, allow[..allow.LastIndexOf('+')]));

        var again = await ProvisionAsync(1, allow);
        Assert.Equal(before, Inventory());
        Assert.Equal(before.Keys, Directory.GetDirectories(Path.Combine(_cloud!.World.Folder, "volumes")).Select(Path.GetFileName).Order());
        Assert.Equal(one.Outputs.Slots.Select(Identity), again.Outputs.Slots.Select(Identity));
    }

    private static (string, string, string?) Identity(SlotOutputs slot) => (slot.Name, slot.VolumeId, slot.Address);

    private async Task<ProvisionResult> ProvisionAsync(int slotsPerZone, string options = "")
    {
        _cloud ??= await TestCloud.StartAsync(folder: Path.Combine(_root, ".nuke", "temp", "local", "local"));
        var settings = new QuorumSettings
        {
            Root = _root,
            Profile = "local",
            Cloud = CloudKind.Local,
            ClusterName = "quorum-local",
            Region = "us-east-1",
            AccountId = "000000000000",
            LocalPort = _cloud.Host.Address.Port,
            LocalRuntime = "simulated",
            ZoneCount = 3,
            SlotsPerZone = slotsPerZone,
            InstanceType = "m6i.large",
            VolumeSizeGiB = 100,
            VpcCidr = "10.42.0.0/16",
            RepositoryName = "quorum/elasticsearch",
            ElasticsearchVersion = "8.17.2",
            BaseImage = "docker.elastic.co/elasticsearch/elasticsearch:8.17.2",
            Platform = "linux/amd64",
            Access = "direct",
        };
        return await new ProvisionStage().RunAsync(
            settings.WithInfraOptions(options), new SynchronousProgress<StageProgress>(_ => { }),
            TestContext.Current.CancellationToken);
    }

    // What ECS says: slot → instance, so that an instance made anew under a slot would show. A terminated one stays listed until ECS
    // notices, without its agent.
    private SortedDictionary<string, string> Inventory() => _cloud!.World.Do(() => new SortedDictionary<string, string>(
        _cloud.World.Get<EcsModel>().Clusters.Single().Instances.Where(instance => instance.AgentConnected)
            .ToDictionary(instance => instance.Slot, instance => $"{instance.Arn} {instance.Spec.Ec2InstanceId}")));
}
