using System.ComponentModel.DataAnnotations;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Quorum.Infra.Config;

/// <summary>Finds every problem of a configuration before anything is planned.</summary>
internal static partial class InfraConfigValidator
{
    internal const int ZoneCount = 3, MinMemoryMiB = 4096, MinVolume = 10, MaxVolume = 65_536;
    internal const int MinIops = 3000, MaxIops = 80_000, IopsPerGiB = 500;
    internal const int MinThroughput = 125, MaxThroughput = 2000, IopsPerThroughput = 4;
    private const int WidestVpc = 16, NarrowestVpc = 20, WidestSsh = 8;

    // These are positions in an ARN, which has the form arn:aws:service:region:account:…
    private const int ArnRegion = 3, ArnAccount = 4;

    /// <summary>
    /// Limits the number and length of the bucket paths in the restoreFrom option. Each path is written into the permissions boundary,
    /// which IAM limits to 6144 characters.
    /// </summary>
    private const int MaxRestoreSources = 2, MaxSourceBesideBackup = 128;

    private const string BucketOrFolder = @"^(?!.{256})[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_.=-]+)*/?\z";
    internal const string KeyArn = @"^arn:aws[a-z-]*:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+\z";
    internal const string PolicyArn = @"^arn:aws[a-z-]*:iam::([0-9]{12}|aws):policy/[A-Za-z0-9_+=,.@/-]{1,512}\z";
    internal const string TopicArn = @"^arn:aws[a-z-]*:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]+\z";
    internal const string AwsId = @"([0-9a-f]{8}|[0-9a-f]{17})\z";
    private const string GitHubName = @"^[A-Za-z0-9._/-]{1,255}\z";

    internal const string Principal = @"^arn:aws:iam::[0-9]{12}:(root|(user|role)/[A-Za-z0-9_+=,.@/-]{1,512})\z";
    internal const string MailAddress = @"^(?=.{1,254}\z)[A-Za-z0-9._%+'-]+@([A-Za-z0-9-]+\.)+[A-Za-z0-9-]{2,}\z";
    private const string EcrName = @"^(?=.{2,256}\z)[a-z0-9]+([._-][a-z0-9]+)*(/[a-z0-9]+([._-][a-z0-9]+)*)*\z";

    private static readonly IPNetwork[] Private =
        [IPNetwork.Parse("10.0.0.0/8"), IPNetwork.Parse("172.16.0.0/12"), IPNetwork.Parse("192.168.0.0/16")];

    // Name prefixes that AWS reserves for security groups, load balancers or buckets. AWS would reject them only midway through a
    // deployment.
    private static readonly string[] ReservedByAws = ["sg-", "internal-", "sthree-", "amzn-s3-demo-"];

    private static readonly Func<InfraConfig, IEnumerable<Rule>>[] RulesInOrder =
    [
        ClusterName,
        RegionAndAccount,
        RepositoryName,
        Declared,
        Slots,
        HttpsCertificate,
        KmsKey,
        RestoreSources,
        Backup,
        AlarmTopic,
        AlarmEmails,
        PermissionsBoundary,
        GitHub,
        Sizes,
        Instances,
        ZonesAndAddresses,
        Clients,
        KibanaAddress,
        ExistingVpc,
        BastionSsh,
        ReindexSource,
    ];

    public static IEnumerable<ConfigProblem> Validate(InfraConfig config) => RulesInOrder
        .SelectMany(rules => rules(config))
        .Where(rule => !rule.Holds)
        .Select(rule => new ConfigProblem(rule.Key, rule.Value, $"expected {rule.Right}"))
        .Concat(TagRules.Problems(config))
        .Concat(BootScript.Problems(config))
        .Concat(NodeGroupRules.Problems(config));

    /// <returns>Null if Elasticsearch can run on the instance type. Otherwise, advice on which type to use instead.</returns>
    public static string? WhyNoNodeType(string type) => InstanceTypes.Find(type) switch
    {
        null => InstanceTypes.Instead(type),
        { MemoryMiB: < MinMemoryMiB } shape =>
            $"a type with at least {MinMemoryMiB} MiB of memory, e.g. t3.medium (this type has {shape.MemoryMiB} MiB): "
            + "Elasticsearch needs half for its heap and the rest for the file cache",
        _ => null,
    };

