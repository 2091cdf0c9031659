using Pulumi;
using Pulumi.Aws.Iam;
using Quorum.Infra.Kibana;
using Quorum.Infra.Rights;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>
/// The least-privilege IAM roles of the slots' instances, the ECS agent, Elasticsearch and the bastion.
/// </summary>
internal sealed class Access : Part
{
    public Access(
        InfraConfig config,
        Encryption encryption,
        Snapshots snapshots,
        Discovery discovery,
        Observability observability,
        Resource parent)
        : base("Access", "access", config, parent)
    {
        // The ARN is empty for AWS-managed keys, because a role needs no permissions to use them.
        var keyArn = encryption.KeyArn ?? Output.Create("");
        var instancePermissions = Output.Tuple(discovery.Zone.Arn, snapshots.Bucket.Arn, keyArn)
            .Apply(arns => InstancePermissions(arns.Item1, arns.Item2, arns.Item3));
        var executionPermissions = keyArn.Apply(key => ExecutionPermissions(observability.LogsArn, key));
        var taskPermissions = Output.Tuple(snapshots.Bucket.Arn, keyArn)
            .Apply(arns => TaskPermissions(arns.Item1, arns.Item2));
        var bastionPermissions = keyArn.Apply(BastionPermissions);
        var kibanaPermissions = keyArn.Apply(key => KibanaAgentPermissions(observability.LogsArn, key));

        // Create the permissions boundary before the roles, as a separate IAM policy. A principal can then be allowed to edit the roles'
        // policies without being allowed to widen their boundary.
        List<Output<Statement[]>> allPermissions = [instancePermissions, executionPermissions, taskPermissions];
        if (config.Bastion) allPermissions.Add(bastionPermissions);

        // IAM's size limit leaves room for only one S3 write statement in the permissions boundary. That statement therefore covers both
        // the snapshot bucket and the backup bucket.
        if (config.BackupBucket != "")
            allPermissions.Add(snapshots.Bucket.Arn.Apply(arn => new[] { BackupPermissions.AllowWrites($"{arn}/*") }));
        var boundary = BoundaryArn("boundary", "At most what the cluster's roles do together", allPermissions);

        var instanceRole = AddRole("instance", "ec2", "Instances of the slots", instancePermissions, boundary);
        InstanceProfile = AddProfile("instance", instanceRole);
        ExecutionRole = AddRole(
            "execution", "ecs-tasks", "ECS agent: pulls the image, writes the log, reads the secrets",
            executionPermissions, boundary, TrustForVerify);
        TaskRole = AddRole("task", "ecs-tasks", "Elasticsearch: its snapshot repository", taskPermissions, boundary);

        if (config.Bastion)
        {
            const string description = "Bastion: Session Manager, and the parameters that curl needs";
            var bastionRole = AddRole("bastion", "ec2", description, bastionPermissions, boundary);
            BastionProfile = AddProfile("bastion", bastionRole);
        }

        if (config.Kibana) KibanaRole = AddKibanaRole(kibanaPermissions);

        RegisterOutputs();
    }

    public InstanceProfile InstanceProfile { get; }

    public InstanceProfile? BastionProfile { get; }

    public Role ExecutionRole { get; }

    public Role TaskRole { get; }

    internal Role? KibanaRole { get; }

    /// <summary>
    /// Lets <c>./build.sh Verify</c> assume the role to test the role's permissions. Trusting the account's root principal grants nothing
    /// by itself: a caller also needs sts:AssumeRole on the role.
    /// </summary>
    private Statement TrustForVerify
    {
        get
        {
            var assume = Allow("VerifyUsesTheRolesOwnRights", "sts:AssumeRole", [],
                ("StringEquals", "sts:RoleSessionName", ["quorum-verify"]));
            return assume with { Principal = ("AWS", $"arn:aws:iam::{Config.AccountId}:root") };
        }
    }

    /// <summary>Adds Kibana's task execution role. Kibana calls no AWS service, so it has no task role.</summary>
    private Role AddKibanaRole(Output<Statement[]> permissions)
    {
        // This role has its own permissions boundary, because the other roles' boundary policy is at IAM's size limit.
        var boundary = BoundaryArn(KibanaPermissions.BoundaryName, "At most what Kibana's role does", [permissions]);
        return AddRole(KibanaComponent.Name, "ecs-tasks", "ECS agent of Kibana's task", permissions, boundary);
    }

