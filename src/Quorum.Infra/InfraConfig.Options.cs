using System.Collections.Immutable;
using System.ComponentModel.DataAnnotations;
using Quorum.Infra.Config;
using static Quorum.Infra.Config.InfraConfigValidator;

namespace Quorum.Infra;

// Each configuration key is declared here, with its simple validation rules. Rules that compare several keys are in the validator.
public sealed partial record InfraConfig
{
    /// <summary>The default idle timeout of an Application Load Balancer.</summary>
    internal const int AlbIdleSeconds = 60;

    [Option("the cluster's name: 2 to 24 lower-case letters, digits and single hyphens")]
    public required string ClusterName { get; init; }

    [Option("the AWS region, which must match Pulumi's setting `aws:region`; China, GovCloud and isolated regions are not supported")]
    public required string Region { get; init; }

    [Option("the 12-digit AWS account ID; Pulumi refuses to deploy to any other account")]
    public required string AccountId { get; init; }

    [Option("the letters of the three availability zones; they also appear in slot names", Example = "a,b,d")]
    public IReadOnlyList<string> ZoneLetters { get; init; } = ["a", "b", "c"];

    [Option("number of data slots in each zone, 1 to 30")]
    [Range(1, 30)]
    public int SlotsPerZone { get; init; } = 1;

    [Option("adds one slot per zone that is master-eligible and holds no data; a shorthand for a `master` group in `NodeGroups`")]
    public bool DedicatedMasters { get; init; }

    [Option("instance type of the data slots; needs at least 4 GiB of memory")]
    public string InstanceType { get; init; } = "m6i.large";

    [Option(
        "instance type of the dedicated masters; needs the same processor architecture as the data slots",
        Example = "m6i.xlarge",
        RequiresKey = "dedicatedMasters")]
    public string MasterInstanceType { get; init; } = "m6i.large";

    [Option(
        "[instance types to try in order](../runbooks/zone-lost.md) when a zone has no capacity for a slot's usual type",
        Example = "m6a.large,m5.large",
        OmitIfDefault = true)]
    internal IReadOnlyList<string> FallbackInstanceTypes { get; init; } = [];

    [Option("size of each gp3 data volume in GiB, 10 to 65536")]
    [Range(MinVolumeGiB, MaxVolumeGiB)]
    public int VolumeSize { get; init; } = 100;

    [Option("IOPS of each volume, [limited by the volume's size](../guides/node-groups.md#keys)")]
    [Range(MinIops, MaxIops)]
    public int VolumeIops { get; init; } = 3000;

    [Option("throughput of each volume in MiB/s, limited by the volume's IOPS")]
    [Range(MinThroughput, MaxThroughput)]
    public int VolumeThroughput { get; init; } = 125;

    [Option("size of a dedicated master's volume in GiB", RequiresKey = "dedicatedMasters")]
    [Range(MinVolumeGiB, MaxVolumeGiB)]
    public int MasterVolumeSize { get; init; } = 20;

    [Option(
        "the slots' AMI; defaults to [the AMI in `infra/ami.lock.json`](../getting-started/getting-to-aws.md#amis) if one is pinned, "
            + "otherwise to the AMI that AWS recommends for ECS. "
            + "Tag your own AMI with `quorum:cluster` = the cluster's name, so that GitHub's deploy role can launch it",
        Example = "ami-0123456789abcdef0")]
    [Matches(EcsAmi.IdPattern, "an AMI id, e.g. ami-0123456789abcdef0, or nothing")]
    public string AmiId { get; init; } = "";

    [Option("[groups of slots](../guides/node-groups.md) as JSON; a value that a group omits defaults to the cluster-wide setting")]
    public string NodeGroups { get; init; } = "";

    [Option(
        "set only by Quorum; lists the slots that are being removed, and the volumes of removed slots that are not deleted yet",
        IsSetByPipeline = true)]
    public string KeptSlots { get; init; } = "";

    [Option(
        "internal, do not set. Pulumi normally ignores changes to the hosted zone's VPC and the bastion's AMI; "
            + "Quorum lists either resource here when such a change must be applied",
        Example = "dns-zone",
        IsSetByPipeline = true,
        OmitIfDefault = true)]
    internal IReadOnlyList<string> Moving { get; init; } = [];

    [Option("private CIDR block of the VPC, /16 to /20")]
    public string VpcCidr { get; init; } = "10.42.0.0/16";

    [Option(
        "`zone` creates a NAT gateway in each zone; `one` creates a single shared gateway. "
            + "If the shared gateway's zone fails, no slot can reach the image registry through NAT")]
    [AllowedValues("zone", "one")]
    public string NatGateways { get; init; } = "zone";

