using System.ComponentModel.DataAnnotations;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Quorum.Infra;

/// <summary>Finds every problem of a configuration before anything is planned.</summary>
internal static class InfraConfigValidator
{
    internal const int ZoneCount = 3, MinMemoryMiB = 4096, MinVolume = 10, MaxVolume = 65_536;
    internal const int MinIops = 3000, MaxIops = 80_000, IopsPerGiB = 500;
    internal const int MinThroughput = 125, MaxThroughput = 2000, IopsPerThroughput = 4;
    private const int WidestVpc = 16, NarrowestVpc = 20, WidestSsh = 8;

    // arn:aws:service:region:account:…
    private const int ArnRegion = 3, ArnAccount = 4;

    /// <summary>Each is named in the permissions boundary, of which IAM takes 6144 characters.</summary>
    private const int MaxRestoreSources = 2;

    private const string BucketName = @"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]\z";
    private const string KeyArn = @"^arn:aws[a-z-]*:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+\z";
    private const string PolicyArn = @"^arn:aws[a-z-]*:iam::([0-9]{12}|aws):policy/[A-Za-z0-9_+=,.@/-]{1,512}\z";
    private const string TopicArn = @"^arn:aws[a-z-]*:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]+\z";
    private const string AwsId = @"([0-9a-f]{8}|[0-9a-f]{17})\z";
    private const string GitHubName = @"^[A-Za-z0-9._/-]{1,255}\z";

    private const string Principal = @"^arn:aws:iam::[0-9]{12}:(root|(user|role)/[A-Za-z0-9_+=,.@/-]{1,512})\z";
    private static readonly IPNetwork[] Private =
        [IPNetwork.Parse("10.0.0.0/8"), IPNetwork.Parse("172.16.0.0/12"), IPNetwork.Parse("192.168.0.0/16")];

    // AWS refuses such a group, load balancer or bucket when it is made, in the middle of an apply.
    private static readonly string[] KeptByAws = ["sg-", "internal-", "sthree-", "amzn-s3-demo-"];

    public static IEnumerable<ConfigProblem> Validate(InfraConfig config) =>
        Texts(config).Concat(Numbers(config)).Concat(Instances(config)).Concat(Addresses(config))
            .Where(rule => !rule.Holds).Select(rule => new ConfigProblem(rule.Key, rule.Value, $"expected {rule.Right}"))
            .Concat(NodeGroupRules.Problems(config));

    /// <returns>What to write instead; null when Elasticsearch can run on the type.</returns>
    public static string? WhyNoNodeType(string type) => InstanceTypes.Find(type) switch
    {
        null => InstanceTypes.Instead(type),
        { MemoryMiB: < MinMemoryMiB } shape => $"a type with at least {MinMemoryMiB} MiB of memory (it has {shape.MemoryMiB}): "
            + "half is Elasticsearch's heap, the rest its file cache, e.g. t3.medium",
        _ => null,
    };

