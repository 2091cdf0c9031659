using System.Text.RegularExpressions;
using Quorum.Infra.Alarms;
using Quorum.Infra.Config;
using Quorum.Infra.Rights;
using Quorum.Infra.Sessions;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>The ARNs that AWS chooses. They are known only after the resources have been created.</summary>
/// <param name="Key">The KMS key's ARN, or empty when AWS manages the keys.</param>
internal sealed record MadeArns(string Vpc, string HostedZone, string Key);

/// <summary>
/// The rights with which ProvisionInfra creates, changes and deletes the cluster's resources. A right is limited by the
/// resource's name where Quorum chooses the name, by its tag where it has one, and otherwise by its VPC. Only a person
/// may change resources that grant rights or that could destroy the snapshots: see <see cref="ByHand"/>.
/// </summary>
internal static partial class ProvisioningRights
{
    private const string ResourceTag = "aws:ResourceTag/quorum:cluster", RequestTag = "aws:RequestTag/quorum:cluster";

    /// <summary>Types of resources that the deploy role cannot make, change or delete.</summary>
    public static readonly IReadOnlyList<string> ByHand =
    [
        "aws:ec2/vpcEndpointService:VpcEndpointService",
        "aws:iam/instanceProfile:InstanceProfile",
        "aws:iam/openIdConnectProvider:OpenIdConnectProvider",
        "aws:iam/policy:Policy",
        "aws:iam/role:Role",
        "aws:iam/rolePolicy:RolePolicy",
        "aws:iam/rolePolicyAttachment:RolePolicyAttachment",
        "aws:kms/alias:Alias",
        "aws:kms/key:Key",
        "aws:route53/zone:Zone",
        "aws:s3/bucket:Bucket",
        "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration",
        "aws:s3/bucketPolicy:BucketPolicy",
        "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock",
        "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration",
        "aws:s3/bucketVersioning:BucketVersioning",
        "aws:ssm/document:Document",
    ];

    internal const string ChangesBalancers =
        """
        elasticloadbalancing:AddTags CreateListener CreateLoadBalancer CreateTargetGroup DeleteListener DeleteLoadBalancer
        DeleteTargetGroup ModifyListener ModifyListenerAttributes ModifyLoadBalancerAttributes ModifyTargetGroup
        ModifyTargetGroupAttributes RemoveTags SetSecurityGroups SetSubnets
        """;

    // These actions use an existing resource. Some also create one: a new subnet, for example, names its VPC.
    private const string UseWhatIsThere =
        """
        ec2:AssociateRouteTable AttachInternetGateway AuthorizeSecurityGroupEgress AuthorizeSecurityGroupIngress CreateLaunchTemplateVersion
        CreateNatGateway CreateRoute CreateRouteTable CreateSecurityGroup CreateSubnet CreateTags CreateVpcEndpoint DeleteInternetGateway
        DeleteLaunchTemplate DeleteLaunchTemplateVersions DeleteNatGateway DeleteRoute DeleteRouteTable DeleteSecurityGroup DeleteSubnet
        DeleteTags DeleteVolume DeleteVpc DeleteVpcEndpoints DetachInternetGateway DisassociateAddress DisassociateRouteTable
        ModifyInstanceAttribute ModifyLaunchTemplate ModifySecurityGroupRules ModifySubnetAttribute ModifyVolume ModifyVpcAttribute
        ModifyVpcEndpoint ReleaseAddress ReplaceRoute ReplaceRouteTableAssociation RevokeSecurityGroupEgress RevokeSecurityGroupIngress
        RunInstances StartInstances StopInstances TerminateInstances
        """;

    // Each entry pairs actions with the kinds of resources that they create. An action must not be paired with a kind
    // that it only uses: the tag of a new gateway would then let the role put it into anybody's subnet.
    private static readonly (string Actions, string[] Kinds)[] Make =
    [
        ("ec2:AllocateAddress CreateInternetGateway CreateLaunchTemplate CreateVolume CreateVpc",
            ["elastic-ip", "internet-gateway", "launch-template", "volume", "vpc"]),
        ("ec2:CreateRouteTable CreateSecurityGroup CreateSubnet", ["route-table", "security-group", "subnet"]),
        ("ec2:CreateNatGateway CreateVpcEndpoint", ["natgateway", "vpc-endpoint"]),
    ];

