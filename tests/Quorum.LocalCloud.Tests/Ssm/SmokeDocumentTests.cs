using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Ssm;

/// <summary>Whoever took over the nightly role, on the real infrastructure's graph: the role's policies, the bastion, and its
/// document.</summary>
public sealed class SmokeDocumentTests
{
    private const string Key = "ASIANIGHTLY";
    private static readonly InfraConfig Config = new()
    {
        ClusterName = "quorum-test",
        Region = "eu-west-1",
        AccountId = World.Account,
        GitHubRepository = "octo-org@1234/octo-repo@5678",
    };

    [Fact]
    public async Task NightlyRole_OnTheBastionOrASlot_AsksAsTheSmokeUserAndInNoOtherWay()
    {
        Assert.SkipWhen(System.OperatingSystem.IsWindows(), "the embedded bastion needs a POSIX shell");
        await using var cloud = await TestCloud.StartAsync();
        await Graphs.ApplyAsync(cloud, JsonNode.Parse(await GraphExport.ExportAsync(Config, "test"))!.AsObject());
        var (bastion, slot) = cloud.World.Do(() =>
        {
            var role = Config.RoleName("nightly");
            var arn = $"arn:aws:sts::{World.Account}:assumed-role/{role}/GitHubActions";
            cloud.World.Get<Sessions>().Add(new(Key, role, arn, "AROA1:GitHubActions", DateTimeOffset.MaxValue, "secret", "token"));
            var instances = cloud.World.Get<Inventory>().Instances;
            return (instances.Single(one => one.Slot.Length == 0).Id, instances.First(one => one.Slot.Length > 0).Id);
        });
        using var ssm = new AmazonSimpleSystemsManagementClient(
            new SessionAWSCredentials(Key, "secret", "token"), cloud.Config<AmazonSimpleSystemsManagementConfig>());
        var document = SmokeDocument.Name(Config.ClusterName);

        foreach (var instance in new[] { bastion, slot })
        {
            await BastionFixture.AgentAsync(ssm, instance);
            Assert.Equal(document, (await ssm.SendCommandAsync(Request(document, instance, Ask()))).Command.DocumentName);
            await RefusedAsync("AccessDeniedException", Request("AWS-RunShellScript", instance, new() { ["commands"] = ["id"] }));
        }
        foreach (var (name, value) in new[]
        {
            ("user", "elastic"), ("user", "quorum-deploy-a"), ("user", "quorum-smoke-a' q_user='elastic"),
            ("path", "/'; id; '"), ("path", "/\nid"), ("path", "/{{ssm:/quorum/quorum-test/elastic-password}}"),
            ("path", "@attacker.example/"), ("node", "attacker.example/"),
            ("method", "GET -K x"), ("type", "'; id; '"), ("body", "'; id; '"), ("id", "../../x"),
            ("password", "/quorum/quorum-test/elastic-password"),
        })
        {
            var changed = Ask();
            changed[name] = [value];
            await RefusedAsync("InvalidParameters", Request(document, bastion, changed));
        }

        async Task RefusedAsync(string code, SendCommandRequest request)
        {
            var refusal = await Assert.ThrowsAnyAsync<AmazonSimpleSystemsManagementException>(() => ssm.SendCommandAsync(request));
            Assert.Equal(code, refusal.ErrorCode);
        }
    }

    private static Dictionary<string, List<string>> Ask() => new()
    {
        ["do"] = ["run"],
        ["id"] = [new string('a', 32)],
        ["user"] = ["quorum-smoke-a"],
    };

    private static SendCommandRequest Request(string document, string instance, Dictionary<string, List<string>> parameters) =>
        new() { DocumentName = document, InstanceIds = [instance], Parameters = parameters };
}