    private static IEnumerable<(bool Holds, string Key, string Value, string Right)> Texts(InfraConfig config)
    {
        var (name, region, key, topic, boundary) =
            (config.ClusterName, config.Region, config.KmsKey, config.AlarmTopicArn, config.PermissionsBoundary);
        yield return (Is(name, @"^(?=.{2,24}\z)[a-z][a-z0-9]*(-[a-z0-9]+)*\z"), "clusterName", name,
            "2 to 24 lower-case letters, digits and single hyphens, beginning with a letter, e.g. quorum-staging");
        yield return (!KeptByAws.Any(start => name.StartsWith(start, StringComparison.Ordinal)), "clusterName", name,
            $"another beginning than {string.Join(", ", KeptByAws)}: AWS keeps them, and security groups, load balancer and bucket are "
            + "named after the cluster, e.g. quorum-staging");
        yield return (Is(region, @"^[a-z]{2}(-[a-z]+)+-[1-9]\z"), "region", region, "an AWS region, e.g. eu-central-1");
        yield return (!Is(region, "^(cn|us-gov|us-iso[a-z]?|eu-iso[a-z]?)-"), "region", region,
            "a region of the partition aws, e.g. eu-central-1: "
            + "the policies' ARNs begin with arn:aws:, which IAM refuses in China, GovCloud and the isolated regions");
        yield return (Is(config.AccountId, @"^[0-9]{12}\z"), "accountId", config.AccountId,
            "the 12 digits of the AWS account to deploy into, e.g. 123456789012");
        yield return (Is(config.RepositoryName, @"^(?=.{2,256}\z)[a-z0-9]+([._-][a-z0-9]+)*(/[a-z0-9]+([._-][a-z0-9]+)*)*\z"),
            "repositoryName", config.RepositoryName, "an ECR repository name: 2 to 256 lower-case letters, digits, and . _ - between them, "
            + "parts separated by /, e.g. quorum/elasticsearch");
        yield return (!config.Kibana || config.KibanaRepositoryName.Length <= 256, "repositoryName", config.RepositoryName,
            "a shorter one: Kibana's repository has /kibana added, and ECR takes 256 characters");
        yield return (config.AmiId == "" || EcsAmi.IsId(config.AmiId), "amiId", config.AmiId,
            "an AMI id, e.g. ami-0123456789abcdef0, or nothing");
        yield return (KeptSlots.Read(config.KeptSlots) is not null, "keptSlots", "(unreadable)", "what ./build.sh ProvisionInfra writes");
        yield return Declared<AllowedValuesAttribute>(config, "natGateways", _ => "zone (one in each zone) or one");

        // Somebody may paste the certificate itself, with its key.
        var https = config.HttpsCertificate;
        yield return (https == "" || Is(https, @"^/[A-Za-z0-9_./-]{0,126}[A-Za-z0-9_.-]\z"), "httpsCertificate",
            https.Contains("-----", StringComparison.Ordinal) ? "(secret)" : https,
            $"the name of an SSM parameter of up to 128 characters, e.g. {config.ParameterPath}/https, "
            + "or /aws/reference/secretsmanager/NAME for a secret");
        yield return (!Is(https, "^/quorum/[^/]+/(keystore|logins|roll|tls|users)/"), "httpsCertificate", https,
            $"a parameter outside the pipeline's own folders, e.g. {config.ParameterPath}/https");

        // AWS would find out in the middle of an apply that a thing is elsewhere.
        yield return (key is "aws" or "own" || Is(key, KeyArn), "kmsKey", key, "aws, own, or the ARN of a key");
        yield return (!Is(key, KeyArn) || Of(key, ArnRegion) == region, "kmsKey", key, $"a key of {region}, where the volumes are");
        yield return (AreFew(config.RestoreFrom, BucketName), "restoreFrom", string.Join(',', config.RestoreFrom),
            $"names of up to {MaxRestoreSources} snapshot buckets, e.g. quorum-prod-snapshots-123456789012-eu-central-1");
        yield return (AreFew(config.RestoreKeys, KeyArn), "restoreKeys", string.Join(',', config.RestoreKeys),
            $"ARNs of up to {MaxRestoreSources} keys that encrypt the buckets of restoreFrom");
        yield return (topic == "" || Is(topic, TopicArn), "alarmTopicArn", topic, "the ARN of an SNS topic, or nothing");
        yield return (!Is(topic, TopicArn) || Of(topic, ArnRegion) == region, "alarmTopicArn", topic,
            $"a topic of {region}, where the alarms are");
        yield return (boundary is "own" or "off" || Is(boundary, PolicyArn), "permissionsBoundary", boundary,
            "own, off, or the ARN of a policy");
        yield return (!Is(boundary, PolicyArn) || Of(boundary, ArnAccount) == "aws" || Of(boundary, ArnAccount) == config.AccountId,
            "permissionsBoundary", boundary, $"a policy of the account {config.AccountId}, or one of AWS's own");

        if (config.GitHubRepository == "") yield break;
        yield return (Is(config.GitHubRepository, @"^[A-Za-z0-9-]+@[0-9]+/[A-Za-z0-9._-]+@[0-9]+\z"), "gitHubRepository",
            config.GitHubRepository, "owner@owner-id/repository@repository-id, e.g. octo-org@1234/octo-repo@5678; "
            + "gh api repos/OWNER/NAME --jq '[.owner.id,.id]' prints the ids");
        yield return (Is(config.GitHubEnvironment, GitHubName), "gitHubEnvironment", config.GitHubEnvironment,
            "the name of a GitHub environment, e.g. production");
        yield return (Is(config.GitHubBranch, GitHubName), "gitHubBranch", config.GitHubBranch, "the name of a branch, e.g. main");
    }

