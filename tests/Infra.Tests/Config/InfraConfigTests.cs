using Quorum.Infra;
using Quorum.Infra.Config;

namespace Infra.Tests.Config;

public sealed class InfraConfigTests
{
    private static readonly Dictionary<string, string>
        Valid = Configs.Small.ToKeys().ToDictionary(), Network = Configs.Given.ToKeys().ToDictionary();

    /// <summary>Key, value, and what the message says of it.</summary>
    public static TheoryData<string, string, string> Wrong => new()
    {
        { "clusterName", "Quorum", "" }, { "clusterName", "abcdefghij-abcdefghij-abc", "" }, { "clusterName", "a--b", "" },
        { "clusterName", "sg-prod", "security groups" }, { "clusterName", "internal-search", "load balancer" },
        { "clusterName", "sthree-logs", "bucket" }, { "clusterName", "amzn-s3-demo-es", "bucket" },
        { "region", "eu-west", "" }, { "region", "us-gov-west-1", "partition" }, { "region", "cn-north-1", "partition" },
        { "region", "us-isob-east-1", "partition" }, { "accountId", "12345", "" },
        { "zoneLetters", "a,b", "" }, { "zoneLetters", "a,b,b", "" }, { "zoneLetters", "a,b,1", "" },
        { "slotsPerZone", "0", "" }, { "slotsPerZone", "31", "" }, { "slotsPerZone", "two", "" }, { "dedicatedMasters", "yes", "" },
        { "instanceType", "t3.small", "4096 MiB" }, { "instanceType", "z9.huge", "e.g. m7g.large" },
        { "instanceType", "i3.large", "i3en" },
        { "instanceType", "i3en.4xlarge", "i3en that Quorum supports: large, xlarge, 2xlarge, 3xlarge" },
        { "instanceType", "c5.8xlarge", "9xlarge" }, { "instanceType", "m6i.medium", "m6i that Quorum supports: large" },
        { "volumeSize", "9", "" }, { "volumeSize", "65537", "" },
        { "volumeIops", "2999", "" }, { "volumeIops", "80001", "" }, { "volumeIops", "50001", "at most 50000, which is 500 for each GiB" },
        { "volumeThroughput", "124", "" }, { "volumeThroughput", "2001", "" },
        { "volumeThroughput", "1000", "750, which is a quarter of volumeIops" },
        { "amiId", "ami-xyz", "" }, { "natGateways", "none", "" }, { "bastionInstanceType", "t3.mini", "" },
        { "vpcCidr", "10.0.0.0/15", "" }, { "vpcCidr", "10.0.0.0/21", "" }, { "vpcCidr", "10.0.0.1/16", "" },
        { "vpcCidr", "8.8.0.0/16", "" }, { "vpcCidr", "::/16", "" },
        { "clientCidrs", "8.8.0.0/16", "private IPv4 blocks" }, { "clientCidrs", "192.168.0.0/15", "private IPv4 blocks" },
        { "clientCidrs", "10.7.0.0/16,10.7.0.0/16", "no duplicates" }, { "clientCidrs", "0.0.0.0/0", "private IPv4 blocks" },
        { "restoreFrom", "*", "snapshot buckets" }, { "restoreFrom", "one,two,three", "up to 2" }, { "restoreKeys", "*", "ARNs" },
        { "endpointPrincipals", "*", "ARNs of accounts" }, { "endpointPrincipals", "111111111111", "ARNs of accounts" },
        { "vpcId", "vpc-1", "the id of a VPC" }, { "subnetIds", "subnet-0123456789abcdefa", "order of zoneLetters" },
        { "subnetIds", "subnet-0123456789abcdefa,subnet-0123456789abcdefa,subnet-0123456789abcdefb", "order of zoneLetters" },
        { "subnetIds", "", "order of zoneLetters" },
        { "bastionSshCidr", "0.0.0.0/0", "never opened to the world" }, { "bastionSshCidr", "0.0.0.0/1", "never opened to the world" },
        { "bastionSshCidr", "203.0.113.7", "" }, { "logRetentionDays", "31", "" }, { "snapshotVersionDays", "0", "" },
        { "kmsKey", "mine", "" }, { "kmsKey", "arn:aws:kms:eu-west-3:123456789012:key/1234", "a key in eu-" },
        { "alarmTopicArn", "alarms", "" }, { "alarmTopicArn", "arn:aws:sns:us-west-2:123456789012:alarms", "a topic in eu-" },
        { "alarmEmails", "ops", "an email address" }, { "alarmEmails", "Ann <ann@example.org>", "an email address" },
        { "reindexFrom", "10.7.0.15", "its port" }, { "reindexFrom", "old.example.org:9200", "cannot use host names" },
        { "reindexFrom", "0.0.0.0:9200", "" }, { "reindexFrom", "10.7.0.0/16:9200", "" }, { "reindexFrom", "10.7:9200", "" },
        { "permissionsBoundary", "yes", "" }, { "permissionsBoundary", "arn:aws:iam::123456789012:policy/limits\n", "" },
        { "permissionsBoundary", "arn:aws:iam::999999999999:policy/limits", "a policy in account" },
        { "repositoryName", "Quorum/ES", "" }, { "gitHubRepository", "octo-org/octo-repo", "gh api" },
        { "masterInstanceType", "m7g.large", "architecture" }, { "masterVolumeSize", "5", "" },
    };

