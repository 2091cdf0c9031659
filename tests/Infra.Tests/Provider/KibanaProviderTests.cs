namespace Infra.Tests.Provider;

[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "60")]
public sealed class KibanaProviderTests
{
    private const string Host = "kibana.example.com";

    [Fact]
    public async Task Address_AddedAndThenMovedToATeamsGroup_TouchesNothingElse()
    {
        var plain = Configs.Small with { Kibana = true, LoadBalancer = false, GitHubRepository = Configs.Full.GitHubRepository };
        using var account = await MotoAccount.StartAsync(plain);
        await account.ApplyAsync(plain);
        var certificate = (await account.CallAsync("acm", "request_certificate", new { DomainName = Host }))["CertificateArn"];
        var withOwnBalancer = plain with { KibanaHost = Host, KibanaCertificate = $"{certificate}", KibanaCidrs = ["10.8.0.0/16"] };

        var added = await account.ApplyAsync(withOwnBalancer);

        Assert.Equal(["update policy-deploy-kibana"], StepsOtherThan("create", added));
        Assert.True((bool)account.AttributesOf("kibana-balancer")["internal"]!);
        var listener = account.AttributesOf("kibana-listener");
        Assert.Equal($"HTTPS {certificate}", $"{listener["protocol"]} {listener["certificate_arn"]}");
        Assert.Equal($"{account.AttributesOf("kibana-targets")["arn"]}", $"{listener["default_action"]![0]!["target_group_arn"]}");
        Assert.All(await account.PlanAsync(withOwnBalancer), step => Assert.Fail($"{step}"));

        var request = new { Name = "tools", Protocol = "HTTP", Port = 5601, TargetType = "ip", VpcId = account.AttributesOf("vpc")["id"] };
        var group = (await account.CallAsync("elbv2", "create_target_group", request))["TargetGroups"]![0]!["TargetGroupArn"];

        var moved = await account.ApplyAsync(plain with { KibanaHost = Host, KibanaTargetGroup = $"{group}" });

        // A team's own load balancer reaches Kibana through the security group clients.
        string[] opened = ["clients-kibana-in", "clients-kibana-out"];
        Assert.Equal([.. opened.Select(rule => $"create {rule}"), "update policy-deploy-kibana"], StepsOtherThan("delete", moved).Order());
        Assert.Equal(added.Select(step => step.Name).Concat(opened).Order(), moved.Select(step => step.Name).Order());
    }

    private static IEnumerable<string> StepsOtherThan(string action, List<PlannedStep> steps) =>
        steps.Where(step => step.Action != action).Select(step => $"{step.Action} {step.Name}");
}
