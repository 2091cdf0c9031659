using Quorum.Infra.Alarms;
using Quorum.Infra.Config;
using Quorum.Infra.Kibana;
using Quorum.Infra.Sessions;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>Writes the IAM policies of the roles that GitHub's workflows assume.</summary>
internal static class DeployPolicies
{
    public const string EcrReadActions =
        """
        ecr:BatchCheckLayerAvailability DescribeImageScanFindings DescribeImages DescribeRepositories GetDownloadUrlForLayer
        BatchGetImage GetLifecyclePolicy
        """;

    public const string EcrPushActions =
        """
        ecr:BatchDeleteImage BatchGetImage CompleteLayerUpload CreateRepository InitiateLayerUpload PutImage
        PutImageScanningConfiguration PutImageTagMutability PutLifecyclePolicy StartImageScan TagResource UploadLayerPart
        """;

    private const string ExistingNetworkLookups =
        " DescribePrefixLists DescribeRouteTables DescribeSubnets DescribeVpcAttribute"
        + " DescribeVpcEndpoints DescribeVpcs";

    /// <summary>Allows the calls that the pipeline makes itself, without Pulumi.</summary>
    public static string Deploy(InfraConfig config, string executionRole, string taskRole)
    {
        var definitions = SlotSpec.AwsNamePatterns(config.ClusterName)
            .Select(family => config.Arn("ecs", $"task-definition/{family}:*"))
            .ToArray();
        var pullTaskArn = config.Arn("ecs", $"task-definition/{config.ClusterName}-{SlotSpec.ImagePull}:*");

        return Document(
        [
            .. ReadPermissions(config),
            // The nightly role, which needs no reviewer, must not read the logs: slow logs and errors quote documents.
            Allow("StreamsAreNamedByTask", "logs:FilterLogEvents GetLogEvents DescribeLogStreams",
                [config.Arn("logs", $"log-group:{config.LogGroup}:*")]),
            Allow("WritesReachThePrivateClusterByRunCommand", "ssm:SendCommand",
                [$"arn:aws:ssm:{config.Region}::document/AWS-RunShellScript"]),
            Allow("PushesChecksAndProtectsImages", EcrPushActions, [RepositoryArn(config)]),
            Allow("EnhancedScansHaveNoResourceLevel", "inspector2:ListCoverage ListFindings", ["*"]),
            Allow("ServicesAndTasksOfThisClusterOnly",
                "ecs:CreateService DeleteService PutAttributes StopTask TagResource UpdateContainerInstancesState "
                    + "UpdateService",
                [.. EcsArns(config, "container-instance", "service", "task"), .. definitions]),
            Allow("DeadInstancesLeaveTheCluster", "ecs:DeregisterContainerInstance", [ClusterArn(config)]),
            Allow("InstancesPullTheImageBeforeARoll", "ecs:StartTask", [pullTaskArn],
                ("ArnEquals", "ecs:cluster", [ClusterArn(config)])),
            // Allow only EC2 tasks, because a Fargate task could be launched in any subnet of the account.
            Allow("TasksRunOnTheClustersInstances", "ecs:RegisterTaskDefinition", [.. definitions, pullTaskArn],
                ("ForAllValues:StringEquals", "ecs:compute-compatibility", ["EC2"]),
                ("Null", "ecs:compute-compatibility", ["false"])),
            Allow("TasksRunWithTheseTwoRoles", "iam:PassRole", [executionRole, taskRole],
                ("StringEquals", "iam:PassedToService", ["ecs-tasks.amazonaws.com"])),
            // Only the deploy role can read the CA's private key, because only the pipeline issues certificates.
            Allow("TheCasKeyIsForTheDeployRoleAlone", "ssm:DeleteParameter GetParameter PutParameter",
                [config.Arn("ssm", $"parameter{config.CaPath}/*")]),
            Allow("ParametersOfThisClusterOnly", "ssm:GetParameter GetParameters GetParametersByPath",
                [config.Arn("ssm", $"parameter{config.ParameterPath}"), ParameterArn(config, "*")]),
            Allow("VerifyUsesTheRolesOwnRights", "sts:AssumeRole", [executionRole]),
            .. When(config.Tags.Count > 0, Allow("TheTeamsTags", "ecs:TagResource ssm:AddTagsToResource",
                [pullTaskArn, config.Arn("ssm", $"parameter{config.CaPath}/*")])),
            .. HttpsCertificate(config),
            .. AlarmTopic.DeployPermissions(config),
        ]);
    }

