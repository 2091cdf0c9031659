using Infra.Tests.Policies;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Iam;

namespace Infra.Tests.Graph;

public sealed class KibanaGraphTests
{
    private static readonly InfraConfig KibanaConfig = Configs.Full with { Kibana = true };

    [Fact]
    public async Task Graph_WithoutKibana_HasNoTraceOfIt() =>
        Assert.DoesNotContain("kibana", await GraphExport.ExportAsync(Configs.Full, "dev"), StringComparison.OrdinalIgnoreCase);

    [Theory]
    [InlineData(false, "sg-bastion-id sg-slots-id")]
    [InlineData(true, "sg-bastion-id sg-clients-id sg-slots-id")]
    public async Task Graph_WithKibana_BreaksNoPolicyAndLetsClientsInOnlyForATargetGroup(bool hasTargetGroup, string admitted)
    {
        var targetGroup = hasTargetGroup ? KibanaConfig.Arn("elasticloadbalancing", "targetgroup/tools/0123456789abcdef") : "";
        var graph = await (KibanaConfig with { KibanaTargetGroup = targetGroup }).GraphAsync();

        Assert.Empty(GraphPolicies.Check(graph));
        Assert.Equal(
            admitted.Split(' '),
            graph.OfType("aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule")
                .Where(rule => rule.Text("securityGroupId") == "sg-kibana-id")
                .Select(rule => rule.Text("referencedSecurityGroupId")).Order());
    }

    [Theory]
    [InlineData("policy-kibana", "kibana/session-key", true)]
    [InlineData("policy-kibana", "elastic-password", false)]
    [InlineData("policy-kibana", "tls/1/es-a1/key", false)]
    [InlineData("policy-kibana-boundary", "kibana/tokens/quorum-1", true)]
    [InlineData("policy-execution", "kibana/session-key", false)]
    [InlineData("policy-bastion", "kibana/tokens/quorum-1", false)]
    [InlineData("policy-nightly", "kibana/tokens/quorum-1", false)]
    public async Task Secret_IsReadByItsOwnRoleAlone(string policy, string name, bool canRead) =>
        Assert.Equal(
            canRead,
            await AllowsAsync([policy], "ssm:GetParameters", KibanaConfig.Arn("ssm", $"parameter{KibanaConfig.ParameterPath}/{name}"), []));

    [Theory]
    [InlineData(true, "false", true)]
    [InlineData(true, "true", false)]
    [InlineData(false, "false", false)]
    public async Task DeployRole_PutsTasksOnlyIntoThePrivateSubnets(bool isOurs, string publicAddress, bool isAllowed)
    {
        var subnet = isOurs
            ? $"{(await KibanaConfig.GraphAsync()).Outputs.GetProperty("kibana").GetProperty("subnetIds")[1]}"
            : "subnet-other";
        Assert.Equal(isAllowed, await AllowsAsync(
            [.. RolePolicies.Of["deploy"], "policy-deploy-kibana"],
            "ecs:CreateService",
            KibanaConfig.Arn("ecs", "service/quorum-test/any"),
            new() { ["ecs:subnet"] = subnet, ["ecs:auto-assign-public-ip"] = publicAddress }));
    }

    private static async Task<bool> AllowsAsync(string[] policies, string action, string resource, Dictionary<string, string> context)
    {
        var graph = await KibanaConfig.GraphAsync();
        var documents = policies.Select(name => graph.Resources.Single(each => each.Name == name).Text("policy")!);
        return PolicyEvaluator.Evaluate(documents, action, resource, context) == Ruling.Allowed;
    }
}