    [Option("ID of an existing VPC, to use [your own network](infrastructure.md#your-own-network)")]
    [Matches($"^vpc-{AwsIdPattern}", "the id of a VPC, e.g. vpc-0123456789abcdef0, or nothing")]
    public string VpcId { get; init; } = "";

    [Option("IDs of your VPC's private subnets, in the order of `zoneLetters`", RequiresKey = "vpcId")]
    public IReadOnlyList<string> SubnetIds { get; init; } = [];

    [Option("creates VPC interface endpoints, so that slots [need no NAT](infrastructure.md#your-own-network) for most AWS services")]
    public bool InterfaceEndpoints { get; init; }

    [Option("enables CloudWatch Container Insights")]
    public bool ContainerInsights { get; init; } = true;

    [Option(
        "creates an internal Network Load Balancer that forwards TCP port 9200 to [the slots that serve "
            + "clients](../guides/node-groups.md#the-load-balancer)")]
    public bool LoadBalancer { get; init; } = true;

    [Option(
        "private CIDR blocks of [clients in other VPCs](infrastructure.md#clients-in-other-vpcs) that may connect to the load balancer",
        Example = "10.7.0.0/16",
        RequiresKey = "loadBalancer")]
    public IReadOnlyList<string> ClientCidrs { get; init; } = [];

    [Option(
        "ARNs of the accounts, roles or users that may connect through PrivateLink",
        Example = "arn:aws:iam::222222222222:root",
        RequiresKey = "loadBalancer",
        SeparatorPattern = @"\+(?=arn:)")]
    [Matches(PrincipalPattern, "ARNs of accounts, roles or users, e.g. arn:aws:iam::123456789012:root; or nothing")]
    public IReadOnlyList<string> EndpointPrincipals { get; init; } = [];

    [Option("creates the bastion, through which you and the pipeline reach the cluster")]
    public bool Bastion { get; init; } = true;

    [Option("the bastion's instance type; a change applies when the instance is next replaced", Example = "t3.small")]
    public string BastionInstanceType { get; init; } = "t3.micro";

    [Option(
        "the bastion's AMI; defaults to the slots' AMI. If the bastion has a different processor architecture, "
            + "it uses [the ECS-optimised AMI](../getting-started/getting-to-aws.md#amis) for that architecture",
        Example = "ami-0123456789abcdef1")]
    [Matches(EcsAmi.IdPattern, "an AMI id, e.g. ami-0123456789abcdef0, or nothing")]
    public string BastionAmiId { get; init; } = "";

    [Option("a CIDR block (/8 to /32) that may reach the bastion's private address by SSH", Example = "203.0.113.7/32")]
    public string BastionSshCidr { get; init; } = "";

    [Option(
        "`IPv4:port` of a remote cluster to [reindex from](../guides/from-opensearch.md); "
        + "allows outbound connections from the nodes to that address",
        Example = "10.7.0.15:9200",
        OmitIfDefault = true)]
    public string ReindexFrom { get; init; } = "";

    [Option("days to keep logs; must be a retention period that CloudWatch Logs supports")]
    [AllowedValues(
        1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653)]
    public int LogRetentionDays { get; init; } = 30;

    [Option("the encryption key: `aws` for AWS-managed keys, `own` to have Quorum create a key, or the ARN of your key")]
    [Matches(
        $@"^own\z|{KeyArnPattern}",
        "\"aws\" (AWS-managed keys), \"own\" (Quorum creates a key), or the ARN of a KMS key, not an alias")]
    public string KmsKey { get; init; } = "aws";

    [Option("the SSM parameter with [your own certificate for port 9200](../guides/https-certificate.md)")]
    public string HttpsCertificate { get; init; } = "";

    [Option(
        "the roles that `elasticsearch.yml` may give to [requests without a login](../guides/image.md#requests-without-a-login)",
        Example = "viewer",
        OmitIfDefault = true)]
    internal IReadOnlyList<string> AnonymousRoles { get; init; } = [];

    [Option(
        "the IAM permissions boundary: `own` (Quorum creates boundaries for the cluster's roles, but not for GitHub's roles), "
            + "`off` (none), or the ARN of your policy, which applies to every role")]
    [Matches($@"^off\z|{PolicyArnPattern}", "\"own\" (Quorum creates the boundary), \"off\" (no boundary), or the ARN of an IAM policy")]
    public string PermissionsBoundary { get; init; } = "own";

