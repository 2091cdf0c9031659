using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Tests the way back to a slot's former volume, which has the only copy of a shard.</summary>
public sealed class FormerVolumeTests : LabScenario
{
    private const string Index = "notes", SlotTag = "quorum:slot", FormerTag = "quorum:former-slot";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Runbook_WithItsCommands_BringsTheShardBackAndTheStackAdoptsTheVolume()
    {
        await CreateNewVolumeAsync();
        var (former, empty) = (await VolumeWithAsync(FormerTag), await VolumeWithAsync(SlotTag));
        var lines = new Page("docs/runbooks/red.md#A slot has an empty volume").Text.Split('\n').Select(line => line.Trim());

        foreach (var line in lines) await FollowAsync(line.Replace("FORMER_VOLUME", former).Replace("EMPTY_VOLUME", empty));

        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.Contains("the only copy", await Lab.SendAsync("GET", $"/{Index}/_doc/1"));
        Assert.Equal(former, await VolumeWithAsync(SlotTag));
        Assert.DoesNotMatch("untag|was deleted|warning: .*es-a1-data", Lab.Transcript.Split("$ ./build.sh Curl", 2)[1]);
        Assert.Matches("ProvisionInfra +Unchanged", (await Lab.MustAsync("ProvisionInfra")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ProvisionInfra_WhenBothVolumesHaveTheSlotsTag_DoesNotAdviseUntaggingTheFormerOne()
    {
        await CreateNewVolumeAsync();
        var former = await VolumeWithAsync(FormerTag);
        await FollowAsync($"aws ec2 create-tags --resources {former} --tags Key={SlotTag},Value=es-a1 --region REGION");

        var output = (await Lab.MustAsync("ProvisionInfra")).Output;

        Assert.Matches($"{former} .*may hold the only copy of a shard.*Docs red", output);
        Assert.DoesNotContain("delete-tags", output);
    }

    private async Task CreateNewVolumeAsync()
    {
        await Lab.SendAsync("PUT", $"/{Index}", """{"settings":{"number_of_replicas":0,"routing.allocation.require._name":"es-a1"}}""");
        await Lab.SendAsync("PUT", $"/{Index}/_doc/1?refresh", """{"title":"the only copy"}""");
        await Lab.SendAsync("PUT", $"/{Index}/_settings", """{"routing.allocation.require._name":null}""");
        await Lab.StopAsync("es-a1");
        await Lab.MustAsync($"WipeSlot --slot-to-wipe es-a1 --new-volume --confirm {Lab.ClusterName}");
        await Lab.MustAsync("ProvisionInfra");
        await Lab.StartSlotsAsync("es-a1");
        await Lab.UntilAsync(status => Lab.Slot(status, "es-a1").InCluster);
    }

    private async Task<string> VolumeWithAsync(string tag)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var request = new DescribeVolumesRequest { Filters = [new($"tag:{tag}", ["es-a1"])] };
        return Assert.Single((await aws.Ec2.DescribeVolumesAsync(request, Lab.Cancellation)).Volumes).VolumeId;
    }

    private async Task FollowAsync(string line)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        switch (line.Split(' '))
        {
            case ["./build.sh", .. var words, "--profile", "prod"]:
                await Lab.MustAsync(string.Join(' ', words).Replace("CLUSTER", Lab.ClusterName));
                break;
            case ["aws", "ec2", "create-tags", "--resources", var volume, "--tags", var tag, "--region", _]:
                var parts = tag.Split(',', '=');
                await aws.Ec2.CreateTagsAsync(new() { Resources = [volume], Tags = [new(parts[1], parts[3])] }, Lab.Cancellation);
                break;
            case ["aws", "ec2", "delete-tags", "--resources", var volume, "--tags", var tag, "--region", _]:
                await aws.Ec2.DeleteTagsAsync(new() { Resources = [volume], Tags = [new(tag.Split('=')[1])] }, Lab.Cancellation);
                break;
            case ["aws", "ec2", "terminate-instances", ..]:
                var instances = await Lab.InstancesAsync("running");
                await Lab.TerminateAsync(instances.Where(each => each.Tags.Exists(tag => tag is { Key: SlotTag, Value: "es-a1" })));
                await Lab.UntilAsync(status => !Lab.Slot(status, "es-a1").InCluster);
                await Lab.UntilAsync(status => Lab.Slot(status, "es-a1").InCluster);
                break;
        }
    }
}
