using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Logins;
using Quorum.Rollout;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>Tests calls that need specific privileges, using the Elasticsearch roles that Quorum creates.</summary>
public sealed class SecuredNodesTests
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Application_WithItsOwnRole_MayReadHealthLicenceAndFeaturesButNotNodes()
    {
        await using var cluster = new RecordedCluster(ApiSpecification.Version8);
        await cluster.StartAsync();
        using var shop = await LogInAsync(cluster, Account.Application("shop").OwnRole!);

        Assert.Equal("3", $"{(await cluster.SendAsync("GET", "/_cluster/health", login: shop)).Json!["number_of_nodes"]}");
        Assert.Equal("basic", $"{(await cluster.SendAsync("GET", "/_license", login: shop)).Json!["license"]?["type"]}");
        Assert.Equal("true", $"{(await cluster.SendAsync("GET", "/_xpack", login: shop)).Json!["features"]?["security"]?["enabled"]}");
        Assert.Equal(403, (await cluster.SendAsync("GET", "/_nodes", login: shop)).Status);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roll_WhileAHiddenIndexIsInAShrinkStep_SeesItAsShrinkingButNotOneThatMerges()
    {
        await using var cluster = new RecordedCluster(ApiSpecification.Version8);
        await cluster.StartAsync();
        using var deploy = await LogInAsync(cluster, ClusterRoles.All.Single(each => each.Use == ClusterUse.Deploy).Role);
        var client = new ElasticsearchClient(deploy, cluster.Client.Nodes, LongTimeouts.Client);
        var version = ElasticsearchVersion.Parse(ApiSpecification.Version8);
        var goal = new Goal("test", cluster.Nodes.Names.Select(name => new RollSlot(name, name[3..4], SlotRoles.All, "", "", version)));
        await cluster.MustSendAsync("PUT", "/_ilm/policy/small", """
            {"policy":{"phases":{"warm":{"actions":{"shrink":{"number_of_shards":1},"forcemerge":{"max_num_segments":1}}}}}}
            """);
        foreach (var index in new[] { "old", "new" })
            await cluster.MustSendAsync("PUT", $"/{index}", """{"settings":{"index.lifecycle.name":"small","index.hidden":true}}""");
        Assert.Empty(await ShrinkingIndicesAsync());

        await cluster.MustSendAsync("POST", "/_ilm/move/old", """
            {"current_step":{"phase":"new","action":"complete","name":"complete"},
             "next_step":{"phase":"warm","action":"shrink","name":"shrink"}}
            """);
        await cluster.MustSendAsync("POST", "/_ilm/move/new", """
            {"current_step":{"phase":"new","action":"complete","name":"complete"},
             "next_step":{"phase":"warm","action":"forcemerge","name":"forcemerge"}}
            """);

        Assert.Equal(["old"], await ShrinkingIndicesAsync());

        // The cluster state still has the step, but ILM has let go of the index.
        await cluster.MustSendAsync("PUT", "/old/_settings", """{"index.lifecycle.name":null}""");
        Assert.Empty(await ShrinkingIndicesAsync());

        async Task<IEnumerable<string>> ShrinkingIndicesAsync() =>
            (await new ClusterReader(client, goal, [], new ShardTable(), DateTimeOffset.UtcNow).ReadAsync(default)).Shrinking;
    }

    private static async Task<HttpMessageInvoker> LogInAsync(RecordedCluster cluster, ClusterRole role)
    {
        await cluster.Client.PutRoleIfOtherAsync(role.Name, role.ToJson(), default);
        await cluster.Client.PutUserAsync("someone", new("/password", RecordedCluster.Password), role.Name, default);
        return cluster.LogIn("someone");
    }
}