    private static IEnumerable<Rule> ClusterName(InfraConfig config)
    {
        var name = config.ClusterName;
        yield return new(
            Is(name, @"^(?=.{2,24}\z)[a-z][a-z0-9]*(-[a-z0-9]+)*\z"),
            "clusterName", name,
            "2 to 24 lower-case letters, digits and single hyphens, beginning with a letter, e.g. quorum-staging");
        yield return new(
            !ReservedByAws.Any(start => name.StartsWith(start, StringComparison.Ordinal)),
            "clusterName", name,
            $"a name without a prefix that AWS reserves ({string.Join(", ", ReservedByAws)}), "
                + "because the security groups, load balancer and bucket are named after the cluster");
    }

    private static IEnumerable<Rule> RegionAndAccount(InfraConfig config)
    {
        yield return new(
            Is(config.Region, @"^[a-z]{2}(-[a-z]+)+-[1-9]\z"),
            "region", config.Region,
            "an AWS region, e.g. eu-central-1");
        yield return new(
            !Is(config.Region, "^(cn|us-gov|us-iso[a-z]?|eu-iso[a-z]?)-"),
            "region", config.Region,
            "a region in the standard aws partition, e.g. eu-central-1: "
                + "Quorum's policies use ARNs that begin with arn:aws:, which IAM refuses in China, GovCloud "
                + "and the isolated regions");
        yield return new(
            Is(config.AccountId, @"^[0-9]{12}\z"),
            "accountId", config.AccountId,
            "the 12 digits of the AWS account to deploy into, e.g. 123456789012");
    }

    private static IEnumerable<Rule> RepositoryName(InfraConfig config)
    {
        yield return new(
            Is(config.RepositoryName, EcrName),
            "repositoryName", config.RepositoryName,
            "an ECR repository name of 2 to 256 characters, e.g. quorum/elasticsearch; "
                + "use lower-case letters and digits, with single dots, underscores, hyphens or slashes as separators");
        yield return new(
            !config.Kibana || config.KibanaRepositoryName.Length <= 256,
            "repositoryName", config.RepositoryName,
            "a shorter name: Quorum appends /kibana for Kibana's repository, and ECR allows at most 256 characters");
    }

    private static IEnumerable<Rule> Slots(InfraConfig config)
    {
        yield return new(
            KeptSlots.Read(config.KeptSlots) is not null,
            "keptSlots", "(unreadable)",
            "the JSON that Quorum generates for this internal key of the Pulumi stack's configuration. "
                + "To overwrite the damaged value, run ./build.sh ProvisionInfra");
    }

    private static IEnumerable<Rule> HttpsCertificate(InfraConfig config)
    {
        var https = config.HttpsCertificate;

        // Hide a PEM value, because a user may paste the certificate and its private key by mistake.
        var shown = https.Contains("-----", StringComparison.Ordinal) ? "(secret)" : https;
        yield return new(
            https == "" || Is(https, @"^/[A-Za-z0-9_./-]{0,126}[A-Za-z0-9_.-]\z"),
            "httpsCertificate", shown,
            $"the name of an SSM parameter of up to 128 characters, e.g. {config.ParameterPath}/https, "
                + "or /aws/reference/secretsmanager/NAME for a secret");
        yield return new(
            !Is(https, "^/quorum/[^/]+/(keystore|logins|roll|tls|users)/"),
            "httpsCertificate", https,
            $"a different SSM path, e.g. {config.ParameterPath}/https, "
                + "because Quorum manages the subfolders keystore, logins, roll, tls and users");
    }

    private static IEnumerable<Rule> KmsKey(InfraConfig config)
    {
        var key = config.KmsKey;
        var isArn = Is(key, KeyArn);

        // Check early. AWS would reject a key, topic or policy from another region or account only midway through a deployment.
        yield return new(
            !isArn || PartOf(key, ArnRegion) == config.Region,
            "kmsKey", key,
            $"a key in {config.Region}, because the KMS key must be in the same region as the cluster's volumes");
    }

