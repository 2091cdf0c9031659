using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations;
using Quorum.Infra.Config;
using static Quorum.Infra.Config.InfraConfigValidator;

namespace Quorum.Infra;

// Each key is one declaration here. Only a rule that compares several keys stands in the validator.
public sealed partial record InfraConfig
{
    /// <summary>An Application Load Balancer's own default.</summary>
    internal const int AlbIdleSeconds = 60;

    [Option("2 to 24 lower-case letters, digits and single hyphens")]
    public required string ClusterName { get; init; }

    [Option("the same as `aws:region`; not China, GovCloud or an isolated one")]
    public required string Region { get; init; }

    [Option("12 digits; the provider works in no other account")]
    public required string AccountId { get; init; }

    [Option("three zones, which name the slots", Example = "a,b,d")]
    public IReadOnlyList<string> ZoneLetters { get; init; } = ["a", "b", "c"];

    [Option("slots with data in each zone, 1 to 30")]
    [Range(1, 30)]
    public int SlotsPerZone { get; init; } = 1;

    [Option("one more slot per zone, master-eligible and without data")]
    public bool DedicatedMasters { get; init; }

    [Option("of the data slots; at least 4 GiB of memory")]
    public string InstanceType { get; init; } = "m6i.large";

    [Option(
        "of the dedicated masters; same processor architecture",
        Example = "m6i.xlarge",
        Needs = "dedicatedMasters")]
    public string MasterInstanceType { get; init; } = "m6i.large";

    [Option("[types to try in turn](runbooks/zone-lost.md) when a zone has no capacity", Example = "m6a.large,m5.large", Quiet = true)]
    internal IReadOnlyList<string> FallbackInstanceTypes { get; init; } = [];

    [Option("GiB of each data volume (gp3), 10 to 65536")]
    [Range(MinVolume, MaxVolume)]
    public int VolumeSize { get; init; } = 100;

    [Option("of each volume, [as far as its size allows](node-groups.md#keys)")]
    [Range(MinIops, MaxIops)]
    public int VolumeIops { get; init; } = 3000;

    [Option("the same in MiB/s")]
    [Range(MinThroughput, MaxThroughput)]
    public int VolumeThroughput { get; init; } = 125;

    [Option("GiB of a dedicated master's volume", Needs = "dedicatedMasters")]
    [Range(MinVolume, MaxVolume)]
    public int MasterVolumeSize { get; init; } = 20;

    [Option(
        "empty: [the pinned or recommended AMI](getting-to-aws.md#8-amis). The deploy role starts your own only "
            + "with the cluster's tag `quorum:cluster`",
        Example = "ami-0123456789abcdef0")]
    [Matches(EcsAmi.IdPattern, "an AMI id, e.g. ami-0123456789abcdef0, or nothing")]
    public string AmiId { get; init; } = "";

    [Option("[groups of slots](node-groups.md) in JSON; the keys above are their defaults")]
    public string NodeGroups { get; init; } = "";

    [Option("written by the pipeline: leaving slots and kept volumes", ByPipeline = true)]
    public string KeptSlots { get; init; } = "";

    [Option("likewise: resources that must take a new VPC or processor", Example = "dns-zone", ByPipeline = true, Quiet = true)]
    internal IReadOnlyList<string> Moving { get; init; } = [];

    [Option("private block of the VPC, /16 to /20")]
    public string VpcCidr { get; init; } = "10.42.0.0/16";

    [Option("`zone`: one in each zone; `one`: a single one, whose zone's loss cuts all slots off the registry")]
    [AllowedValues("zone", "one")]
    public string NatGateways { get; init; } = "zone";

    [Option("[your own network](infrastructure.md#your-own-network)")]
    [Matches($"^vpc-{AwsId}", "the id of a VPC, e.g. vpc-0123456789abcdef0, or nothing")]
    public string VpcId { get; init; } = "";

    [Option("its private subnets, in the order of `zoneLetters`", Needs = "vpcId")]
    public IReadOnlyList<string> SubnetIds { get; init; } = [];

    [Option("so that slots [need no NAT](infrastructure.md#your-own-network) for most services")]
    public bool InterfaceEndpoints { get; init; }

    [Option("CloudWatch Container Insights")]
    public bool ContainerInsights { get; init; } = true;

    [Option(
        "internal network load balancer, TCP 9200 passed through to [the slots that serve "
            + "clients](node-groups.md#the-load-balancer)")]
    public bool LoadBalancer { get; init; } = true;

    [Option(
        "private blocks of [clients in other VPCs](infrastructure.md#clients-in-other-vpcs)",
        Example = "10.7.0.0/16",
        Needs = "loadBalancer")]
    public IReadOnlyList<string> ClientCidrs { get; init; } = [];