    private static IEnumerable<(bool Holds, string Key, string Value, string Right)> Numbers(InfraConfig config)
    {
        var (size, iops, throughput) = (config.VolumeSize, config.VolumeIops, config.VolumeThroughput);
        yield return Range("slotsPerZone");
        yield return Range("volumeSize");
        yield return Range("volumeIops");
        yield return (iops is <= MinIops or > MaxIops || iops <= (long)size * IopsPerGiB, "volumeIops", $"{iops}",
            $"at most {IopsPerGiB} for each GiB of volumeSize: {(long)size * IopsPerGiB}");
        yield return Range("volumeThroughput");
        yield return (throughput is < MinThroughput or > MaxThroughput || throughput * IopsPerThroughput <= iops, "volumeThroughput",
            $"{throughput}", $"at most a quarter of volumeIops: {iops / IopsPerThroughput}");
        if (HasMasterGroup(config)) yield return Range("masterVolumeSize");
        yield return Declared<AllowedValuesAttribute>(config, "logRetentionDays", days => $"one of {string.Join(", ", days.Values)}");
        yield return Range("snapshotVersionDays");

        (bool, string, string, string) Range(string key) =>
            Declared<RangeAttribute>(config, key, range => $"a whole number from {range.Minimum} to {range.Maximum}");
    }

    private static IEnumerable<(bool Holds, string Key, string Value, string Right)> Instances(InfraConfig config)
    {
        var (data, master) = (InstanceTypes.Find(config.InstanceType), InstanceTypes.Find(config.MasterInstanceType));
        yield return Node("instanceType", config.InstanceType);
        if (HasMasterGroup(config)) yield return Node("masterInstanceType", config.MasterInstanceType);
        if (config is { DedicatedMasters: true, NodeGroups: "" })
            yield return (data is null || master is null || data.Arm == master.Arm, "masterInstanceType", config.MasterInstanceType,
                $"a type with the processor architecture of {config.InstanceType}; only NodeGroups can mix them");
        yield return (!config.Bastion || InstanceTypes.Find(config.BastionInstanceType) is not null, "bastionInstanceType",
            config.BastionInstanceType, InstanceTypes.Instead(config.BastionInstanceType));

        static (bool, string, string, string) Node(string key, string type) =>
            WhyNoNodeType(type) is { } right ? (false, key, type, right) : (true, key, type, "");
    }

    private static bool HasMasterGroup(InfraConfig config) => config.Groups.Any(group => group.Name == NodeGroup.Master);

