using Pulumi;
using Pulumi.Aws.Iam;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>
/// Roles of the slots' instances, of the ECS agent for their tasks, of Elasticsearch itself and of the bastion: what they use and no more.
/// </summary>
public sealed class Access : Part
{
    private readonly Output<string>? boundary;

    public Access(
        InfraConfig config, Encryption encryption, Snapshots snapshots, Discovery discovery, Observability observability, Resource parent)
        : base("Access", "access", config, parent)
    {
        var key = encryption.KeyArn ?? Output.Create("");
        var instance = Output.Tuple(discovery.Zone.Arn, snapshots.Bucket.Arn, key)
            .Apply(arns => InstanceRights(arns.Item1, arns.Item2, arns.Item3));
        var execution = Output.Tuple(observability.Logs.Arn, key).Apply(arns => ExecutionRights(arns.Item1, arns.Item2));
        var task = Output.Tuple(snapshots.Bucket.Arn, key).Apply(arns => TaskRights(arns.Item1, arns.Item2));
        var bastion = key.Apply(BastionRights);
        var kibana = Output.Tuple(observability.Logs.Arn, key)
            .Apply(arns => AgentRights(Kibana.RepositoryArn(config), arns.Item1, arns.Item2, "ca-certificate", $"{Kibana.Name}/*"));

        // Made before the roles and apart from them: who may give a role rights must not be who says how far they may go.
        boundary = Boundary(
            "boundary", "At most what the cluster's roles do together",
            new[] { instance, execution, task, bastion }.SkipLast(config.Bastion ? 0 : 1));
        InstanceProfile = AddProfile("instance", AddRole("instance", "ec2", "Instances of the slots", instance));
        ExecutionRole = AddRole(
            "execution", "ecs-tasks", "ECS agent: pulls the image, writes the log, reads the secrets", execution, VerifiedBy);
        TaskRole = AddRole("task", "ecs-tasks", "Elasticsearch: its snapshot repository", task);
        if (config.Bastion)
            BastionProfile = AddProfile(
                "bastion", AddRole("bastion", "ec2", "Bastion: Session Manager, and the parameters that curl needs", bastion));
        if (config.Kibana)
        {
            // The other roles' boundary has no room left. Kibana itself calls no service of AWS, so its task has no role.
            boundary = Boundary(KibanaRights.BoundaryName, "At most what Kibana's role does", [kibana]);
            KibanaRole = AddRole(Kibana.Name, "ecs-tasks", "ECS agent of Kibana's task", kibana);
        }
        RegisterOutputs();
    }

    public InstanceProfile InstanceProfile { get; }

    public InstanceProfile? BastionProfile { get; }

    public Role ExecutionRole { get; }

    public Role TaskRole { get; }

    internal Role? KibanaRole { get; }

    // ./build.sh Verify looks with this role's own rights. The root principal alone lets nobody in: a caller needs sts:AssumeRole on the
    // role besides.
    private Statement VerifiedBy =>
        Allow("VerifyUsesTheRolesOwnRights", "sts:AssumeRole", [], ("StringEquals", "sts:RoleSessionName", ["quorum-verify"])) with
        {
            Principal = ("AWS", $"arn:aws:iam::{Config.AccountId}:root"),
        };

    private Output<string>? Boundary(string name, string description, IEnumerable<Output<Statement[]>> rights) =>
        Config.PermissionsBoundary switch
        {
            "off" => null,
            "own" => new Pulumi.Aws.Iam.Policy($"policy-{name}", new()
            {
                Name = Config.RoleName(name),
                Description = description,
                Tags = Tags($"policy-{name}"),
                PolicyDocument = Output.All(rights).Apply(all => BoundaryPolicy.Of(all.SelectMany(each => each))),
            }, Child).Arn,
            var arn => Output.Create(arn),
        };

    private Role AddRole(string name, string service, string description, Output<Statement[]> rights, params Statement[] alsoTrusted)
    {
        var trust = Allow(null, "sts:AssumeRole", []) with { Principal = ("Service", $"{service}.amazonaws.com") };
        var args = new RoleArgs
        {
            Name = Config.RoleName(name),
            Description = description,
            AssumeRolePolicy = Document([trust, .. alsoTrusted]),
            Tags = Tags($"role-{name}"),
        };
        if (boundary is not null) args.PermissionsBoundary = boundary;
        var role = new Role($"role-{name}", args, Child);
        AddPolicy(name, role, rights.Apply(statements => Document(statements)));
        return role;
    }

    private InstanceProfile AddProfile(string name, Role role) => new($"profile-{name}", new()
    {
        Name = Config.RoleName(name),
        Role = role.Name,
        Tags = Tags($"profile-{name}"),
    }, Child);

