using System.Text.RegularExpressions;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>What only AWS can name, so it is known when it has been made.</summary>
/// <param name="Key">Empty when AWS manages the keys.</param>
public sealed record MadeArns(string Vpc, string HostedZone, string Key);

/// <summary>
/// The rights with which ProvisionInfra makes, changes and deletes the cluster's resources. AWS limits them by the resource's name where
/// the name is ours to choose, by its tag where it has one, and else by its VPC. What says who may do what, and what could destroy the
/// snapshots, is for a person: see <see cref="ByHand"/>.
/// </summary>
public static partial class ProvisioningRights
{
    private const string ResourceTag = "aws:ResourceTag/quorum:cluster", RequestTag = "aws:RequestTag/quorum:cluster";

    /// <summary>Types of resources that the deploy role cannot make, change or delete.</summary>
    public static readonly IReadOnlyList<string> ByHand =
    [
        "aws:ec2/vpcEndpointService:VpcEndpointService", "aws:iam/instanceProfile:InstanceProfile",
        "aws:iam/openIdConnectProvider:OpenIdConnectProvider", "aws:iam/policy:Policy", "aws:iam/role:Role",
        "aws:iam/rolePolicy:RolePolicy", "aws:iam/rolePolicyAttachment:RolePolicyAttachment", "aws:kms/alias:Alias", "aws:kms/key:Key",
        "aws:route53/zone:Zone", "aws:s3/bucket:Bucket",
        "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration", "aws:s3/bucketPolicy:BucketPolicy",
        "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock",
        "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration",
        "aws:s3/bucketVersioning:BucketVersioning", "aws:ssm/document:Document",
    ];

    // Also where the action makes something new: a new subnet names the VPC it is in.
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

    // Actions with the kinds of things they make. No action may stand with a kind that it uses when it is there already: the tag that a new
    // gateway gets would let it into anybody's subnet.
    private static readonly (string Actions, string[] Kinds)[] Make =
    [
        ("ec2:AllocateAddress CreateInternetGateway CreateLaunchTemplate CreateVolume CreateVpc",
            ["elastic-ip", "internet-gateway", "launch-template", "volume", "vpc"]),
        ("ec2:CreateRouteTable CreateSecurityGroup CreateSubnet", ["route-table", "security-group", "subnet"]),
        ("ec2:CreateNatGateway CreateVpcEndpoint", ["natgateway", "vpc-endpoint"]),
    ];

    /// <summary>Network, machines and volumes.</summary>
    internal static IEnumerable<Statement> Ec2(InfraConfig config, MadeArns made)
    {
        string Arn(string rest) => config.Arn("ec2", rest);
        var images = $"arn:aws:ec2:{config.Region}::image/*";
        string[] cluster = [config.ClusterName];
        Statement[] all =
        [
            // Nothing may get another cluster's tag either: that cluster's pipeline would take it for its own.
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
            .. When(config.VpcId.Length > 0, Allow("TheGivenNetwork",
                $"ec2:CreateSecurityGroup RunInstances{(config.InterfaceEndpoints ? " CreateVpcEndpoint ModifyVpcEndpoint" : "")}",
                [Arn($"vpc/{config.VpcId}"), .. config.SubnetIds.Select(subnet => Arn($"subnet/{subnet}"))])),

            // The same calls need subnet, security groups and launch template: those are this cluster's, by the first statement.
            Allow("MadeInsideOfThingsOfThisCluster", "ec2:AuthorizeSecurityGroupEgress AuthorizeSecurityGroupIngress RunInstances",
                [Arn("instance/*"), Arn("security-group-rule/*"), Arn("volume/*")]),
            Allow("ImagesOfAmazon", "ec2:RunInstances", [images], ("StringEquals", "ec2:Owner", ["amazon"])),
            Allow("InterfacesHaveNoTagButAVpc", "ec2:DisassociateAddress RunInstances", [Arn("network-interface/*")],
                ("ArnEquals", "ec2:Vpc", [made.Vpc])),
        ];
        // Nobody makes or changes a network that is given.
        return config.VpcId.Length == 0 ? all
            : all.Select(each => each with { Actions = [.. each.Actions.Where(action => !OfANetwork.IsMatch(action))] });
    }

    [GeneratedRegex("Address|Gateway|Route|Subnet|Vpc(?!Endpoint)")]
    private static partial Regex OfANetwork { get; }