    private static IEnumerable<(bool Holds, string Key, string Value, string Right)> Addresses(InfraConfig config)
    {
        var letters = config.ZoneLetters;
        yield return (
            letters.Count == ZoneCount && letters.Distinct().Count() == ZoneCount && letters.All(letter => letter is [>= 'a' and <= 'z']),
            "zoneLetters", string.Join(',', letters),
            $"{ZoneCount} different letters, e.g. a,b,c: one master-eligible node in each of three zones survives the loss of one");
        yield return (
            Block(config.VpcCidr) is { PrefixLength: >= WidestVpc and <= NarrowestVpc } vpc && IsPrivate(vpc),
            "vpcCidr", config.VpcCidr,
            $"a private IPv4 block from /{WidestVpc} to /{NarrowestVpc} with no host bits set, e.g. 10.42.0.0/16");

        var (clients, principals) = (string.Join(',', config.ClientCidrs), string.Join(',', config.EndpointPrincipals));
        yield return (
            config.ClientCidrs.Distinct().Count() == config.ClientCidrs.Count
                && config.ClientCidrs.All(cidr => Block(cidr) is { } block && IsPrivate(block)),
            "clientCidrs", clients, "different private IPv4 blocks with no host bits set, e.g. 10.7.0.0/16,10.8.0.0/16; or nothing");
        yield return (config.EndpointPrincipals.All(arn => Is(arn, Principal)), "endpointPrincipals", principals,
            "ARNs of accounts, roles or users, separated by commas, e.g. arn:aws:iam::123456789012:root; or nothing");
        yield return (clients == "" || config.LoadBalancer, "clientCidrs", clients, "nothing, or with it loadBalancer=true");
        yield return (principals == "" || config.LoadBalancer, "endpointPrincipals", principals, "nothing, or with it loadBalancer=true");

        var (subnets, given) = (config.SubnetIds, string.Join(',', config.SubnetIds));
        yield return (config.VpcId == "" || Is(config.VpcId, $"^vpc-{AwsId}"), "vpcId", config.VpcId,
            "the id of a VPC, e.g. vpc-0123456789abcdef0, or nothing");
        yield return (config.VpcId != "" || subnets.Count == 0, "vpcId", config.VpcId, "the VPC of subnetIds");
        yield return (
            (config.VpcId == "" && subnets.Count == 0)
                || (subnets.Count == letters.Count && subnets.Distinct().Count() == subnets.Count
                    && subnets.All(subnet => Is(subnet, $"^subnet-{AwsId}"))),
            "subnetIds", given, "with vpcId, the id of one private subnet for each of zoneLetters, in that order, e.g. "
                + "subnet-0123456789abcdef0,subnet-…,subnet-…; else nothing");

        if (config.BastionSshCidr == "") yield break;
        var ssh = Block(config.BastionSshCidr);
        yield return (ssh is not null, "bastionSshCidr", config.BastionSshCidr,
            "an IPv4 block with no host bits set, e.g. 203.0.113.7/32, or nothing (Session Manager needs no open port)");
        yield return (ssh is not { PrefixLength: < WidestSsh }, "bastionSshCidr", config.BastionSshCidr,
            $"a block of /{WidestSsh} or smaller: SSH is never opened to the world");
        yield return (config.Bastion, "bastionSshCidr", config.BastionSshCidr, "nothing, because bastion is false");
    }

    /// <summary>An IPv4 block as it should be written; null for anything else.</summary>
    private static IPNetwork? Block(string cidr) =>
        IPNetwork.TryParse(cidr, out var block) && block.ToString() == cidr && block.BaseAddress.AddressFamily == AddressFamily.InterNetwork
            ? block
            : null;

    private static bool IsPrivate(IPNetwork block) =>
        Private.Any(all => all.Contains(block.BaseAddress) && all.PrefixLength <= block.PrefixLength);

    /// <summary>The rule that stands as an attribute on the key's property.</summary>
    private static (bool, string, string, string) Declared<T>(InfraConfig config, string name, Func<T, string> right)
        where T : ValidationAttribute
    {
        var key = InfraConfigKeys.Find(name)!;
        var rule = key.Property.GetCustomAttribute<T>()!;
        return (rule.IsValid(key.Property.GetValue(config)), name, key.Get(config), right(rule));
    }

    private static bool AreFew(IReadOnlyList<string> sources, string pattern) =>
        sources.Count <= MaxRestoreSources && sources.All(source => Is(source, pattern));

    private static bool Is(string text, string pattern) => Regex.IsMatch(text, pattern);

    private static string Of(string arn, int part) => arn.Split(':')[part];
}
