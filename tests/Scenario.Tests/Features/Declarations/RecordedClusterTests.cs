using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Declarations;
using Quorum.Foundation;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Rollout;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Runs the readers, Export and the validation on responses of complete clusters, which are kept outside the repository.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class RecordedClusterTests : LabScenario
{
    private const string SecuredCluster = "8.19.3-secured";

    private static readonly Dictionary<Kind, string> RecordingByKind = new()
    {
        [Kind.Ilm] = "ilm_policies",
        [Kind.Pipeline] = "pipelines",
        [Kind.Component] = "component_templates",
        [Kind.Template] = "index_templates",
    };

    internal override Shape Shape => Shape.Deployed.With(("ElasticsearchVersion", Lab.DefaultVersion));

    [Theory]
    [InlineData("7.17.29")]
    [InlineData(SecuredCluster)]
    [InlineData("9.3.3")]
    public async Task Poll_OfARecordedCluster_AgreesWithItsHealth(string cluster)
    {
        var health = Recording($"esdiag/{cluster}/cluster_health");
        var client = ClientOf(path => FileOf(path) is { } file ? $"esdiag/{cluster}/{file}" : null);
        var node = Assert.Single(await client.NodesAsync(default));
        var goal = new Goal("q", [new RollSlot(node.Name, "a", SlotRoles.All, null, "", ElasticsearchVersion.Parse(node.Version))]);

        var observed = await new ClusterReader(client, goal, new(), new(), Lab.Clock.Now).ReadAsync(default);

        Assert.Equal((null, 0), (observed.Unread, observed.ElectedMaster));
        Assert.Null(observed.Settings.Find("cluster.routing.allocation.enable"));
        Assert.Equal((int)health["active_shards"]!, observed.Shards.Sum(shard => shard.Started.Count));
        Assert.Equal((int)health["unassigned_shards"]!, observed.Shards.Sum(shard => shard.Unassigned));
        Assert.InRange(observed.Nodes[0]!.DiskUsed, 0, observed.Nodes[0]!.LowWatermark);
    }

    [Theory]
    [InlineData("esdiag/7.17.29/cluster_settings_defaults", 0.85)]
    [InlineData("esdiag/9.3.3/cluster_settings_defaults", 0.95)]
    [InlineData("self-made/settings-watermark-in-yml", 0.8)]
    public async Task Watermark_OfALargeVolume_IsTheOneThatApplies(string file, double expectedFraction)
    {
        Recording(file);

        var settings = await ClientOf(_ => file).SettingsAsync(default);

        Assert.Equal(expectedFraction, DiskWatermark.Low(settings).ShareOn(new("large", 4000L << 30)), precision: 3);
    }

    [Theory]
    [InlineData("self-made/explain-aw", "node does not match index setting")]
    [InlineData("self-made/explain-tier", "allocating the shard to this node will bring")]
    [InlineData("self-made/explain-corrupt", "cannot allocate because all found copies")]
    [InlineData($"esdiag/{SecuredCluster}/allocation_explain", "a copy of this shard")]
    public async Task Diagnosis_OfAnUnassignedCopy_NamesItsCause(string file, string cause)
    {
        Recording(file);

        var diagnosis = await ClientOf(_ => file).DiagnoseAsync(new("a", 0, false, ShardState.Unassigned, null, null), default);

        Assert.StartsWith(cause, diagnosis.Why);
    }

    [Theory]
    [InlineData("7.17.29")]
    [InlineData(SecuredCluster)]
    [InlineData("9.3.3")]
    public async Task Export_OfARecordedCluster_WritesExactlyTheDefinitionsOfItsTeam(string cluster)
    {
        var recorded = DefinitionsOf(cluster);
        var state = Lab.World.Get<SimulatedNodes>().Model.Cluster!;
        foreach (var each in recorded) state.Definitions[$"{each.Id.Kind.Api}/{each.Id.Name}"] = each.Body.ToJsonString();

        await Lab.MustAsync("Export");
        await Lab.MustAsync("Plan");

        var teamDefinitions = recorded.Select(each => $"{each.Id}").Where(id => id.Contains("esdiag"));
        Assert.Equal(teamDefinitions.Order(), ClusterFolder.Read(Lab.Root, new(8, 19, 3)).Select(each => $"{each.Id}").Order());
    }

    [Fact]
    public async Task Plan_OfElasticsOwnMappingsAndComponents_AcceptsThem()
    {
        var components = DefinitionsOf(SecuredCluster).FindAll(each => each.Id.Kind == Kind.Component);
        var ecs = DefinitionsOf("9.3.3").Single(each => each.Id.Name == ".alerts-ecs-mappings");
        var builtInNames = components.Where(each => each.IsBuiltIn).Select(each => each.Id.Name)
            .Where(name => name.Contains('@') && !name.StartsWith('.') && !name.EndsWith("@package"));
        Lab.Copy.Write("cluster/component-templates/our-ecs.json", ecs.Body.ToJsonString(new(JsonFormats.Readable) { IndentSize = 4 }));
        Lab.Copy.Write(
            "cluster/index-templates/app.yml", $"index_patterns: app-*\ncomposed_of: [our-ecs, {string.Join(", ", builtInNames)}]");

        Assert.Contains("create index template app", (await Lab.MustAsync("Plan")).Output);
    }

    private static List<Definition> DefinitionsOf(string cluster) =>
        [.. RecordingByKind.SelectMany(list => list.Key.Read(Recording($"esdiag/{cluster}/{list.Value}").AsObject()))];

    private static JsonNode Recording(string name)
    {
        var path = Path.Combine(ProcessRun.Repository, "../shared/elasticsearch-answers", $"{name}.json");
        Assert.SkipUnless(File.Exists(path), "the recorded responses are not in ../shared");
        return JsonNode.Parse(File.ReadAllText(path))!;
    }

    private static string? FileOf(string path) => path.Split('/')[1..] switch
    {
        ["_cluster", "health"] => "cluster_health",
        ["_cluster", "settings"] => "cluster_settings_defaults",
        ["_cluster", "state", ..] => "cluster_state",
        ["_nodes", "stats", ..] => "nodes_stats",
        ["_nodes", not "shutdown"] => "nodes",
        _ => null,
    };

    private ElasticsearchClient ClientOf(Func<string, string?> fileOf) =>
        new(new(Replay(fileOf)), [new("http://127.0.0.1:1")], clock: Lab.Clock);

    private static StubHandler Replay(Func<string, string?> fileOf) => new(request =>
    {
        var body = fileOf(request.RequestUri!.AbsolutePath) is { } file ? Recording(file).ToJsonString() : "{}";
        return StubHandler.Response(body);
    });
}
