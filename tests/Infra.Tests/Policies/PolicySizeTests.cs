using Pulumi.Testing;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Export;

namespace Infra.Tests.Policies;

/// <summary>Checks that every policy stays within AWS's size limit for its type, with room for future permissions.</summary>
public sealed class PolicySizeTests
{
    private const int ManagedPolicyLimit = 6144,
        InlinePolicyLimit = 10_240,
        TrustPolicyLimit = 2048,
        KeyPolicyLimit = 32_768,
        BucketPolicyLimit = 20_480,
        TopicPolicyLimit = 30_720;

    /// <summary>One twelfth of each limit must stay free. In a managed policy, that is room for two typical statements.</summary>
    private const int HeadroomDivisor = 12;

    private const string Region = "ap-southeast-2";

    /// <summary>A configuration in which each name has the maximum length that Quorum, AWS or GitHub allows.</summary>
    private static readonly InfraConfig LongestConfig = Configs.LongestNames with
    {
        Region = Region,
        AlarmTopicArn = $"arn:aws:sns:{Region}:000000000000:{new string('t', 256)}",
        StateBackend = $"s3://{new string('s', 63)}?region={Region}",
        SecretsProvider = $"awskms://alias/{new string('k', 63)}?region={Region}",
        GitHubRepository = $"{new string('o', 39)}@1234567890/{new string('r', 100)}@1234567890",
        GitHubPlans = true,
        IamPath = $"/{new string('p', 62)}/",
        Tags = new Dictionary<string, string> { ["Owner"] = "search" },
    };

    public static MatrixTheoryData<string, bool, bool, bool> Configurations { get; } = new(
        ["aws", "own", $"arn:aws:kms:{Region}:000000000000:key/mrk-{new string('0', 32)}"], [false, true], [false, true], [false, true]);

    [Theory]
    [MemberData(nameof(Configurations))]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Policies_WithTheLongestNamesAndRealIds_LeaveRoom(string key, bool ownNetwork, bool kibana, bool backup)
    {
        var config = LongestConfig with { KmsKey = key };
        if (ownNetwork) config = config with { VpcId = "", SubnetIds = [] };
        if (kibana) config = config with { Kibana = true, RepositoryName = config.RepositoryName["/kibana".Length..] };
        if (backup) config = WithTheLongestBackup(config);
        Assert.Empty(config.Validate());

        var sizes = Sizes(await GraphWithRealIdsAsync(config)).ToList();

        Assert.Contains(sizes, size => size.Name == "policy-provision-named");
        var policiesNearLimit = sizes.Where(size => size.Length > size.Limit - (size.Limit / HeadroomDivisor));
        Assert.Equal("", string.Join("; ", policiesNearLimit.Select(size => $"{size.Name} has {size.Length} of {size.Limit}")));
    }

    private static InfraConfig WithTheLongestBackup(InfraConfig config) => config with
    {
        BackupBucket = $"{new string('c', 63)}@{Region}",
        BackupKey = $"arn:aws:kms:{Region}:000000000000:key/mrk-{new string('c', 32)}",
        RestoreFrom = [config.RestoreFrom[0][..128]],
        RestoreKeys = [config.RestoreKeys[0]],
    };

    /// <summary>
    /// Returns the size and limit of each policy. Policies are detected by their content, so a new policy type fails the test until its
    /// limit is added to this class.
    /// </summary>
    private static IEnumerable<(string Name, int Length, int Limit)> Sizes(ResourceGraph graph) =>
        from resource in graph.Resources
        from input in resource.Inputs.EnumerateObject()
        let text = resource.Text(input.Name)
        where text?.Contains("\"Statement\"", StringComparison.Ordinal) == true
        let limit = LimitOf(resource.Type)
        group text.Length by (Name: limit == InlinePolicyLimit ? resource.Text("role")! : resource.Name, Limit: limit) into limitGroup
        select (limitGroup.Key.Name, limitGroup.Sum(), limitGroup.Key.Limit);

    private static int LimitOf(string type) => type switch
    {
        "aws:iam/policy:Policy" => ManagedPolicyLimit,
        "aws:iam/rolePolicy:RolePolicy" => InlinePolicyLimit,
        "aws:iam/role:Role" => TrustPolicyLimit,
        "aws:kms/key:Key" => KeyPolicyLimit,
        "aws:s3/bucketPolicy:BucketPolicy" => BucketPolicyLimit,
        "aws:sns/topic:Topic" => TopicPolicyLimit,
        _ => throw new NotSupportedException($"{type} has a policy, and its limit is not known"),
    };

    private static async Task<ResourceGraph> GraphWithRealIdsAsync(InfraConfig config)
    {
        var account = new AccountWithRealIds(config);
        var json = await GraphExport.ExportAsync(config, "production", options => InfraProgram.DefineAsync(config, options), account);
        return ResourceGraph.Parse(json);
    }

    private sealed class AccountWithRealIds(InfraConfig config) : MockCloud(config)
    {
        protected override string IdOf(MockResourceArgs resource) => resource.Type switch
        {
            "aws:ec2/vpc:Vpc" => "vpc-0123456789abcdef0",
            "aws:ec2/subnet:Subnet" => $"subnet-0123456789abcdef{resource.Name![^1]}",
            "aws:route53/zone:Zone" => "Z0123456789ABCDEFGHIJ",
            _ => "1234abcd-12ab-34cd-56ef-1234567890ab",
        };
    }
}