    private static IEnumerable<Rule> RestoreSources(InfraConfig config)
    {
        yield return new(
            AreFew(config.RestoreFrom, BucketOrFolder),
            "restoreFrom", string.Join(',', config.RestoreFrom),
            $"up to {MaxRestoreSources} snapshot buckets, each written as BUCKET or BUCKET/FOLDER without s3://, "
                + "e.g. my-backups/prod or quorum-prod-snapshots-123456789012-eu-central-1");
        yield return new(
            AreFew(config.RestoreKeys, KeyArn),
            "restoreKeys", string.Join(',', config.RestoreKeys),
            $"up to {MaxRestoreSources} KMS key ARNs of the form arn:aws:kms:REGION:ACCOUNT:key/ID; an alias is not accepted");
    }

    private static IEnumerable<Rule> Backup(InfraConfig config)
    {
        if (config.Snapshots.Bucket is not { } bucket) yield break;

        yield return new(
            bucket.Name != config.SnapshotBucket,
            "backupBucket", config.BackupBucket,
            "a bucket in another region or account, not the cluster's own snapshot bucket");
        yield return new(
            !Is(config.BackupKey, KeyArn) || PartOf(config.BackupKey, ArnRegion) == bucket.Region,
            "backupKey", config.BackupKey,
            $"a key in {bucket.Region}, because the KMS key must be in the same region as the backup bucket");
        yield return new(
            config.RestoreFrom is [] or [{ Length: <= MaxSourceBesideBackup }] && config.RestoreKeys.Count <= 1,
            "restoreFrom", string.Join(',', config.RestoreFrom),
            $"at most one bucket (up to {MaxSourceBesideBackup} characters) while backupBucket is set, "
                + "because more would exceed IAM's policy size limit. Restore from one bucket at a time. "
                + "If you list KMS keys in restoreKeys, keep only that bucket's key");
    }

    private static IEnumerable<Rule> AlarmTopic(InfraConfig config)
    {
        var topic = config.AlarmTopicArn;
        var isArn = Is(topic, TopicArn);
        yield return new(
            !isArn || PartOf(topic, ArnRegion) == config.Region,
            "alarmTopicArn", topic,
            $"a topic in {config.Region}, because the SNS topic must be in the same region as the cluster's alarms");
    }

    private static IEnumerable<Rule> AlarmEmails(InfraConfig config)
    {
        foreach (var (address, count) in config.AlarmEmails.CountBy(each => each, StringComparer.OrdinalIgnoreCase))
            yield return new(count == 1, "alarmEmails", address, "each address only once, but your list repeats this address");
    }

    private static IEnumerable<Rule> PermissionsBoundary(InfraConfig config)
    {
        var boundary = config.PermissionsBoundary;
        var isArn = Is(boundary, PolicyArn);
        yield return new(
            !isArn || PartOf(boundary, ArnAccount) == "aws" || PartOf(boundary, ArnAccount) == config.AccountId,
            "permissionsBoundary", boundary,
            $"a policy in account {config.AccountId}, or an AWS-managed policy");
    }

    private static IEnumerable<Rule> GitHub(InfraConfig config)
    {
        if (config.GitHubRepository == "") yield break;

        yield return new(
            Is(config.GitHubRepository, @"^[A-Za-z0-9-]+@[0-9]+/[A-Za-z0-9._-]+@[0-9]+\z"),
            "gitHubRepository", config.GitHubRepository,
            "owner@owner-id/repository@repository-id, e.g. octo-org@1234/octo-repo@5678; "
                + "to find the two IDs, run gh api repos/OWNER/NAME --jq '[.owner.id,.id]'");
        yield return new(
            Is(config.GitHubEnvironment, GitHubName),
            "gitHubEnvironment", config.GitHubEnvironment,
            "the name of a GitHub environment, e.g. production");
        yield return new(
            Is(config.GitHubBranch, GitHubName),
            "gitHubBranch", config.GitHubBranch,
            "the name of a branch, e.g. main");
    }

    private static IEnumerable<Rule> Sizes(InfraConfig config)
    {
        var iops = config.VolumeIops;
        var mostIops = (long)config.VolumeSize * IopsPerGiB;
        yield return new(
            iops is <= MinIops or > MaxIops || iops <= mostIops,
            "volumeIops", $"{iops}",
            $"at most {mostIops}, which is {IopsPerGiB} for each GiB of volumeSize");

        var throughput = config.VolumeThroughput;
        yield return new(
            throughput is < MinThroughput or > MaxThroughput || throughput * IopsPerThroughput <= iops,
            "volumeThroughput", $"{throughput}",
            $"at most {iops / IopsPerThroughput}, which is a quarter of volumeIops");
    }

