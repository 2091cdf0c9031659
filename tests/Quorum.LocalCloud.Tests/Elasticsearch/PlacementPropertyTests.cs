using System.Text.Json.Nodes;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Fit;
using Quorum.Features.Images.Config;
using Quorum.Infra.Config;
using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>
/// Checks that Plan refuses an index template exactly when its index would be red, and warns only when the index would be yellow. The
/// simulated nodes' shard allocator provides the expected result.
/// </summary>
public sealed class PlacementPropertyTests
{
    private const int Seeds = 300;
    private const string Allocation = "index.routing.allocation.";

    private static readonly string[] Zones = ["a", "b", "c"];

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Template_OnAnyNodes_GetsTheVerdictOfItsFirstIndex()
    {
        var seen = new HashSet<HealthStatus>();
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var random = new Random(seed);
            var slots = SlotsOf(random);
            var settings = SettingsOf(random);

            var predicted = PredictHealth(slots, settings);
            var health = HealthOfIndex(slots, settings);

            // The allocator does not backtrack, so a tight total_shards_per_node can leave a replica unassigned even though it would fit.
            var hasShardLimit = settings.ContainsKey(Placement.ShardsPerNode) && predicted == HealthStatus.Green;
            var agrees = predicted == health || (hasShardLimit && health == HealthStatus.Yellow);
            Assert.True(agrees, $"seed {seed}: planned {predicted}, but {health} with {string.Join(' ', settings)}");
            seen.Add(predicted);
        }

        Assert.Equal(3, seen.Count);
    }

    private static List<SlotSpec> SlotsOf(Random random) =>
    [
        .. Group("hot", ["master", "data_hot", "data_content"], perZone: 1, boxAttribute: "small"),
        .. Group("more", ["data_hot", "data_content"], random.Next(2), Pick(random, "small", "big")),
        .. Group("warm", ["data_warm"], random.Next(3), boxAttribute: "big"),
    ];

    private static IEnumerable<SlotSpec> Group(string name, string[] roles, int perZone, string boxAttribute) =>
        from zone in Zones.Index()
        from number in Enumerable.Range(1, perZone)
        let isMaster = roles.Contains("master")
        select new SlotSpec($"es-{name}-{zone.Item}{number}", zone.Item, zone.Index, isMaster, roles, "m7g.large", 100)
        {
            Attributes = new Dictionary<string, string> { ["box"] = boxAttribute },
        };

    private static Dictionary<string, string> SettingsOf(Random random)
    {
        Dictionary<string, string> optionalSettings = new()
        {
            [Placement.TierPreference] = Pick(random, "data_warm", "data_cold", "data_cold,data_warm,data_hot"),
            [$"{Allocation}{Pick(random, "require", "include", "exclude")}.box"] = Pick(random, "small", "big", "b*"),
            [$"{Allocation}{Pick(random, "include", "exclude")}.zone"] = Pick(random, "a", "a,b"),
            [Placement.ShardsPerNode] = $"{random.Next(1, 4)}",
        };

        var settings = optionalSettings.Where(_ => random.Next(3) == 0).ToDictionary();
        settings["index.number_of_shards"] = $"{random.Next(1, 6)}";
        settings["index.number_of_replicas"] = $"{random.Next(0, 5)}";
        return settings;
    }

    private static string Pick(Random random, params string[] choices) => choices[random.Next(choices.Length)];

    private static HealthStatus PredictHealth(List<SlotSpec> slots, Dictionary<string, string> settings)
    {
        var values = settings.Select(setting => KeyValuePair.Create(setting.Key, (JsonNode?)setting.Value));
        var body = new JsonObject { ["template"] = new JsonObject { ["settings"] = new JsonObject(values) } };
        var template = new Definition(new(Kind.Template, "books"), body, "books.json");

        var image = new NodeImage(new(new Dictionary<string, string?>(), IsComplete: true), new HashSet<string>(), true);
        var cluster = new PlannedCluster(slots, new(8, 17, 2), new(() => image));
        var problem = new CompatibilityCheck(cluster, new ClusterContent(), [template]).FindIncompatibilities().SingleOrDefault();
        if (problem is null) return HealthStatus.Green;

        return problem.IsRefused ? HealthStatus.Red : HealthStatus.Yellow;
    }

    private static HealthStatus HealthOfIndex(List<SlotSpec> slots, Dictionary<string, string> settings)
    {
        var queue = new EventQueue();
        var model = new ClusterModel(queue, new SeededRandom(1));
        string[] masters = [.. slots.Where(slot => slot.MasterEligible).Select(slot => slot.Name)];
        foreach (var (position, slot) in slots.Index())
        {
            var start = new NodeStart(slot.Name, $"127.7.0.{position + 1}", new(8, 17, 2))
            {
                Zone = slot.Zone,
                SeedHosts = masters,
                InitialMasterNodes = slot.MasterEligible ? masters : [],
                AwareOfZones = true,
                ForcedZones = Zones,
                Roles = NodeRolesText.Parse(string.Join(',', slot.Roles), out _)!.Value,
                Settings = new Dictionary<string, string> { ["node.attr.box"] = slot.Attributes["box"] },
            };
            model.StartNode(start, new Volume(slot.Name));
        }

        queue.RunUntil(queue.Now + TimeSpan.FromMinutes(1));
        var shards = NewIndex.ToNumber(settings["index.number_of_shards"])!.Value;
        var replicas = NewIndex.ToNumber(settings["index.number_of_replicas"])!.Value;
        model.CreateIndex(model.Node(masters[0])!, "books", shards, replicas, settings);

        queue.RunUntil(queue.Now + TimeSpan.FromMinutes(5));
        return model.Health().Status;
    }
}