    [Option(
        "ARNs of accounts, roles or users for PrivateLink",
        Example = "arn:aws:iam::222222222222:root",
        Needs = "loadBalancer",
        SeparatingPlus = @"\+(?=arn:)")]
    [Matches(Principal, "ARNs of accounts, roles or users, e.g. arn:aws:iam::123456789012:root; or nothing")]
    public IReadOnlyList<string> EndpointPrincipals { get; init; } = [];

    [Option("the bastion")]
    public bool Bastion { get; init; } = true;

    [Option("its type, from its next instance on", Example = "t3.small")]
    public string BastionInstanceType { get; init; } = "t3.micro";

    [Option(
        "empty: [the pinned AMI](getting-to-aws.md#8-amis), or the slots' if it fits",
        Example = "ami-0123456789abcdef1")]
    [Matches(EcsAmi.IdPattern, "an AMI id, e.g. ami-0123456789abcdef0, or nothing")]
    public string BastionAmiId { get; init; } = "";

    [Option("a block, at most /8, that may reach it by SSH", Example = "203.0.113.7/32")]
    public string BastionSshCidr { get; init; } = "";

    [Option(
        "one `IPv4:port` that the slots may reach, to [reindex from it](from-opensearch.md)",
        Example = "10.7.0.15:9200",
        Quiet = true)]
    public string ReindexFrom { get; init; } = "";

    [Option("a period that CloudWatch Logs knows")]
    [AllowedValues(
        1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653)]
    public int LogRetentionDays { get; init; } = 30;

    [Option("`aws`: managed by AWS; `own`: made by this stack; or a key's ARN")]
    [Matches($@"^own\z|{KeyArn}", "aws, own, or the ARN of a key")]
    public string KmsKey { get; init; } = "aws";

    [Option("the SSM parameter with [your own certificate for port 9200](https-certificate.md)")]
    public string HttpsCertificate { get; init; } = "";

    [Option("`own`: the union of the nodes' roles' rights; `off`; or a policy's ARN, for every role")]
    [Matches($@"^off\z|{PolicyArn}", "own, off, or the ARN of a policy")]
    public string PermissionsBoundary { get; init; } = "own";

    [Option("of every role, policy and instance profile", Example = "/teams/search/", Quiet = true)]
    [Matches(
        @"^(?!.{65})(?!/aws-(service-role|reserved)/)/([A-Za-z0-9_+=,.@-]+/)+\z",
        "a path of up to 64 characters that begins and ends with /, and is not AWS's own, e.g. /teams/search/")]
    public string IamPath { get; init; } = "/";

    [Option(
        "[on all that Quorum makes](tasks/tags.md)",
        Example = """{"Cost Center":"4711","Owner":"team=search"}""",
        IsJson = true,
        Quiet = true)]
    public IReadOnlyDictionary<string, string> Tags { get; init; } = ImmutableDictionary<string, string>.Empty;

    [Option(
        "keys of [others' tags](company-account.md#what-others-add); a final `*` makes a prefix",
        Example = """["Patch Group","backup:*"]""",
        IsJson = true,
        Quiet = true)]
    [Matches(@"(?s)^.{1,128}\z", "a tag's key of 1 to 128 characters")]
    internal IReadOnlyList<string> IgnoreTags { get; init; } = [];

    [Option(
        "lines of bash for [each new instance](company-account.md#your-own-ami)",
        Example = """["systemctl enable --now company-agent"]""",
        IsJson = true,
        Quiet = true)]
    internal IReadOnlyList<string> BootCommands { get; init; } = [];

    [Option("time between [snapshots](snapshots.md), from `15m` to `12h`", Example = "30m", Quiet = true)]
    [Matches(SnapshotSchedule.IntervalForm, SnapshotSchedule.Intervals)]
    public string SnapshotInterval { get; init; } = SnapshotSchedule.Nightly;

    [Option("how long snapshots are kept", Quiet = true)]
    [Range(2, 3650)]
    public int SnapshotDays { get; init; } = 14;

    [Option("bucket and region of [a second repository](backups.md)", Example = "acme-backups@eu-west-3", Quiet = true)]
    [Matches(Config.BackupBucket.Form, "a bucket's name and its region, e.g. acme-backups@eu-west-3")]
    public string BackupBucket { get; init; } = "";

    [Option(
        "ARN of the KMS key that encrypts that bucket",
        Example = "arn:aws:kms:eu-west-3:222222222222:key/backups",
        Needs = "backupBucket",
        Quiet = true)]
    [Matches(KeyArn, "the ARN of a key, not of an alias")]
    public string BackupKey { get; init; } = "";

