using Quorum.Base.Clients.Elasticsearch;
using Quorum.Operations.Roll.Proof;
using Quorum.Rollout;

namespace Quorum.Tests.Operations.Roll;

public sealed class TestIndexTests
{
    private const int Seeds = 500;

    private static readonly string[] Zones = ["a", "b", "c"];
    private static readonly string[] Versions = ["8.9.2", "8.19.21", "9.5.3"];
    private static readonly string[] OtherRoles = ["data", "data_content", "data_warm", "master"];

    [Fact]
    public void Primary_OnAnyNodeThatIsLeft_CanGetAReplicaInAnotherZone()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var nodes = AnyCluster(new Random(seed));
            var contentNodes = nodes.Where(node => node.Roles[0] is "data" or "data_content").ToList();

            var primaryCandidates = contentNodes.ExceptBy(TestIndex.TooNewForPrimary(nodes), node => node.Name).ToList();

            Assert.NotEmpty(primaryCandidates);
            Assert.All(primaryCandidates, primary => Assert.Contains(contentNodes, replica => CanReplicate(replica, primary)));
        }
    }

    [Fact]
    public void Primary_InAClusterOfOneVersion_MayGoAnywhere()
    {
        var nodes = AnyCluster(new Random(1)).Select(node => node with { Version = "9.5.3" }).ToList();

        Assert.Empty(TestIndex.TooNewForPrimary(nodes));
    }

    private static bool CanReplicate(NodeInfo replica, NodeInfo primary) =>
        replica.Zone != primary.Zone && ElasticsearchVersion.Parse(replica.Version) >= ElasticsearchVersion.Parse(primary.Version);

    private static List<NodeInfo> AnyCluster(Random random)
    {
        var nodes = new List<NodeInfo>();
        foreach (var zone in Zones)
        {
            Add(zone, "data");
            for (var extraNodes = random.Next(3); extraNodes > 0; extraNodes--) Add(zone, OtherRoles[random.Next(OtherRoles.Length)]);
        }
        return nodes;

        void Add(string zone, string role) => nodes.Add(new NodeInfo
        {
            Id = $"id-{nodes.Count}",
            Name = $"es-{zone}{nodes.Count}",
            Zone = zone,
            Roles = [role],
            Settings = new Dictionary<string, string>(),
            Version = Versions[random.Next(Versions.Length)],
        });
    }
}