    private static IEnumerable<Statement> HttpsCertificate(InfraConfig config)
    {
        const string reference = "/aws/reference/secretsmanager/";
        var name = config.HttpsCertificate;
        if (name.Length == 0) yield break;

        // A certificate under the cluster's own SSM path needs no extra permission. The deploy role can already read that path.
        if (name.StartsWith($"{config.ParameterPath}/", StringComparison.Ordinal)) yield break;

        yield return Allow("TheTeamsCertificate", "ssm:GetParameter", [config.Arn("ssm", $"parameter{name}")]);

        // The HTTPS certificate may be stored in Secrets Manager. The wildcard ?????? matches the six random characters that AWS appends to
        // the ARN of every secret.
        if (name.StartsWith(reference, StringComparison.Ordinal))
            yield return Allow("TheSecretBehindIt", "secretsmanager:GetSecretValue",
                [config.Arn("secretsmanager", $"secret:{name[reference.Length..]}-??????")]);
    }

    // ProvisionInfra's permissions are split into three policies, because IAM allows 10240 characters for all inline policies of a role and
    // 6144 for each managed policy.

    public static string ProvisionEc2(InfraConfig config, MadeArns createdArns) =>
        Document([.. ProvisioningRights.Ec2(config, createdArns), .. ProvisioningRights.Key(config, createdArns)]);

    public static string ProvisionNamed(InfraConfig config, MadeArns createdArns)
    {
        var serviceRoles = $"arn:aws:iam::{config.AccountId}:role/aws-service-role/*";
        return Document(
        [
            .. ProvisioningRights.Named(config, createdArns),
            Allow("TheRecommendedAmi", "ssm:GetParameter", EcsAmi.ParameterArns(config.Region)),
            Allow("InstancesRunWithTheseTwoRoles", "iam:PassRole",
                [config.IamArn("role", "instance"), config.IamArn("role", "bastion")],
                ("StringEquals", "iam:PassedToService", ["ec2.amazonaws.com"])),
            Allow("FirstUseOfAServiceInAnAccount", "iam:CreateServiceLinkedRole", [serviceRoles],
                ("StringEquals", "iam:AWSServiceName",
                    ["autoscaling.amazonaws.com", "ecs.amazonaws.com", "elasticloadbalancing.amazonaws.com"])),
        ]);
    }

    public static string ProvisionState(InfraConfig config, StatePermissions state, MadeArns createdArns) =>
        Document([.. state.Read, .. state.Write, .. ProvisioningRights.Reading(config, createdArns), ReadConsoleOutput(config)]);

    public static string Nightly(InfraConfig config, StatePermissions state, MadeArns createdArns) => Document(
    [
        .. ReadPermissions(config),
        .. state.Read,
        ReadConsoleOutput(config),
        Allow("WhetherAVolumeIsImpaired", "ec2:DescribeVolumeStatus", ["*"]),
        Allow("WhetherSomebodyOpenedAPort", "ec2:DescribeSecurityGroupRules", ["*"]),
        // The nightly workflow's IAM role logs in to Elasticsearch as the smoke test's user. The role cannot read the nodes' private keys,
        // or the passwords of the superuser and the deploy user.
        Allow("WhatASmokeTestNeeds", "ssm:GetParameter GetParameters", SmokeTestParameters(config)),
        Allow("APlanLooksUpZonesAddressesAndTheGivenNetwork", PlanLookupActions(config), ["*"]),
        // Let the nightly role list Elasticsearch's keystore secrets in SSM, but not decrypt them. Plan can run with this role, and needs
        // only their version numbers. The Deny must be explicit, because SSM's AWS-managed KMS key lets every role in the account decrypt
        // through SSM.
        Allow("APlanSeesWhichSecureSettingsChanged", "ssm:GetParametersByPath", [KeystoreArn(config)]),
        DenyDecryptingSecureSettings(config),
        .. When(config.Kibana,
            Allow("APlanLooksUpKibanasImage", "ecr:DescribeImages", [KibanaComponent.RepositoryArn(config)])),
        .. AlarmTopic.NightlyPermissions(config),
        Allow("TheRecommendedAmiToPin", "ssm:GetParameter", EcsAmi.ParameterArns(config.Region)),
        .. When(createdArns.Key.Length > 0,
            Allow("ParametersAreEncrypted", "kms:Decrypt", [createdArns.Key],
                ProvisioningRights.OnlyThroughItsServices(config))),
    ]);

    private static Statement ReadConsoleOutput(InfraConfig config) => Allow(
        "WhyABootFails", "ec2:GetConsoleOutput", [config.Arn("ec2", "instance/*")],
        ("StringEquals", "aws:ResourceTag/quorum:cluster", [config.ClusterName]));

    private static string[] SmokeTestParameters(InfraConfig config)
    {
        string[] names =
            ["bootstrapped", "ca-certificate", "roll/*", "tls/state", "users/quorum-smoke-*", "users/smoke"];
        return [.. names.Select(name => ParameterArn(config, name))];
    }