    /// <summary>Returns the rights on the network, the machines and the volumes.</summary>
    internal static IEnumerable<Statement> Ec2(InfraConfig config, MadeArns made)
    {
        string Arn(string rest) => config.Arn("ec2", rest);
        var images = $"arn:aws:ec2:{config.Region}::image/*";
        string[] cluster = [config.ClusterName];
        var actionsInAGivenNetwork = "ec2:CreateSecurityGroup RunInstances";
        if (config.InterfaceEndpoints) actionsInAGivenNetwork += " CreateVpcEndpoint ModifyVpcEndpoint";

        Statement[] all =
        [
            // The role must not set another cluster's tag, or that cluster's pipeline would take the resource over.
            Allow("ThingsOfThisClusterByTag", UseWhatIsThere, [Arn("*"), images],
                ("StringEquals", ResourceTag, cluster), ("StringEqualsIfExists", RequestTag, cluster)),
            .. Make.Select(make => Allow("NewThingsGetTheTagOfThisCluster", make.Actions,
                [.. make.Kinds.Select(kind => Arn($"{kind}/*"))], ("StringEquals", RequestTag, cluster))),
            Allow("TagsOfWhatIsBeingMade", "ec2:CreateTags", [Arn("*")],
                ("StringEquals", RequestTag, cluster), ("Null", "ec2:CreateAction", ["false"])),
            // The provider tags a rule only after it has made it.
            Allow("NewRulesHaveNoTagYet", "ec2:CreateTags", [Arn("security-group-rule/*")],
                ("StringEquals", RequestTag, cluster), ("Null", ResourceTag, ["true"])),

            // The given VPC and subnets do not have this cluster's tag.
            .. When(config.VpcId.Length > 0, Allow("TheGivenNetwork", actionsInAGivenNetwork,
                [Arn($"vpc/{config.VpcId}"), .. config.SubnetIds.Select(subnet => Arn($"subnet/{subnet}"))])),

            // These calls also need a subnet, security groups and a launch template. The first statement limits those
            // to this cluster's.
            Allow("MadeInsideOfThingsOfThisCluster",
                "ec2:AuthorizeSecurityGroupEgress AuthorizeSecurityGroupIngress RunInstances",
                [Arn("instance/*"), Arn("security-group-rule/*"), Arn("volume/*")]),
            Allow("ImagesOfAmazon", "ec2:RunInstances", [images], ("StringEquals", "ec2:Owner", ["amazon"])),
            Allow("InterfacesHaveNoTagButAVpc", "ec2:DisassociateAddress RunInstances", [Arn("network-interface/*")],
                ("ArnEquals", "ec2:Vpc", [made.Vpc])),
        ];

        // The role must not create or change any part of a given network.
        var networkIsGiven = config.VpcId.Length > 0;
        return networkIsGiven ? all.Select(WithoutNetworkActions) : all;
    }

    private static Statement WithoutNetworkActions(Statement statement)
    {
        var otherActions = statement.Actions.Where(action => !NetworkAction.IsMatch(action));
        return statement with { Actions = [.. otherActions] };
    }

    [GeneratedRegex("Address|Gateway|Route|Subnet|Vpc(?!Endpoint)")]
    private static partial Regex NetworkAction { get; }

    /// <summary>Returns the rights on the resources whose names contain the cluster's name.</summary>
    internal static IEnumerable<Statement> Named(InfraConfig config, MadeArns made)
    {
        var groupArns = SlotSpec.AwsNamePatterns(config.ClusterName)
            .Append(Bastion.GroupName(config))
            .Select(group => config.Arn("autoscaling", $"autoScalingGroup:*:autoScalingGroupName/{group}"));
        string[] balancerKinds = ["loadbalancer/net", "listener/net", "targetgroup"];
        var balancerArns = balancerKinds
            .Select(kind => config.Arn("elasticloadbalancing", $"{kind}/{config.ClusterName}-es/*"));
        var alarmTopics = AlarmTopic.NotifiedTopics(config).DefaultIfEmpty("none");
        var vpcId = made.Vpc.Split('/')[^1];

        return
        [
            Allow("GroupsOfSlotsAndBastion",
                """
                autoscaling:AttachLoadBalancerTargetGroups CreateAutoScalingGroup CreateOrUpdateTags DeleteAutoScalingGroup DeleteTags
                DetachLoadBalancerTargetGroups DisableMetricsCollection EnableMetricsCollection UpdateAutoScalingGroup
                """,
                [.. groupArns]),
            Allow("BalancerOfThisCluster", ChangesBalancers, [.. balancerArns]),
            Allow("TheClusterItself",
                "ecs:CreateCluster DeleteCluster ListTagsForResource TagResource UntagResource UpdateCluster UpdateClusterSettings",
                [config.Arn("ecs", $"cluster/{config.ClusterName}")]),
            Allow("LogGroupsOfThisCluster",
                """
                logs:AssociateKmsKey CreateLogGroup DeleteLogGroup DeleteRetentionPolicy DisassociateKmsKey ListTagsForResource
                PutRetentionPolicy TagResource UntagResource
                """,
                [config.Arn("logs", $"log-group:/quorum/{config.ClusterName}/*")]),
            // Without the condition, an alarm's action could stop or terminate any instance in the account.
            Allow("AlarmsOnlyNotifyTheirTopic",
                "cloudwatch:DeleteAlarms ListTagsForResource PutMetricAlarm TagResource UntagResource",
                [config.Arn("cloudwatch", $"alarm:{Observability.AlarmNames(config)}")],
                ("ForAllValues:StringEquals", "cloudwatch:AlarmActions", [.. alarmTopics])),
            Allow("DashboardOfThisCluster", "cloudwatch:DeleteDashboards PutDashboard", [Dashboard(config)]),
            Allow("ParametersOfThisCluster",
                "ssm:AddTagsToResource DeleteParameter ListTagsForResource PutParameter RemoveTagsFromResource",
                [config.Arn("ssm", $"parameter{config.ParameterPath}/*")]),
            Allow("NamesOfThisCluster", "route53:ChangeResourceRecordSets", [made.HostedZone]),
            // AWS owns the hosted zone that holds an interface endpoint's private names.
            Allow("EndpointsHavePrivateNames", "route53:AssociateVPCWithHostedZone", ["*"],
                ("ForAllValues:StringEquals", "route53:VPCs", [$"VPCId={vpcId},VPCRegion={config.Region}"])),
        ];
    }

