using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Ssm;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Apply;

/// <summary>Tests two stacks of the real Pulumi program in one account. Both stacks use the same slot names and resource ids.</summary>
public sealed class TwoStacksTests
{
    private const string Repository = "octo-org@1234/octo-repo@5678";

    private static readonly InfraConfig Staging = new()
    {
        ClusterName = "quorum-staging",
        Region = Graphs.Region,
        AccountId = "000000000000",
        GitHubRepository = Repository,
    };

    private static readonly InfraConfig Prod = Staging with { ClusterName = "quorum-prod", CreateGitHubProvider = false };

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SecondStack_CreatedAndDeleted_HasItsOwnResourcesAndLeavesTheFirstUnchanged()
    {
        await using var cloud = await TestCloud.StartAsync();
        Assert.Empty(await CallAsync(cloud, "create", await ResourcesAsync(Staging, "staging")));
        var before = await ResourceNamesAsync(cloud, Staging);
        var prod = await ResourcesAsync(Prod, "prod");

        Assert.Empty(await CallAsync(cloud, "create", prod));

        var prodNames = await ResourceNamesAsync(cloud, Prod);
        Assert.Equal(before, await ResourceNamesAsync(cloud, Staging));
        Assert.Equal(before.Count, prodNames.Count);
        Assert.Empty(before.Intersect(prodNames));

        Assert.Empty(await CallAsync(cloud, "delete", prod.Reverse()));

        Assert.Equal(before, await ResourceNamesAsync(cloud, Staging));
        Assert.Empty(await ResourceNamesAsync(cloud, Prod));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task SecondStack_WithAProviderForGitHubToo_IsRefusedThatAlone()
    {
        await using var cloud = await TestCloud.StartAsync();
        await CallAsync(cloud, "create", await ResourcesAsync(Staging, "staging"));

        var refusals = await CallAsync(cloud, "create", await ResourcesAsync(Prod with { CreateGitHubProvider = true }, "prod"));

        Assert.Contains("AlreadyExists: https://token.actions.githubusercontent.com", Assert.Single(refusals), StringComparison.Ordinal);
    }

    /// <summary>
    /// Returns a stack's resources in an order in which they can be created. The VPC comes first, because it holds the rest of the network.
    /// Auto Scaling groups come last, because their instances need the other resources.
    /// </summary>
    private static async Task<JsonNode[]> ResourcesAsync(InfraConfig config, string stack)
    {
        var all = JsonNode.Parse(await GraphExport.ExportAsync(config, stack))!["resources"]!.AsArray().OfType<JsonNode>();
        var ordered = all.Where(each => (bool)each["custom"]!)
            .OrderByDescending(each => (string?)each["type"] == "aws:ec2/vpc:Vpc")
            .ThenBy(each => (string?)each["type"] == "aws:autoscaling/group:Group");
        return [.. ordered];
    }

    /// <returns>The error responses of the calls that were rejected.</returns>
    private static async Task<List<string>> CallAsync(TestCloud cloud, string verb, IEnumerable<JsonNode> resources)
    {
        var refusals = new List<string>();
        foreach (var resource in resources)
        {
            var graph = new { config = new { region = Graphs.Region }, resources = new[] { resource } };
            using var answer = await cloud.Http.PostAsJsonAsync($"/_quorum/resources/{verb}/any", graph);
            if (!answer.IsSuccessStatusCode) refusals.Add(await answer.Content.ReadAsStringAsync());
        }
        return refusals;
    }

    /// <summary>
    /// Returns the ids and names of a cluster's resources, and the node names and addresses that its bastion can resolve.
    /// </summary>
    private static async Task<List<string>> ResourceNamesAsync(TestCloud cloud, InfraConfig config)
    {
        using var ec2 = new AmazonEC2Client(cloud.Key, cloud.Config<AmazonEC2Config>());
        List<Filter> clusterFilter = [new("tag:quorum:cluster", [config.ClusterName])];
        var reservations = (await ec2.DescribeInstancesAsync(new DescribeInstancesRequest { Filters = clusterFilter })).Reservations ?? [];
        var volumes = (await ec2.DescribeVolumesAsync(new DescribeVolumesRequest { Filters = clusterFilter })).Volumes ?? [];
        var templates = (await ec2.DescribeLaunchTemplatesAsync(new() { Filters = clusterFilter })).LaunchTemplates ?? [];
        var instances = reservations.SelectMany(reservation => reservation.Instances).Select(instance => instance.InstanceId).ToList();
        var resolvableNodes = cloud.World.Do(() => instances.Take(1).SelectMany(id => BastionShell.Nodes(cloud.World, id)).ToList());
        var role = cloud.World.Do(() => cloud.World.Get<RoleStore>().Find(config.RoleName("deploy")));
        return
        [
            .. instances,
            .. volumes.Select(volume => volume.VolumeId),
            .. volumes.Select(volume => volume.Attachments.Single().InstanceId),
            .. templates.Select(template => template.LaunchTemplateId),
            .. resolvableNodes.SelectMany(node => new[] { node.Name, node.Address }),
            .. role is null ? [] : new[] { role.Name },
        ];
    }
}