    private static string PlanLookupActions(InfraConfig config)
    {
        const string baseActions = "ec2:DescribeAccountAttributes DescribeAddresses DescribeAvailabilityZones";
        return config.VpcId.Length > 0 ? baseActions + ExistingNetworkLookups : baseActions;
    }

    private static Statement DenyDecryptingSecureSettings(InfraConfig config)
    {
        var decrypt = Allow("SecureSettingsStaySecret", "kms:Decrypt", ["*"],
            ("StringLike", "kms:EncryptionContext:PARAMETER_ARN", [$"{KeystoreArn(config)}/*"]));
        return decrypt with { Effect = "Deny" };
    }

    /// <summary>
    /// Returns the permissions to describe resources and to query the private cluster. Queries use an SSM document that can log in to
    /// Elasticsearch only as the smoke test's user.
    /// </summary>
    private static Statement[] ReadPermissions(InfraConfig config) =>
    [
        Allow("DescribeHasNoResourceLevel",
            """
            autoscaling:DescribeAutoScalingGroups DescribeScalingActivities cloudwatch:DescribeAlarms GetMetricData
            ec2:DescribeInstances DescribeInstanceStatus DescribeLaunchTemplates DescribeVolumes
            ecr:GetAuthorizationToken ecs:DescribeTaskDefinition ListClusters ListTaskDefinitions elasticloadbalancing:DescribeTargetHealth
            pricing:GetProducts ssm:DescribeInstanceInformation GetCommandInvocation sts:GetCallerIdentity
            """,
            ["*"]),
        Allow("TheImageItsScanAndItsRetention", EcrReadActions, [RepositoryArn(config)]),
        Allow("PartsOfThisClusterOnly",
            """
            ecs:DescribeClusters DescribeContainerInstances DescribeServiceDeployments DescribeServices DescribeTasks ListAttributes
            ListContainerInstances ListServiceDeployments
            """,
            [
                ClusterArn(config),
                .. EcsArns(config, "container-instance", "service", "service-deployment", "task"),
            ]),
        // ListServices and ListTasks have no resource ARN when they list an entire cluster, so a condition restricts them instead.
        Allow("ListsOfThisClusterByCondition", "ecs:ListServices ListTasks", ["*"],
            ("ArnEquals", "ecs:cluster", [ClusterArn(config)])),
        Allow("AsksThePrivateClusterAsItsSmokeUser", "ssm:SendCommand", [SmokeDocument.Arn(config)]),
        Allow("TunnelsToThisClusterOnly", "ssm:StartSession", [TunnelDocument.Arn(config)]),
        Allow("TheBastionByItsTag", "ssm:SendCommand StartSession", [config.Arn("ec2", "instance/*")], NoShellCondition,
            ("StringEquals", "ssm:resourceTag/quorum:cluster", [config.ClusterName]),
            ("StringEquals", "ssm:resourceTag/quorum:role", ["bastion"])),
        Allow("ASlotStandsInForALostBastion", "ssm:SendCommand StartSession",
            [config.Arn("ec2", "instance/*")], NoShellCondition,
            ("StringEquals", "ssm:resourceTag/quorum:cluster", [config.ClusterName]),
            ("StringLike", "ssm:resourceTag/quorum:slot", ["es-*"])),
        // Let callers resume and terminate only their own SSM sessions. A session's ARN does not contain the caller's aws:userid, so the
        // condition identifies the owner by a tag on the session.
        Allow("ItsOwnSessions", "ssm:ResumeSession TerminateSession", [config.Arn("ssm", "session/*")],
            ("StringLike", "ssm:resourceTag/aws:ssmmessages:session-id", ["${aws:userid}*"])),
        Allow("AChannelNeedsItsSessionsToken", "ssmmessages:OpenDataChannel", [config.Arn("ssm", "session/*")]),
    ];

    /// <summary>
    /// An IAM condition that blocks shell sessions. Without it, a caller could get a shell by calling ssm:StartSession with no document.
    /// With it, AWS requires permission for the default shell document, which the workflows' roles do not have.
    /// </summary>
    private static (string, string, string[]) NoShellCondition => ("BoolIfExists", "ssm:SessionDocumentAccessCheck", ["true"]);

    private static string ClusterArn(InfraConfig config) => config.Arn("ecs", $"cluster/{config.ClusterName}");

    private static string RepositoryArn(InfraConfig config) => config.Arn("ecr", $"repository/{config.RepositoryName}");

    private static string ParameterArn(InfraConfig config, string name) =>
        config.Arn("ssm", $"parameter{config.ParameterPath}/{name}");

    private static string KeystoreArn(InfraConfig config) => ParameterArn(config, "keystore");

    private static IEnumerable<string> EcsArns(InfraConfig config, params string[] kinds) =>
        kinds.Select(kind => config.Arn("ecs", $"{kind}/{config.ClusterName}/*"));
}