    /// <summary>
    /// Returns the rights to read. On every run the provider compares all resources with the program, including those
    /// that a person created.
    /// </summary>
    internal static IEnumerable<Statement> Reading(InfraConfig config, MadeArns made)
    {
        const string why = "ReadingOfThisCluster";
        IEnumerable<string> Iam(string kind, params string[] names) =>
            names.Select(name => config.IamArn(kind, name));
        return
        [
            // AWS cannot limit these actions to one resource.
            Allow("ReadingChangesNothing",
                """
                autoscaling:Describe* cloudwatch:DescribeAlarms ec2:Describe* elasticloadbalancing:Describe* kms:ListAliases
                logs:DescribeLogGroups route53:Get* List* ssm:DescribeParameters
                """,
                ["*"]),
            Allow(why, "iam:Get* List*",
                [
                    .. Iam("role", "bastion", "deploy", "execution", "instance", "nightly", "task"),
                    .. Iam("instance-profile", "bastion", "instance"),
                    .. Iam("policy", "boundary", "provision-ec2", "provision-named", "provision-state"),
                    GitHubTrust.ProviderArn(config),
                ]),
            // Actions on the bucket's ARN do not reach its objects.
            Allow(why, "s3:Get* ListBucket ListTagsForResource", [$"arn:aws:s3:::{config.SnapshotBucket}"]),
            .. BackupPermissions.Of(config) is { } backup ? [backup.CheckStatements] : Array.Empty<Statement>(),
            Allow(why, "ssm:DescribeDocument* GetDocument ListTagsForResource",
                [SmokeDocument.Arn(config), TunnelDocument.Arn(config)]),
            Allow(why, "cloudwatch:GetDashboard", [Dashboard(config)]),
            .. When(config.KmsKey == "own",
                Allow(why, "kms:GetKeyPolicy GetKeyRotationStatus ListResourceTags", [made.Key])),
        ];
    }

    /// <summary>Returns the dashboard's ARN, which has no region because dashboards are global.</summary>
    private static string Dashboard(InfraConfig config) =>
        $"arn:aws:cloudwatch::{config.AccountId}:dashboard/{config.ClusterName}";

    /// <summary>
    /// Returns the rights on the KMS key that are needed to create an encrypted volume, log group or parameter. There
    /// are none when AWS manages the keys.
    /// </summary>
    internal static IEnumerable<Statement> Key(InfraConfig config, MadeArns made) => When(made.Key.Length > 0,
        Allow("ServicesLookTheKeyUp", "kms:DescribeKey", [made.Key]),
        Allow("EncryptsVolumesAndParameters",
            "kms:Decrypt Encrypt GenerateDataKey GenerateDataKeyWithoutPlaintext ReEncryptFrom ReEncryptTo",
            [made.Key], OnlyThroughItsServices(config)),
        Allow("EcrRetiresItsGrantsWithARepository", "kms:RetireGrant", [made.Key]),
        Allow("VolumesAreEncryptedByEbs", "kms:CreateGrant", [made.Key],
            ("Bool", "kms:GrantIsForAWSResource", ["true"])));

    /// <summary>
    /// Allows the key only through EC2, CloudWatch Logs and SSM. Other workloads may share the key, and these roles must
    /// not read what those encrypted.
    /// </summary>
    internal static (string Operator, string Key, string[] Values) OnlyThroughItsServices(InfraConfig config) =>
        ("StringEquals", "kms:ViaService",
            [$"ec2.{config.Region}.amazonaws.com", $"logs.{config.Region}.amazonaws.com", $"ssm.{config.Region}.amazonaws.com"]);
}
