using System.Text.Json.Nodes;
using Quorum.ApiModels;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Infra.Export;

namespace Build.Tests.Aws;

/// <summary>
/// Validates the resource graph against AWS's API models. DeployRoleTests validates the pipeline's own requests during a complete run.
/// </summary>
public sealed class ApiModelTests
{
    private static readonly InfraConfig DefaultConfig = new()
    {
        ClusterName = "quorum-test",
        Region = "eu-west-1",
        AccountId = "000000000000",
    };

    private static readonly Dictionary<string, InfraConfig> Configs = new()
    {
        ["usual"] = DefaultConfig,
        ["least"] = DefaultConfig with
        {
            ClusterName = "qq",
            RepositoryName = "rr",
            VolumeSize = 10,
            SnapshotVersionDays = 1,
            KmsKey = "own",
        },
        ["kibana"] = InfraConfig.FromKeys(key => key switch
        {
            "clusterName" => "amazon-abcdefghij-abcdef",
            "kibana" => "true",
            "kibanaHost" => "kibana.example.com",
            "kibanaCertificate" => DefaultConfig.Arn("acm", $"certificate/{Guid.Empty}"),
            "kibanaCidrs" => "10.8.0.0/16",
            _ => DefaultConfig.ToKeys().ToDictionary().GetValueOrDefault(key),
        }),
        ["most"] = DefaultConfig with
        {
            ClusterName = "amazon-abcdefghij-abcdef",
            Region = "ap-southeast-7",
            RepositoryName = new('r', 256),
            SlotsPerZone = 10,
            DedicatedMasters = true,
            MasterInstanceType = "t3.medium",
            VolumeSize = 65_536,
            VolumeIops = 80_000,
            VolumeThroughput = 2000,
            InterfaceEndpoints = true,
            KmsKey = "own",
            BastionSshCidr = "203.0.113.0/24",
            AlarmTopicArn = "arn:aws:sns:ap-southeast-7:000000000000:alarms",
            AlarmEmails = ["ops+search@example.org"],
            ReindexFrom = "10.7.0.15:9200",
            ClientCidrs = ["10.7.0.0/16"],
            EndpointPrincipals = ["arn:aws:iam::111111111111:root"],
            GitHubRepository = "octo-org@1234/octo-repo@5678",
            GitHubPlans = true,
            IamPath = "/a_+=,.@-/".PadRight(63, 'p') + "/",
            // Route 53's API model allows ten tags per call, and Quorum adds two tags of its own to the hosted zone.
            Tags = Enumerable.Range(0, 8).ToDictionary(n => $"{n} _.:/=+-@é".PadRight(128, 'k'), _ => "_.:/=+-@ é".PadRight(256, 'v')),
        },
    };

    public static TheoryData<string> Names => [.. Configs.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Graph_EveryInput_FitsTheApiModel(string config)
    {
        Assert.Empty(Configs[config].Validate());
        var resources = JsonNode.Parse(await GraphExport.ExportAsync(Configs[config], "dev"))!["resources"]!.AsArray()
            .Where(resource => (bool)resource!["custom"]!).ToList();
        Assert.NotEmpty(resources);
        AssertNone(resources.SelectMany(resource => ProviderCalls.Problems($"{resource!["type"]}", resource["inputs"]!.AsObject())));
    }

    [Fact]
    public void InstanceTypes_ThatWeAccept_Exist()
    {
        // The advice for an unknown instance type lists all families, and the advice for an unknown size lists all sizes.
        var types = (from family in InstanceTypes.Instead("").Split(' ', ',')
                     from size in InstanceTypes.Instead(family).Split(' ', ',')
                     where InstanceTypes.Find($"{family}.{size}") is not null
                     select $"{family}.{size}").ToList();
        Assert.Contains("m6i.large", types);
        AssertNone(types.Where(type => ApiModel.Of("ec2").MemberProblems("RunInstances.InstanceType", type).Any()));
    }

    [Theory]
    [InlineData("""{}""", "DocumentName is required")]
    [InlineData("""{"DocumentName":"a b c"}""", "does not match")]
    [InlineData("""{"DocumentName":"abc","Colour":"red"}""", "Colour does not exist")]
    [InlineData("""{"DocumentName":"abc","TimeoutSeconds":29}""", "the value 29")]
    [InlineData("""{"DocumentName":"abc","OutputS3BucketName":"b"}""", "a length of 1")]
    [InlineData("""{"DocumentName":"abc","Targets":[{},{},{},{},{},{}]}""", "a count of 6")]
    [InlineData("""{"DocumentName":"abc","DocumentHashType":"Md5"}""", "enumeration")]
    [InlineData("""{"DocumentName":"abc","Parameters":{"commands":"ls"}}""", "is no list")]
    public void Request_ThatAwsRefuses_IsFound(string request, string problem) =>
        Assert.Contains(problem, Assert.Single(ApiModel.Of("ssm").Problems("SendCommand", JsonNode.Parse(request)!)));

    [Theory]
    [InlineData("""{"healthCheck":{"interval":4}}""", "HealthCheckIntervalSeconds has the value 4")]
    [InlineData("""{"tags":{"a":"<"}}""", "does not match")]
    [InlineData("""{"colour":"red"}""", "colour does not exist")]
    public void Resource_ThatAwsRefuses_IsFound(string inputs, string problem) => Assert.Contains(
        problem, Assert.Single(ProviderCalls.Problems("aws:lb/targetGroup:TargetGroup", JsonNode.Parse(inputs)!.AsObject()).ToList()));

    /// <summary>Fails if there are any problems, and prints all of them without truncation.</summary>
    internal static void AssertNone(IEnumerable<string> problems)
    {
        if (string.Join('\n', problems.Distinct()) is { Length: > 0 } text) Assert.Fail(text);
    }
}