    /// <summary>
    /// Returns the ARN of the IAM permissions boundary, as set by the permissionsBoundary option. For "own", creates the boundary policy
    /// first. For "off", returns null.
    /// </summary>
    private Output<string>? BoundaryArn(string name, string description, IEnumerable<Output<Statement[]>> permissions)
    {
        if (Config.PermissionsBoundary == "off") return null;
        if (Config.PermissionsBoundary != "own") return Output.Create(Config.PermissionsBoundary);

        var document = Output.All(permissions).Apply(roles => BoundaryPolicy.Of(roles.SelectMany(role => role)));
        return AddManagedPolicy(name, description, document).Arn;
    }

    private Role AddRole(
        string name,
        string service,
        string description,
        Output<Statement[]> permissions,
        Output<string>? boundary,
        params Statement[] alsoTrusted)
    {
        var trust = Allow(null, "sts:AssumeRole", []) with { Principal = ("Service", $"{service}.amazonaws.com") };
        var args = RoleArgsOf(name, description, Output.Create(Document([trust, .. alsoTrusted])));
        if (boundary is not null) args.PermissionsBoundary = boundary;

        var role = new Role($"role-{name}", args, Child);
        AddPolicy(name, role, permissions.Apply(statements => Document(statements)));
        return role;
    }

    private InstanceProfile AddProfile(string name, Role role) => new($"profile-{name}", new()
    {
        Name = Config.RoleName(name),
        Path = IamPath,
        Role = role.Name,
        Tags = Tags($"profile-{name}"),
    }, Child);

    private Statement[] InstancePermissions(string zoneArn, string bucketArn, string keyArn) =>
    [
        Allow("AgentLooksUpItsEndpointBeforeItKnowsACluster", "ecs:DiscoverPollEndpoint", ["*"]),
        Allow("TheInstanceJoinsItsCluster", "ecs:RegisterContainerInstance DeregisterContainerInstance",
            [EcsArn("cluster")]),
        Allow("ContainerInstancesAreNamedByEcs",
            """
            ecs:Poll StartTelemetrySession SubmitAttachmentStateChanges SubmitContainerStateChange SubmitTaskStateChange
            UpdateContainerInstancesState PutSystemLogEvents
            """,
            [$"{EcsArn("container-instance")}/*", EcsArn("cluster")]),
        Allow("DescribeHasNoResourceLevel", "ec2:DescribeVolumes", ["*"]),
        Allow("VolumesAndInstancesOfThisClusterByTag", "ec2:AttachVolume",
            [Config.Arn("ec2", "volume/*"), Config.Arn("ec2", "instance/*")],
            ("StringEquals", "aws:ResourceTag/quorum:cluster", [Config.ClusterName])),
        Allow("TheSlotsPrivateName", "route53:ChangeResourceRecordSets", [zoneArn]),
        Allow("AgeOfTheLastSnapshotForItsAlarm", "s3:GetObject", [$"{bucketArn}/{Snapshots.LatestKey}"]),
        Allow("TheSlotAsksItsNodeForItsMetrics", "ssm:GetParameter",
            ParameterArns("ca-certificate", "users/metrics", "users/quorum-metrics-?")),
        .. When(Config.Bastion, Allow("ASlotStandsInForALostBastion", "ssm:GetParameters",
            ParameterArns("ca-certificate", "users/quorum-deploy-?", "users/quorum-smoke-?"))),
        Allow("MetricsHaveNoResourceLevel", "cloudwatch:PutMetricData", ["*"],
            ("StringEquals", "cloudwatch:namespace", [Observability.MetricNamespace])),
        SessionManager,
        .. When(keyArn.Length > 0,
            Allow("TheDataVolumeIsEncrypted", "kms:DescribeKey Decrypt GenerateDataKeyWithoutPlaintext", [keyArn]),
            Allow("EbsUsesTheKeyForTheAttachedVolume", "kms:CreateGrant", [keyArn],
                ("Bool", "kms:GrantIsForAWSResource", ["true"]))),
    ];