    private static IEnumerable<Rule> Instances(InfraConfig config)
    {
        yield return RunsElasticsearch("instanceType", config.InstanceType);
        if (HasMasterGroup(config)) yield return RunsElasticsearch("masterInstanceType", config.MasterInstanceType);

        if (config is { DedicatedMasters: true, NodeGroups: "" })
        {
            var data = InstanceTypes.Find(config.InstanceType);
            var master = InstanceTypes.Find(config.MasterInstanceType);
            yield return new(
                data is null || master is null || data.Arm == master.Arm,
                "masterInstanceType", config.MasterInstanceType,
                $"a type with the same processor architecture as the data nodes' type, {config.InstanceType}; "
                    + "to mix architectures, use NodeGroups");
        }

        foreach (var type in config.FallbackInstanceTypes)
        {
            yield return new(
                config.Slots.Any(slot => slot.InstanceType == type || InstanceTypes.CanReplace(type, slot.InstanceType)),
                "fallbackInstanceTypes", type,
                WhyNoNodeType(type) ?? "a type with the same processor architecture and at least as much memory as the instance type "
                    + "that it would replace; a burstable type (t family) can replace only another burstable type");
        }

        yield return new(
            !config.Bastion || InstanceTypes.Find(config.BastionInstanceType) is not null,
            "bastionInstanceType", config.BastionInstanceType,
            InstanceTypes.Instead(config.BastionInstanceType));
    }

    private static IEnumerable<Rule> ZonesAndAddresses(InfraConfig config)
    {
        var letters = config.ZoneLetters;
        yield return new(
            letters.Count == ZoneCount && AreDistinct(letters) && letters.All(letter => letter is [>= 'a' and <= 'z']),
            "zoneLetters", string.Join(',', letters),
            $"{ZoneCount} different letters, e.g. [\"a\", \"b\", \"c\"]: "
                + "the cluster needs a master-eligible node in each of three zones to survive the loss of a zone");
        yield return new(
            Block(config.VpcCidr) is { PrefixLength: >= WidestVpc and <= NarrowestVpc } vpc && IsPrivate(vpc),
            "vpcCidr", config.VpcCidr,
            $"a private IPv4 block from /{WidestVpc} to /{NarrowestVpc} with no host bits set, e.g. 10.42.0.0/16");
    }

    private static IEnumerable<Rule> Clients(InfraConfig config)
    {
        var clients = string.Join(',', config.ClientCidrs);
        var arePrivate = config.ClientCidrs.All(cidr => Block(cidr) is { } block && IsPrivate(block));
        yield return new(
            AreDistinct(config.ClientCidrs) && arePrivate,
            "clientCidrs", clients,
            "private IPv4 blocks with no host bits set and no duplicates, e.g. [\"10.7.0.0/16\", \"10.8.0.0/16\"]; or nothing");

        var principals = string.Join(',', config.EndpointPrincipals);
        const string needsBalancer = "this option only on a cluster with a load balancer; set \"loadBalancer\": true in InfraOptions";
        yield return new(clients == "" || config.LoadBalancer, "clientCidrs", clients, needsBalancer);
        yield return new(principals == "" || config.LoadBalancer, "endpointPrincipals", principals, needsBalancer);
    }

    private static IEnumerable<Rule> ExistingVpc(InfraConfig config)
    {
        var subnets = config.SubnetIds;
        yield return new(config.VpcId != "" || subnets.Count == 0, "vpcId", config.VpcId, "the id of the VPC that contains subnetIds");

        var makesOwnVpc = config.VpcId == "" && subnets.Count == 0;
        var hasSubnetPerZone = subnets.Count == config.ZoneLetters.Count
            && AreDistinct(subnets)
            && subnets.All(subnet => Is(subnet, $"^subnet-{AwsId}"));
        yield return new(
            makesOwnVpc || hasSubnetPerZone,
            "subnetIds", string.Join(',', subnets),
            "one private subnet ID for each availability zone, in the order of zoneLetters, e.g. "
                + "[\"subnet-0123456789abcdef0\", \"subnet-…\", \"subnet-…\"]; vpcId must also be set");
    }