    [Option("IAM path of every role, policy and instance profile", Example = "/teams/search/", OmitIfDefault = true)]
    [Matches(
        @"^(?!.{65})(?!/aws-(service-role|reserved)/)/([A-Za-z0-9_+=,.@-]+/)+\z",
        "a path of up to 64 characters that begins and ends with /, and is not reserved by AWS, e.g. /teams/search/")]
    public string IamPath { get; init; } = "/";

    [Option(
        "[tags for every resource that Quorum creates](../tasks/tags.md)",
        Example = """{"Cost Center":"4711","Owner":"team=search"}""",
        IsJson = true,
        OmitIfDefault = true)]
    public IReadOnlyDictionary<string, string> Tags { get; init; } = ImmutableDictionary<string, string>.Empty;

    [Option(
        "keys of [tags added outside Quorum](../getting-started/company-account.md#what-others-add), which Quorum ignores; "
        + "a final `*` matches any suffix",
        Example = """["Patch Group","backup:*"]""",
        IsJson = true,
        OmitIfDefault = true)]
    [Matches(@"(?s)^.{1,128}\z", "each entry to be a tag key that is not empty and has at most 128 characters")]
    internal IReadOnlyList<string> IgnoreTags { get; init; } = [];

    [Option(
        "bash commands to run on [each new instance](../getting-started/company-account.md#your-own-ami)",
        Example = """["systemctl enable --now company-agent"]""",
        IsJson = true,
        OmitIfDefault = true)]
    internal IReadOnlyList<string> BootCommands { get; init; } = [];

    [Option(
        "time between [snapshots](../snapshots.md): `nightly`, or an interval from `15m` to `12h`",
        Example = "30m",
        OmitIfDefault = true)]
    [Matches(SnapshotSchedule.IntervalPattern, SnapshotSchedule.IntervalsHint)]
    public string SnapshotInterval { get; init; } = SnapshotSchedule.Nightly;

    [Option("days to keep snapshots", OmitIfDefault = true)]
    [Range(2, 3650)]
    public int SnapshotDays { get; init; } = 14;

    [Option(
        "`BUCKET@REGION` of [a second snapshot repository](../guides/backups.md)",
        Example = "acme-backups@eu-west-3",
        OmitIfDefault = true)]
    [Matches(Config.BackupBucket.Pattern, "a bucket's name and its region, e.g. acme-backups@eu-west-3")]
    public string BackupBucket { get; init; } = "";

    [Option(
        "ARN of the KMS key that encrypts the backup bucket",
        Example = "arn:aws:kms:eu-west-3:222222222222:key/backups",
        RequiresKey = "backupBucket",
        OmitIfDefault = true)]
    [Matches(KeyArnPattern, "the ARN of a key, not of an alias")]
    public string BackupKey { get; init; } = "";

    [Option(
        "time between snapshots to the backup bucket; they are taken separately, not copied from the primary repository",
        Example = "6h", RequiresKey = "backupBucket", OmitIfDefault = true)]
    [Matches(SnapshotSchedule.IntervalPattern, SnapshotSchedule.IntervalsHint)]
    public string BackupInterval { get; init; } = "30m";

    [Option("days to keep snapshots in the backup bucket", RequiresKey = "backupBucket", OmitIfDefault = true)]
    [Range(2, 3650)]
    public int BackupDays { get; init; } = 30;

    [Option("days that S3 keeps overwritten or deleted snapshot files")]
    [Range(1, 3650)]
    public int SnapshotVersionDays { get; init; } = 30;

    [Option("sets the snapshot bucket's public access block; if `false`, the block stays as it is", OmitIfDefault = true)]
    internal bool ManagePublicAccessBlock { get; init; } = true;

    [Option(
        "up to two S3 buckets or folders (`my-backups/prod`), in any region, from which the nodes may read snapshots for a "
            + "[restore](../guides/restore.md) or a [migration](../guides/move-in.md)",
        Example = "my-backups/prod")]
    public IReadOnlyList<string> RestoreFrom { get; init; } = [];

    [Option(
        "ARNs of the KMS keys that encrypt the `restoreFrom` buckets",
        Example = "arn:aws:kms:eu-central-1:123456789012:key/backups",
        RequiresKey = "restoreFrom")]
    public IReadOnlyList<string> RestoreKeys { get; init; } = [];

    [Option("ARN of your own SNS topic for alarm notifications", Example = "arn:aws:sns:eu-central-1:123456789012:pager")]
    [Matches(TopicArnPattern, "the ARN of an SNS topic, or nothing")]
    public string AlarmTopicArn { get; init; } = "";