    private Statement[] InstanceRights(string zoneArn, string bucketArn, string keyArn) =>
    [
        Allow("AgentLooksUpItsEndpointBeforeItKnowsACluster", "ecs:DiscoverPollEndpoint", ["*"]),
        Allow("TheInstanceJoinsItsCluster", "ecs:RegisterContainerInstance DeregisterContainerInstance", [OfCluster("cluster")]),
        Allow("ContainerInstancesAreNamedByEcs",
            """
            ecs:Poll StartTelemetrySession SubmitAttachmentStateChanges SubmitContainerStateChange SubmitTaskStateChange
            UpdateContainerInstancesState PutSystemLogEvents
            """,
            [$"{OfCluster("container-instance")}/*", OfCluster("cluster")]),
        Allow("DescribeHasNoResourceLevel", "ec2:DescribeVolumes", ["*"]),
        Allow("VolumesAndInstancesOfThisClusterByTag", "ec2:AttachVolume", [Config.Arn("ec2", "volume/*"), Config.Arn("ec2", "instance/*")],
            ("StringEquals", "aws:ResourceTag/quorum:cluster", [Config.ClusterName])),
        Allow("TheSlotsPrivateName", "route53:ChangeResourceRecordSets", [zoneArn]),
        Allow("AgeOfTheLastSnapshotForItsAlarm", "s3:GetObject", [$"{bucketArn}/{Snapshots.LatestKey}"]),
        Allow("TheSlotAsksItsNodeForItsMetrics", "ssm:GetParameter",
            Parameters("ca-certificate", "users/metrics", "users/quorum-metrics-?")),
        .. When(Config.Bastion, Allow("ASlotStandsInForALostBastion", "ssm:GetParameters",
            Parameters("ca-certificate", "users/quorum-deploy-?", "users/quorum-smoke-?"))),
        Allow("MetricsHaveNoResourceLevel", "cloudwatch:PutMetricData", ["*"],
            ("StringEquals", "cloudwatch:namespace", [Observability.MetricNamespace])),
        SessionManager,
        // There is no ARN of the keys that AWS manages, and no right on them is needed.
        .. When(keyArn.Length > 0,
            Allow("TheDataVolumeIsEncrypted", "kms:DescribeKey Decrypt GenerateDataKeyWithoutPlaintext", [keyArn]),
            Allow("EbsUsesTheKeyForTheAttachedVolume", "kms:CreateGrant", [keyArn], ("Bool", "kms:GrantIsForAWSResource", ["true"]))),
    ];

    private Statement[] ExecutionRights(string logsArn, string keyArn) => AgentRights(
        Config.Arn("ecr", $"repository/{Config.RepositoryName}"), logsArn, keyArn,
        "bootstrapped", "ca-certificate", "elastic-password", "keystore/*", "tls/*", Discovery.InitialMasters, Discovery.SeedHosts);

    private Statement[] AgentRights(string repositoryArn, string logsArn, string keyArn, params string[] secrets) =>
    [
        Allow("TokenIsForTheWholeRegistry", "ecr:GetAuthorizationToken", ["*"]),
        Allow("PullsTheImage", "ecr:BatchCheckLayerAvailability BatchGetImage GetDownloadUrlForLayer", [repositoryArn]),
        Allow("StreamsAreNamedByTask", "logs:CreateLogStream PutLogEvents", [$"{logsArn}:*"]),
        Allow("SecretsOfThisClustersTasks", "ssm:GetParameters", Parameters(secrets)),
        .. When(keyArn.Length > 0, Allow("ParametersAreEncrypted", "kms:Decrypt", [keyArn])),
    ];

    private Statement[] TaskRights(string bucketArn, string keyArn) =>
    [
        Allow("FindsTheSnapshotsInItsBucket", "s3:GetBucketLocation ListBucket ListBucketMultipartUploads ListBucketVersions", [bucketArn]),
        Allow("ObjectsOfTheSnapshotBucketOnly", "s3:AbortMultipartUpload DeleteObject GetObject ListMultipartUploadParts PutObject",
            [$"{bucketArn}/*"]),
        .. When(keyArn.Length > 0, Allow("SnapshotsAreEncrypted", "kms:Decrypt GenerateDataKey", [keyArn])),
        .. When(Config.RestoreFrom.Count > 0, Allow("ReadsOtherClustersSnapshots", "s3:GetBucketLocation GetObject ListBucket",
            [.. Config.RestoreFrom.SelectMany(bucket => new[] { $"arn:aws:s3:::{bucket}", $"arn:aws:s3:::{bucket}/*" })])),
        .. When(Config.RestoreKeys.Count > 0, Allow("TheirSnapshotsAreEncrypted", "kms:Decrypt", [.. Config.RestoreKeys],
            ("StringLike", "kms:ViaService", ["s3.*.amazonaws.com"]))),
    ];

    private Statement[] BastionRights(string keyArn) =>
    [
        SessionManager,
        Allow("WhatCurlNeedsOfThisCluster", "ssm:GetParameter GetParameters",
            Parameters("ca-certificate", "elastic-password", "elastic-password-next", "users/*")),
        .. When(keyArn.Length > 0, Allow("ParametersAreEncrypted", "kms:Decrypt", [keyArn])),
    ];

    /// <summary>What the Systems Manager agent calls; none of it can be limited to one instance.</summary>
    private static Statement SessionManager => Allow("SessionManagerHasNoResourceLevel",
        """
        ssm:UpdateInstanceInformation ssmmessages:CreateControlChannel CreateDataChannel OpenControlChannel OpenDataChannel
        ec2messages:AcknowledgeMessage DeleteMessage FailMessage GetEndpoint GetMessages SendReply
        """,
        ["*"]);

    private string OfCluster(string kind) => Config.Arn("ecs", $"{kind}/{Config.ClusterName}");

    private string[] Parameters(params string[] names) =>
        [.. names.Select(name => Config.Arn("ssm", $"parameter{Config.ParameterPath}/{name}"))];
}
