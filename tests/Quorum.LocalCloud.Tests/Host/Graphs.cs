using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Tests.Host;

/// <summary>Small infrastructure graphs in the shape that the infrastructure program exports.</summary>
internal static class Graphs
{
    public const string Region = "eu-west-1", Cluster = "quorum-test";

    private const string
        EcsMayAssume = """{"Statement":{"Effect":"Allow","Principal":{"Service":"ecs-tasks.amazonaws.com"},"Action":"sts:AssumeRole"}}""",
        Anything = """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""";

    public static JsonObject WithSlots(params string[] slots)
    {
        var graph = new JsonObject { ["config"] = new JsonObject { ["aws:region"] = Region }, ["resources"] = new JsonArray() };
        Add(graph, "aws:ec2/vpc:Vpc", "vpc", new() { ["cidrBlock"] = "10.0.0.0/16" });
        Add(graph, "aws:ecs/cluster:Cluster", "cluster", new() { ["name"] = Cluster });
        Add(graph, "aws:cloudwatch/logGroup:LogGroup", "logs", new() { ["name"] = "/quorum/test" });
        Add(graph, "aws:iam/role:Role", "task-role", new() { ["name"] = "task" });
        foreach (var role in new[] { "execution", "powerless" })
            Add(graph, "aws:iam/role:Role", role + "-role", new() { ["name"] = role, ["assumeRolePolicy"] = EcsMayAssume });
        Add(graph, "aws:iam/rolePolicy:RolePolicy", "execution-policy", new() { ["role"] = "execution", ["policy"] = Anything });
        foreach (var zone in "abc") Add(graph, "aws:ec2/subnet:Subnet", $"private-{zone}", new() { ["availabilityZone"] = Region + zone });
        foreach (var slot in slots)
        {
            Add(graph, "aws:ebs/volume:Volume", slot + "-data", new()
            {
                ["availabilityZone"] = Region + slot[3],
                ["tags"] = new JsonObject { ["quorum:slot"] = slot, ["quorum:cluster"] = Cluster },
            });
            Add(graph, "aws:ec2/launchTemplate:LaunchTemplate", slot + "-template", new()
            {
                ["instanceType"] = "m6i.large",
                ["imageId"] = "ami-1",
            });
            Add(graph, "aws:autoscaling/group:Group", slot + "-group", new()
            {
                ["launchTemplate"] = new JsonObject { ["id"] = slot + "-template-id" },
                ["vpcZoneIdentifiers"] = new JsonArray($"private-{slot[3]}-id"),
                ["tags"] = new JsonArray(
                    new JsonObject { ["key"] = "quorum:slot", ["value"] = slot },
                    new JsonObject { ["key"] = "quorum:cluster", ["value"] = Cluster }),
            });
        }
        return graph;
    }

    public static void Add(JsonObject graph, string type, string name, JsonObject inputs) =>
        graph["resources"]!.AsArray().Add((JsonNode)new JsonObject
        {
            ["type"] = type,
            ["name"] = name,
            ["urn"] = $"urn:pulumi:test::quorum::{type}::{name}",
            ["custom"] = true,
            ["inputs"] = inputs,
            ["id"] = name + "-id",
        });

    public static async Task<JsonObject> ApplyAsync(TestCloud cloud, JsonObject graph)
    {
        using var response = await cloud.Http.PostAsJsonAsync("/_quorum/apply", graph);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        return (JsonObject)JsonNode.Parse(text)!;
    }
}
