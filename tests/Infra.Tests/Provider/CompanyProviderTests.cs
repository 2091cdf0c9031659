using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.KeyManagementService;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Infra.Tests.Provider;

[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "60")]
public sealed class CompanyProviderTests : IAsyncLifetime
{
    private const string ForeignTagKey = "Backup Plan";

    private static readonly BasicAWSCredentials Keys = new("moto", "moto");

    private static readonly InfraConfig BaseConfig = Configs.Small with
    {
        Kibana = true,
        LoadBalancer = false,
        NatGateways = "one",
        GitHubRepository = Configs.Full.GitHubRepository,
    };

    private MotoAccount _account = null!;

    public async ValueTask InitializeAsync() => _account = await MotoAccount.StartAsync(BaseConfig);

    public ValueTask DisposeAsync()
    {
        _account?.Dispose();
        return default;
    }

    [Fact]
    public async Task Graph_OfACompany_KeepsWhatOthersAddAndTakesTagsInPlace()
    {
        var (key, boundary) = (await AddKeyAsync(), await AddBoundaryAsync());
        var untagged = BaseConfig with { IamPath = "/teams/search/", KmsKey = key, PermissionsBoundary = boundary };
        await _account.ApplyAsync(untagged);
        Assert.EndsWith(":role/teams/search/quorum-test-eu-west-1-deploy", $"{_account.AttributesOf("role-deploy")["arn"]}");

        var config = untagged.WithExample(InfraConfigKeys.Find("tags")!);
        Assert.Equal(["update"], (await _account.ApplyAsync(config)).Select(step => step.Action).Distinct());
        Assert.All(config.Tags, tag => Assert.Equal(tag.Value, $"{_account.AttributesOf("role-deploy")["tags"]![tag.Key]}"));

        var vpc = await AddForeignChangesAsync();
        var ignoringTag = config with { IgnoreTags = [ForeignTagKey] };
        Assert.All(await _account.PlanAsync(ignoringTag), step => Assert.Fail($"{step}"));

        var movePlan = await _account.PlanAsync(config with { Moving = ["dns-zone"] });
        Assert.Equal(["dns-zone", "es-a1-data", "es-a1-group", "role-deploy"], movePlan.Select(step => step.Name).Order());

        var withoutThePath = await _account.PlanAsync(ignoringTag with { IamPath = "/" });
        Assert.Contains(withoutThePath, step => step is { Action: "replace", Name: "role-instance" });
        Assert.Equal(
            [$"the hosted zone's association with {vpc}", "the DNS name theirs.quorum-test.internal"], await ForeignResourcesAsync(config));
    }

    [Fact]
    public async Task Account_WithItsOwnDnsServersAndAClosedKey_IsRefused()
    {
        var vpc = await AddVpcAsync();
        var servers = new[] { new { Key = "domain-name-servers", Values = new[] { "10.1.1.1" } } };
        var options = await _account.CallAsync("ec2", "create_dhcp_options", new { DhcpConfigurations = servers });
        var association = new { VpcId = vpc, DhcpOptionsId = options["DhcpOptions"]!["DhcpOptionsId"] };
        await _account.CallAsync("ec2", "associate_dhcp_options", association);
        var config = BaseConfig with { VpcId = vpc, KmsKey = await AddKeyAsync(), AmiId = "ami-0c0ffee0c0ffee000" };
        using var ec2 = new AmazonEC2Client(WithMotoEndpoint(new AmazonEC2Config()));
        using var kms = new AmazonKeyManagementServiceClient(WithMotoEndpoint(new AmazonKeyManagementServiceConfig()));
        var compatibility = new AccountCompatibility(Configs.Local("") with { Infra = config }, ec2, () => kms);

        var refusal = await Assert.ThrowsAsync<StageException>(
            () => compatibility.RequireAsync(StackState.Missing.Graph, new Progress<StageProgress>(), default));

        Assert.Matches(@"(?s)DNS servers \(10.1.1.1\).*cannot be used by Auto Scaling.*has no AMI ami-", refusal.Message);
    }

    /// <returns>The id of the other team's VPC.</returns>
    private async Task<string> AddForeignChangesAsync()
    {
        var tags = new[] { new { Key = ForeignTagKey, Value = "daily" } };
        await _account.CallAsync("ec2", "create_tags", new { Resources = new[] { IdOf("es-a1-data") }, Tags = tags });
        await _account.CallAsync("iam", "tag_role", new { RoleName = IdOf("role-deploy"), Tags = tags });
        var groupTag = new { ResourceId = IdOf("es-a1-group"), Key = ForeignTagKey, Value = "daily", PropagateAtLaunch = false };
        await _account.CallAsync("autoscaling", "create_or_update_tags", new { Tags = new[] { groupTag } });

        var vpc = new { VPCId = await AddVpcAsync(), VPCRegion = BaseConfig.Region };
        await _account.CallAsync("route53", "associate_vpc_with_hosted_zone", new { HostedZoneId = IdOf("dns-zone"), VPC = vpc });
        var name = JsonNode.Parse("""
            { "Changes": [{ "Action": "CREATE", "ResourceRecordSet": {
              "Name": "theirs.quorum-test.internal", "Type": "A", "TTL": 60, "ResourceRecords": [{ "Value": "10.7.0.9" }] } }] }
            """);
        await _account.CallAsync("route53", "change_resource_record_sets", new { HostedZoneId = IdOf("dns-zone"), ChangeBatch = name });
        return vpc.VPCId;
    }

    private async Task<List<string>> ForeignResourcesAsync(InfraConfig config)
    {
        var graph = await config.GraphAsync();
        var resources = graph.Resources.Select(each => each.Name is "vpc" or "dns-zone" ? each with { Id = IdOf(each.Name) } : each);
        return await new ForeignResources(SigningClient, config, graph with { Resources = [.. resources] }, default).FindAsync();
    }

    private async Task<string> AddVpcAsync() =>
        $"{(await _account.CallAsync("ec2", "create_vpc", new { CidrBlock = "10.7.0.0/16" }))["Vpc"]!["VpcId"]}";

    private async Task<string> AddKeyAsync() => $"{(await _account.CallAsync("kms", "create_key", new { }))["KeyMetadata"]!["Arn"]}";

    private async Task<string> AddBoundaryAsync()
    {
        const string document = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"*","Resource":"*"}]}""";
        var answer = await _account.CallAsync("iam", "create_policy", new { PolicyName = "team-boundary", PolicyDocument = document });
        return $"{answer["Policy"]!["Arn"]}";
    }

    private string IdOf(string name) => $"{_account.AttributesOf(name)["id"]}";

    private T WithMotoEndpoint<T>(T client) where T : ClientConfig
    {
        (client.ServiceURL, client.AuthenticationRegion, client.DefaultAWSCredentials) = (_account.Url, BaseConfig.Region, Keys);
        return client;
    }

    private HttpClient SigningClient(string service)
    {
        var signing = new SigningHandler(Keys, BaseConfig.Region, service) { InnerHandler = new SocketsHttpHandler { UseProxy = false } };
        return new(signing) { BaseAddress = new(_account.Url) };
    }
}
