using System.Text.Json.Nodes;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Access;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Tests.Host;
using Quorum.LocalCloud.Tests.Ssm;

namespace Quorum.LocalCloud.Tests.Balancer;

public sealed class OwnTargetTests
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Request_OfATargetToItsOwnBalancer_TimesOut()
    {
        Assert.SkipWhen(System.OperatingSystem.IsWindows(), "the embedded bastion needs a POSIX shell");
        await using var cloud = await TestCloud.StartAsync();
        var config = new InfraConfig { ClusterName = Graphs.Cluster, Region = Graphs.Region, AccountId = "000000000000" };
        await Graphs.ApplyAsync(cloud, JsonNode.Parse(await GraphExport.ExportAsync(config, "dev"))!.AsObject());
        var instanceId = cloud.World.Do(() => cloud.World.Get<Inventory>().InstanceOf("es-a1")!.Id);
        using var ssm = new AmazonSimpleSystemsManagementClient(cloud.Key, cloud.Config<AmazonSimpleSystemsManagementConfig>());
        await BastionFixture.AgentAsync(ssm, instanceId);
        using var http = new HttpClient(new SsmAccess(ssm, _ => Task.FromResult(instanceId), new(null, null, null), SystemClock.Instance));

        var failed = await Assert.ThrowsAsync<HttpRequestException>(
            () => http.PostAsync($"http://elasticsearch.{config.DnsZone}:9200/", null));

        Assert.Contains("timed out", failed.Message);
    }
}