    [Option("time between snapshots in that bucket", Example = "6h", Needs = "backupBucket", Quiet = true)]
    [Matches(SnapshotSchedule.IntervalForm, SnapshotSchedule.Intervals)]
    public string BackupInterval { get; init; } = "30m";

    [Option("how long they are kept there", Needs = "backupBucket", Quiet = true)]
    [Range(2, 3650)]
    public int BackupDays { get; init; } = 30;

    [Option("how long superseded snapshot files stay")]
    [Range(1, 3650)]
    public int SnapshotVersionDays { get; init; } = 30;

    [Option(
        "up to two buckets or folders (`my-backups/prod`), in any region, that the nodes may read to "
            + "[restore](restore.md) or [move in](move-in.md)",
        Example = "my-backups/prod")]
    public IReadOnlyList<string> RestoreFrom { get; init; } = [];

    [Option(
        "ARNs of the KMS keys that encrypt those buckets",
        Example = "arn:aws:kms:eu-central-1:123456789012:key/backups",
        Needs = "restoreFrom")]
    public IReadOnlyList<string> RestoreKeys { get; init; } = [];

    [Option("an SNS topic of yours that alarms notify", Example = "arn:aws:sns:eu-central-1:123456789012:pager")]
    [Matches(TopicArn, "the ARN of an SNS topic, or nothing")]
    public string AlarmTopicArn { get; init; } = "";

    [Option(
        "addresses that [get the alarms](alarms.md)",
        Example = "ops@example.org",
        SeparatingPlus = @"(?<=@[^,+]*)\+",
        Quiet = true)]
    [Matches(MailAddress, "a mail address, e.g. ops@example.org")]
    public IReadOnlyList<string> AlarmEmails { get; init; } = [];

    [Option("the image's ECR repository")]
    public string RepositoryName { get; init; } = "quorum/elasticsearch";

    [Option("what [Kibana](kibana.md) needs", Quiet = true)]
    public bool Kibana { get; init; }

    [Option("GiB of [Kibana's task](tasks/slow-dashboards.md), 2 to 16", Example = "4", Needs = "kibana", Quiet = true)]
    [Range(KibanaSize.LeastGiB, KibanaSize.MostGiB)]
    internal int KibanaMemory { get; init; } = KibanaSize.LeastGiB;

    [Option("the name in [Kibana's address](tasks/kibana-address.md)", Example = "kibana.example.com", Needs = "kibana", Quiet = true)]
    [Matches(HostName, "a host name in lower case, without https:// or a path, e.g. kibana.example.com")]
    internal string KibanaHost { get; init; } = "";

    [Option(
        "its certificate in ACM; gives Kibana a load balancer",
        Example = "arn:aws:acm:eu-central-1:123456789012:certificate/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f",
        Needs = "kibanaHost",
        Quiet = true)]
    internal string KibanaCertificate { get; init; } = "";

    [Option("private blocks that may reach that balancer", Example = "10.8.0.0/16", Needs = "kibanaCertificate", Quiet = true)]
    internal IReadOnlyList<string> KibanaCidrs { get; init; } = [];

    [Option("seconds that this balancer waits for an answer, 60 to 300", Example = "300", Needs = "kibanaCertificate", Quiet = true)]
    [Range(AlbIdleSeconds, 300)]
    internal int KibanaTimeout { get; init; } = AlbIdleSeconds;

    [Option(
        "a target group of yours that Kibana joins",
        Example = "arn:aws:elasticloadbalancing:eu-central-1:123456789012:targetgroup/tools/0123456789abcdef",
        Needs = "kibana",
        Quiet = true)]
    internal string KibanaTargetGroup { get; init; } = "";

    [Option(
        "`owner@owner-id/repository@repository-id`; empty: no trust in GitHub",
        Example = "octo-org@1234/search@9012")]
    public string GitHubRepository { get; init; } = "";

    [Option("environment whose workflow may take the deploy role", Example = "live")]
    public string GitHubEnvironment { get; init; } = "production";

    [Option("branch whose workflow may take the nightly role", Example = "trunk")]
    public string GitHubBranch { get; init; } = "main";

    [Option("pull requests may take the nightly role too; for staging")]
    public bool GitHubPlans { get; init; }

    [Option("`false` when the account already has GitHub's OIDC provider")]
    public bool CreateGitHubProvider { get; init; } = true;

    [Option(
        "[where Pulumi keeps its state](getting-to-aws.md#4-the-profile); the workflows' roles may use this "
            + "stack's part. Empty: as `pulumi login` chose",
        Example = "s3://state/search")]
    public string StateBackend { get; init; } = "";

    [Option(
        "what encrypts the state's secrets; the workflows' roles may use the key. Empty: Pulumi's default",
        Example = "awskms://alias/state")]
    public string SecretsProvider { get; init; } = "";
}