    private static IEnumerable<Rule> BastionSsh(InfraConfig config)
    {
        if (config.BastionSshCidr == "") yield break;

        var ssh = Block(config.BastionSshCidr);
        yield return new(
            ssh is not null,
            "bastionSshCidr", config.BastionSshCidr,
            "an IPv4 block with no host bits set, e.g. 203.0.113.7/32, "
                + "or nothing (Session Manager needs no open port)");
        yield return new(
            ssh is not { PrefixLength: < WidestSsh },
            "bastionSshCidr", config.BastionSshCidr,
            $"a block with a prefix from /{WidestSsh} to /32: SSH is never opened to the world");
        yield return new(config.Bastion, "bastionSshCidr", config.BastionSshCidr, "this option to be unset, because bastion is false");
    }

    private static IEnumerable<Rule> ReindexSource(InfraConfig config)
    {
        var source = config.ReindexFrom;
        if (source == "") yield break;

        var isOneHost = IPEndPoint.TryParse(source, out var host)
            && host is { AddressFamily: AddressFamily.InterNetwork, Port: > 0 }
            && !host.Address.Equals(IPAddress.Any)
            && host.ToString() == source;

        // Hide the value if a user has pasted a URL that contains credentials.
        var shown = source.Contains('@') ? "(secret)" : source;
        yield return new(
            isOneHost,
            "reindexFrom", shown,
            "one IPv4 address and its port, e.g. 10.7.0.15:9200, because security group rules cannot use host names. "
                + "This option only allows outbound traffic to the remote cluster. Omit it for port 443, which is always open");
    }

    private static Rule RunsElasticsearch(string key, string type)
    {
        var right = WhyNoNodeType(type);
        return new(right is null, key, type, right ?? "");
    }

    /// <summary>Returns the validation rules that are declared by attributes on the configuration keys.</summary>
    private static IEnumerable<Rule> Declared(InfraConfig config) => InfraConfigKeys.All
        .Where(key => key.IsSetIn(config))
        // masterVolumeSize is not validated if the cluster has no dedicated masters.
        .Where(key => key.Property.Name != nameof(config.MasterVolumeSize) || HasMasterGroup(config))
        .SelectMany(key => Declared(config, key));

    private static IEnumerable<Rule> Declared(InfraConfig config, InfraConfigKey key)
    {
        var value = key.Property.GetValue(config);
        var text = key.Get(config);
        if (key.Property.GetCustomAttribute<RangeAttribute>() is { } range)
            yield return new(range.IsValid(value), key.Name, text, $"a whole number from {range.Minimum} to {range.Maximum}");

        if (key.Property.GetCustomAttribute<AllowedValuesAttribute>() is { } allowed)
        {
            var choices = value is string
                ? string.Join(" or ", allowed.Values.Select(choice => $"\"{choice}\""))
                : $"one of {string.Join(", ", allowed.Values)}";
            yield return new(allowed.IsValid(value), key.Name, text, choices);
        }

        if (key.Property.GetCustomAttribute<MatchesAttribute>() is not { } form) yield break;

        foreach (var item in value as IReadOnlyList<string> ?? [text])
            yield return new(Is(item, form.Pattern), key.Name, item, form.Right);
    }

    private static bool HasMasterGroup(InfraConfig config) =>
        config.Groups.Any(group => group.Name == NodeGroup.Master);

    /// <summary>Parses an IPv4 block in its canonical form, and returns null for anything else.</summary>
    private static IPNetwork? Block(string cidr)
    {
        if (!IPNetwork.TryParse(cidr, out var block)) return null;

        var isCanonical = block.ToString() == cidr;
        return isCanonical && block.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? block : null;
    }

    private static bool IsPrivate(IPNetwork block) =>
        Private.Any(all => all.Contains(block.BaseAddress) && all.PrefixLength <= block.PrefixLength);

    private static bool AreDistinct(IReadOnlyList<string> values) => values.Distinct().Count() == values.Count;

    private static bool AreFew(IReadOnlyList<string> sources, string pattern) =>
        sources.Count <= MaxRestoreSources && sources.All(source => Is(source, pattern));

    private static bool Is(string text, string pattern) => Regex.IsMatch(text, pattern);

    private static string PartOf(string arn, int part) => arn.Split(':')[part];

    /// <param name="Value">The key's value, as shown in the error message.</param>
    /// <param name="Right">A description of a valid value. It follows the word "expected" in the message.</param>
    private sealed record Rule(bool Holds, string Key, string Value, string Right);
}