    [Theory]
    [MemberData(nameof(Wrong))]
    public void FromKeys_WrongValue_NamesKeyValueAndWhatIsRight(string key, string value, string hint)
    {
        var problem = Assert.Single(Problems(name =>
            name == key ? value : name == "dedicatedMasters" ? $"{key.StartsWith("master")}"
            : (key, name) is ("vpcId" or "subnetIds", "vpcId" or "subnetIds") ? Network[name] : Valid.GetValueOrDefault(name)));
        Assert.Equal((key, value), (problem.Key, problem.Value));
        Assert.NotEmpty(problem.Right);
        Assert.Contains(hint, problem.Right, StringComparison.Ordinal);
    }

    [Fact]
    public void FromKeys_SeveralProblems_ListsAllAtOnce() => Assert.Equal(
        ["region", "slotsPerZone", "vpcCidr"],
        Problems(name => name switch { "region" => null, "slotsPerZone" => "x", "vpcCidr" => "y", _ => Valid.GetValueOrDefault(name) })
            .Select(problem => problem.Key).Order(StringComparer.Ordinal));

    [Fact]
    public void ToKeys_ThereAndBack_IsTheSame()
    {
        var config = Configs.Given with
        {
            ZoneLetters = ["b", "c", "d"],
            VolumeIops = 6000,
            VolumeThroughput = 500,
            AmiId = "ami-0123456789abcdef0",
        };
        Assert.Equal(config.ToKeys(), InfraConfig.FromKeys(config.ToKeys().ToDictionary().GetValueOrDefault).ToKeys());
    }

    [Theory]
    [InlineData("m7g.large", 2, 8192, true, false)]
    [InlineData("r6i.2xlarge", 8, 65536, false, false)]
    [InlineData("t3.medium", 2, 4096, false, true)]
    [InlineData("c6g.medium", 1, 2048, true, false)]
    [InlineData("i3en.3xlarge", 12, 98304, false, false)]
    [InlineData("c5.18xlarge", 72, 147456, false, false)]
    public void InstanceTypes_Known_HaveTheirShape(string type, int cpus, int memory, bool arm, bool burstable) =>
        Assert.Equal(new InstanceShape(cpus, memory, arm, burstable), InstanceTypes.Find(type));

    private static IReadOnlyList<ConfigProblem> Problems(Func<string, string?> value) =>
        Assert.Throws<InfraConfigException>(() => InfraConfig.FromKeys(value)).Problems;
}