    /// <summary>Everything that has a name of this cluster.</summary>
    internal static IEnumerable<Statement> Named(InfraConfig config, MadeArns made)
    {
        var groups = SlotSpec.AwsNamePatterns(config.ClusterName).Append(Bastion.GroupName(config));
        return
        [
            Allow("GroupsOfSlotsAndBastion",
                """
                autoscaling:AttachLoadBalancerTargetGroups CreateAutoScalingGroup CreateOrUpdateTags DeleteAutoScalingGroup DeleteTags
                DetachLoadBalancerTargetGroups DisableMetricsCollection EnableMetricsCollection UpdateAutoScalingGroup
                """,
                [.. groups.Select(group => config.Arn("autoscaling", $"autoScalingGroup:*:autoScalingGroupName/{group}"))]),
            Allow("BalancerOfThisCluster",
                """
                elasticloadbalancing:AddTags CreateListener CreateLoadBalancer CreateTargetGroup DeleteListener DeleteLoadBalancer
                DeleteTargetGroup ModifyListener ModifyListenerAttributes ModifyLoadBalancerAttributes ModifyTargetGroup
                ModifyTargetGroupAttributes RemoveTags SetSecurityGroups SetSubnets
                """,
                [.. new[] { "loadbalancer/net", "listener/net", "targetgroup" }
                    .Select(kind => config.Arn("elasticloadbalancing", $"{kind}/{config.ClusterName}-es/*"))]),
            Allow("TheClusterItself", "ecs:CreateCluster DeleteCluster TagResource UntagResource UpdateCluster UpdateClusterSettings",
                [config.Arn("ecs", $"cluster/{config.ClusterName}")]),
            Allow("LogGroupsOfThisCluster",
                """
                logs:AssociateKmsKey CreateLogGroup DeleteLogGroup DeleteRetentionPolicy DisassociateKmsKey ListTagsForResource
                PutRetentionPolicy TagResource UntagResource
                """,
                [config.Arn("logs", $"log-group:/quorum/{config.ClusterName}/*")]),
            // An alarm could as well stop or terminate any instance of the account.
            Allow("AlarmsOnlyNotifyTheirTopic", "cloudwatch:DeleteAlarms ListTagsForResource PutMetricAlarm TagResource UntagResource",
                [config.Arn("cloudwatch", $"alarm:{Observability.AlarmNames(config)}")],
                ("ForAllValues:StringEquals", "cloudwatch:AlarmActions", [config.AlarmTopicArn is { Length: > 0 } topic ? topic : "none"])),
            Allow("DashboardOfThisCluster", "cloudwatch:DeleteDashboards PutDashboard", [Dashboard(config)]),
            Allow("ParametersOfThisCluster",
                "ssm:AddTagsToResource DeleteParameter ListTagsForResource PutParameter RemoveTagsFromResource",
                [config.Arn("ssm", $"parameter{config.ParameterPath}/*")]),
            Allow("NamesOfThisCluster", "route53:ChangeResourceRecordSets", [made.HostedZone]),
            // AWS keeps the zone with an interface endpoint's private names.
            Allow("EndpointsHavePrivateNames", "route53:AssociateVPCWithHostedZone", ["*"],
                ("ForAllValues:StringEquals", "route53:VPCs", [$"VPCId={made.Vpc.Split('/')[^1]},VPCRegion={config.Region}"])),
        ];
    }

    /// <summary>The provider compares what there is with the program on every run, also what a person made.</summary>
    internal static IEnumerable<Statement> Reading(InfraConfig config, MadeArns made)
    {
        const string why = "ReadingOfThisCluster";
        IEnumerable<string> Iam(string kind, params string[] names) =>
            names.Select(name => $"arn:aws:iam::{config.AccountId}:{kind}/{config.RoleName(name)}");
        return
        [
            // What AWS cannot limit to one resource.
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
                    .. Iam("policy", "boundary", "provision-ec2", "provision-named", "provision-state"), GitHubTrust.ProviderArn(config),
                ]),
            // Actions on the bucket's ARN do not reach its objects.
            Allow(why, "s3:Get* ListBucket ListTagsForResource", [$"arn:aws:s3:::{config.SnapshotBucket}"]),
            Allow(why, "ssm:DescribeDocument* GetDocument ListTagsForResource",
                [SmokeDocument.Arn(config), TunnelDocument.Arn(config)]),
            Allow(why, "cloudwatch:GetDashboard", [Dashboard(config)]),
            .. When(config.KmsKey == "own", Allow(why, "kms:GetKeyPolicy GetKeyRotationStatus ListResourceTags", [made.Key])),
        ];
    }

    /// <summary>Dashboards are of no region.</summary>
    private static string Dashboard(InfraConfig config) => $"arn:aws:cloudwatch::{config.AccountId}:dashboard/{config.ClusterName}";

    /// <summary>Making an encrypted volume, log group or parameter takes the use of the key; nothing when AWS manages the keys.</summary>
    internal static IEnumerable<Statement> Key(InfraConfig config, MadeArns made) => When(made.Key.Length > 0,
        Allow("ServicesLookTheKeyUp", "kms:DescribeKey", [made.Key]),
        Allow("EncryptsVolumesAndParameters",
            "kms:Decrypt Encrypt GenerateDataKey GenerateDataKeyWithoutPlaintext ReEncryptFrom ReEncryptTo",
            [made.Key], OnlyThroughItsServices(config)),
        Allow("VolumesAreEncryptedByEbs", "kms:CreateGrant", [made.Key], ("Bool", "kms:GrantIsForAWSResource", ["true"])));

    /// <summary>The key may be one that other workloads use as well: what they encrypted with it is not for these roles.</summary>
    internal static (string Operator, string Key, string[] Values) OnlyThroughItsServices(InfraConfig config) =>
        ("StringEquals", "kms:ViaService", [$"ec2.{config.Region}.amazonaws.com", $"ssm.{config.Region}.amazonaws.com"]);
}