    private Statement[] ExecutionPermissions(string logsArn, string keyArn) => AgentPermissions(
        Config.Arn("ecr", $"repository/{Config.RepositoryName}"), logsArn, keyArn,
        "bootstrapped", "ca-certificate", "elastic-password", "keystore/*", "tls/*",
        Discovery.InitialMasters, Discovery.SeedHosts);

    private Statement[] KibanaAgentPermissions(string logsArn, string keyArn) =>
        AgentPermissions(
            KibanaComponent.RepositoryArn(Config), logsArn, keyArn, "ca-certificate", $"{KibanaComponent.Name}/*");

    private Statement[] AgentPermissions(string repositoryArn, string logsArn, string keyArn, params string[] secrets) =>
    [
        Allow("TokenIsForTheWholeRegistry", "ecr:GetAuthorizationToken", ["*"]),
        Allow("PullsTheImage", "ecr:BatchCheckLayerAvailability BatchGetImage GetDownloadUrlForLayer", [repositoryArn]),
        Allow("StreamsAreNamedByTask", "logs:CreateLogStream PutLogEvents", [$"{logsArn}:*"]),
        Allow("SecretsOfThisClustersTasks", "ssm:GetParameters", ParameterArns(secrets)),
        .. When(keyArn.Length > 0, Allow("ParametersAndLogsAreEncrypted",
            "kms:Decrypt DescribeKey Encrypt GenerateDataKey ReEncryptFrom ReEncryptTo", [keyArn])),
    ];

    private Statement[] TaskPermissions(string bucketArn, string keyArn) =>
    [
        Allow("FindsTheSnapshotsInItsBucket",
            "s3:GetBucketLocation ListBucket ListBucketMultipartUploads ListBucketVersions", [bucketArn]),
        Allow("ObjectsOfTheSnapshotBucketOnly",
            "s3:AbortMultipartUpload DeleteObject GetObject ListMultipartUploadParts PutObject", [$"{bucketArn}/*"]),
        .. When(keyArn.Length > 0, Allow("SnapshotsAreEncrypted", "kms:Decrypt GenerateDataKey", [keyArn])),
        .. BackupPermissions.Of(Config)?.NodeStatements ?? [],
        .. When(Config.RestoreFrom.Count > 0,
            Allow("ReadsOtherClustersSnapshots", "s3:GetBucketLocation GetObject ListBucket",
                [.. Config.RestoreFrom.SelectMany(BucketAndObjects).Distinct()])),
        .. When(Config.RestoreKeys.Count > 0,
            Allow("TheirSnapshotsAreEncrypted", "kms:Decrypt", [.. Config.RestoreKeys],
                ("StringLike", "kms:ViaService", ["s3.*.amazonaws.com"]))),
    ];

    /// <param name="source">A bucket name, optionally followed by a folder.</param>
    private static string[] BucketAndObjects(string source) =>
        [$"arn:aws:s3:::{source.Split('/')[0]}", $"arn:aws:s3:::{source.TrimEnd('/')}/*"];

    private Statement[] BastionPermissions(string keyArn) =>
    [
        SessionManager,
        Allow("WhatCurlNeedsOfThisCluster", "ssm:GetParameter GetParameters",
            ParameterArns("ca-certificate", "elastic-password", "elastic-password-next", "users/*")),
        .. When(keyArn.Length > 0, Allow("ParametersAreEncrypted", "kms:Decrypt", [keyArn])),
    ];

    /// <summary>Allows the calls of the Systems Manager agent. IAM cannot limit any of them to one instance.</summary>
    private static Statement SessionManager => Allow("SessionManagerHasNoResourceLevel",
        """
        ssm:UpdateInstanceInformation ssmmessages:CreateControlChannel CreateDataChannel OpenControlChannel OpenDataChannel
        ec2messages:AcknowledgeMessage DeleteMessage FailMessage GetEndpoint GetMessages SendReply
        """,
        ["*"]);

    private string EcsArn(string kind) => Config.Arn("ecs", $"{kind}/{Config.ClusterName}");

    private string[] ParameterArns(params string[] names) =>
        [.. names.Select(name => Config.Arn("ssm", $"parameter{Config.ParameterPath}/{name}"))];
}
