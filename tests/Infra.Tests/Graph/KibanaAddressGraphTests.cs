using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.LocalCloud.Iam;

namespace Infra.Tests.Graph;

public sealed class KibanaAddressGraphTests
{
    internal static readonly InfraConfig BalancerConfig = Configs.Full.WithExample(InfraConfigKeys.Find("kibanaCidrs")!);

    [Fact]
    public async Task Balancer_BreaksNoPolicyAndAdmitsOnlyTheNamedNetworksByHttps()
    {
        var graph = await BalancerConfig.GraphAsync();

        var allowedSources = graph.OfType("aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule")
            .Where(rule => rule.Text("securityGroupId") == "sg-kibana-address-id")
            .Select(rule => $"{rule.Text("cidrIpv4")}{rule.Text("referencedSecurityGroupId")} {rule.Number("toPort")}");
        Assert.Equal(["10.8.0.0/16 443", "sg-clients-id 443"], allowedSources.Order());
        Assert.Empty(GraphPolicies.Check(graph));
    }

    [Theory]
    [InlineData("CreateLoadBalancer", "loadbalancer/app/quorum-test-kibana/1", "internal", true)]
    [InlineData("CreateLoadBalancer", "loadbalancer/app/quorum-test-kibana/1", "internet-facing", false)]
    [InlineData("ModifyListener", "listener/app/quorum-test-kibana/1/2", null, true)]
    [InlineData("ModifyListener", "listener/app/quorum-test-kibana-kibana/1/2", null, false)]
    [InlineData("ModifyTargetGroup", "targetgroup/quorum-test-kibana/1", null, true)]
    [InlineData("ModifyTargetGroup", "targetgroup/tools/1", null, false)]
    public async Task DeployRole_ChangesOnlyOurInternalBalancer(string action, string resource, string? scheme, bool isAllowed)
    {
        const string service = "elasticloadbalancing";
        var policy = (await BalancerConfig.GraphAsync()).Resources.Single(each => each.Name == "policy-deploy-kibana").Text("policy")!;
        var context = new Dictionary<string, string>();
        if (scheme is not null) context[$"{service}:Scheme"] = scheme;

        var decision = PolicyEvaluator.Evaluate([policy], $"{service}:{action}", BalancerConfig.Arn(service, resource), context);

        Assert.Equal(isAllowed, decision == Ruling.Allowed);
    }

    [Theory]
    [InlineData("kibanaHost", "https://kibana.example.com", "without https://")]
    [InlineData("kibanaHost", "kibana.example.com --verbose", "a host name")]
    [InlineData("kibanaHost", "", "the host name that kibanaCertificate was issued for")]
    [InlineData("kibanaCertificate", "arn:aws:acm:us-east-1:000000000000:certificate/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f", "eu-west-1")]
    [InlineData("kibanaCertificate", "-----BEGIN PRIVATE KEY-----", "= (secret):")]
    [InlineData("kibanaCertificate", "", "kibanaCertificate to be set too")]
    [InlineData("kibanaCidrs", "0.0.0.0/0", "private IPv4 blocks")]
    [InlineData("kibanaTargetGroup", "tools", "targetgroup/NAME/ID")]
    [InlineData("kibana", "false", "\"Kibana\": true")]
    public void Option_ThatCannotWork_IsRefused(string key, string value, string expectedText) =>
        Assert.Contains(expectedText, $"{Assert.Single(InfraConfigKeys.Find(key)!.Set(BalancerConfig, value)!.Validate())}");
}