    [Option(
        "email addresses that [receive the alarms](../alarms.md)",
        Example = "ops@example.org",
        SeparatorPattern = @"(?<=@[^,+]*)\+",
        OmitIfDefault = true)]
    [Matches(EmailPattern, "an email address, e.g. ops@example.org")]
    public IReadOnlyList<string> AlarmEmails { get; init; } = [];

    [Option("the image's ECR repository")]
    public string RepositoryName { get; init; } = "quorum/elasticsearch";

    [Option("creates the resources that [Kibana](../guides/kibana.md) needs", OmitIfDefault = true)]
    public bool Kibana { get; init; }

    [Option(
        "set only by Quorum, if the parameter files set `ClusterAccess` to `direct`; opens Kibana's port 5601 to `clients`",
        RequiresKey = "kibana",
        IsSetByPipeline = true,
        OmitIfDefault = true)]
    internal bool KibanaForClients { get; init; }

    [Option(
        "memory of [Kibana's task](../tasks/slow-dashboards.md) in GiB, 2 to 16",
        Example = "4",
        RequiresKey = "kibana",
        OmitIfDefault = true)]
    [Range(KibanaSize.MinGiB, KibanaSize.MaxGiB)]
    internal int KibanaMemory { get; init; } = KibanaSize.MinGiB;

    [Option(
        "host name in [Kibana's address](../tasks/kibana-address.md)",
        Example = "kibana.example.com",
        RequiresKey = "kibana",
        OmitIfDefault = true)]
    [Matches(HostNamePattern, "a host name in lower case, without https:// or a path, e.g. kibana.example.com")]
    internal string KibanaHost { get; init; } = "";

    [Option(
        "ARN of the ACM certificate for `kibanaHost`; setting it gives Kibana a load balancer",
        Example = "arn:aws:acm:eu-central-1:123456789012:certificate/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f",
        RequiresKey = "kibanaHost",
        OmitIfDefault = true)]
    internal string KibanaCertificate { get; init; } = "";

    [Option(
        "private CIDR blocks that may reach Kibana's load balancer",
        Example = "10.8.0.0/16",
        RequiresKey = "kibanaCertificate",
        OmitIfDefault = true)]
    internal IReadOnlyList<string> KibanaCidrs { get; init; } = [];

    [Option(
        "idle timeout of Kibana's load balancer in seconds, 60 to 300",
        Example = "300",
        RequiresKey = "kibanaCertificate",
        OmitIfDefault = true)]
    [Range(AlbIdleSeconds, 300)]
    internal int KibanaTimeout { get; init; } = AlbIdleSeconds;

    [Option(
        "ARN of your own target group to register Kibana with",
        Example = "arn:aws:elasticloadbalancing:eu-central-1:123456789012:targetgroup/tools/0123456789abcdef",
        RequiresKey = "kibana",
        OmitIfDefault = true)]
    internal string KibanaTargetGroup { get; init; } = "";

    [Option(
        "the GitHub repository that may deploy, as `owner@owner-id/repository@repository-id` "
            + "([how to find the ids](../getting-started/company-account.md#without-bootstrap)); if empty, GitHub gets no access",
        Example = "octo-org@1234/search@9012")]
    public string GitHubRepository { get; init; } = "";

    [Option("the GitHub environment whose workflows may assume the deploy role", Example = "live")]
    public string GitHubEnvironment { get; init; } = "production";

    [Option("the only branch whose workflows may assume the deploy role", Example = "trunk")]
    public string GitHubBranch
    {
        get;
        init => field = value.StartsWith(BranchRefPrefix, StringComparison.Ordinal) ? value[BranchRefPrefix.Length..] : value;
    } = "main";

    [Option("lets pull requests run Plan with a read-only IAM role; meant for staging, as unreviewed code can then read its settings")]
    public bool GitHubPlans { get; init; }

    [Option("creates GitHub's OIDC provider; set to `false` if the account already has it")]
    public bool CreateGitHubProvider { get; init; } = true;

    [Option(
        "[where Pulumi keeps its state](../getting-started/company-account.md#without-bootstrap); "
        + "defaults to the backend chosen by `pulumi login`. "
            + "If you specify an S3 bucket, the IAM roles for GitHub Actions get access to this cluster's state there",
        Example = "s3://state/search")]
    public string StateBackend { get; init; } = "";

    [Option(
        "the KMS key that encrypts secrets in Pulumi's state, as a URL such as `awskms://alias/state`. "
            + "The IAM roles for GitHub Actions get access to this key. If empty, a state in S3 needs a passphrase",
        Example = "awskms://alias/state")]
    public string SecretsProvider { get; init; } = "";
}
