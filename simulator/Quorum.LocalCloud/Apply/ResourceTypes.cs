using Quorum.LocalCloud.CloudWatch;
using Quorum.LocalCloud.Ssm;

namespace Quorum.LocalCloud.Apply;

internal static class ResourceTypes
{
    public const string ElasticIp = "aws:ec2/eip:Eip";
    public const string Balancer = "aws:lb/loadBalancer:LoadBalancer";
    public const string Bucket = "aws:s3/bucket:Bucket";
    public const string BucketBlock = "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock";
    public const string Cluster = "aws:ecs/cluster:Cluster";
    public const string Endpoint = "aws:ec2/vpcEndpoint:VpcEndpoint";
    public const string EndpointService = "aws:ec2/vpcEndpointService:VpcEndpointService";
    public const string Group = "aws:autoscaling/group:Group";
    public const string KmsKey = "aws:kms/key:Key";
    public const string Listener = "aws:lb/listener:Listener";
    public const string LogGroup = "aws:cloudwatch/logGroup:LogGroup";
    public const string Parameter = "aws:ssm/parameter:Parameter";
    public const string Subnet = "aws:ec2/subnet:Subnet";
    public const string TargetGroup = "aws:lb/targetGroup:TargetGroup";
    public const string LaunchTemplate = "aws:ec2/launchTemplate:LaunchTemplate";
    public const string Volume = "aws:ebs/volume:Volume";
    public const string Vpc = "aws:ec2/vpc:Vpc";
    public const string HostedZone = "aws:route53/zone:Zone";

    /// <summary>The resource types that keep EC2 from deleting their VPC.</summary>
    public static readonly HashSet<string> PartsOfAVpc =
    [
        Subnet, Endpoint, "aws:ec2/internetGateway:InternetGateway", "aws:ec2/routeTable:RouteTable", "aws:ec2/securityGroup:SecurityGroup",
    ];

    /// <summary>The resource types that affect the behaviour of the embedded AWS. Other types are only recorded.</summary>
    public static readonly HashSet<string> SimulatedTypes =
    [
        ElasticIp, Balancer, Cluster, Group, Listener, LogGroup, Parameter, Subnet, TargetGroup, LaunchTemplate, Volume, HostedZone,
        AlarmStore.Type, CommandDocuments.Type, GraphTopics.TopicType, GraphTopics.SubscriptionType, .. GraphRoles.Types,
    ];

    /// <summary>The resource types that have no unique name. Creating such a resource twice produces a duplicate.</summary>
    public static readonly HashSet<string> WithoutUniqueName =
    [
        ElasticIp, KmsKey, Volume, "aws:ec2/internetGateway:InternetGateway", "aws:ec2/natGateway:NatGateway",
        "aws:ec2/routeTable:RouteTable", "aws:ec2/vpc:Vpc",
    ];

    /// <summary>The resource types whose names are unique in an account and region, each mapped to the input that holds the name.</summary>
    public static readonly Dictionary<string, string> UniqueNameInputs = new()
    {
        [Balancer] = "name",
        [Bucket] = "bucket",
        [CommandDocuments.Type] = "name",
        [Group] = "name",
        [LogGroup] = "name",
        [Parameter] = "name",
        [TargetGroup] = "name",
        [LaunchTemplate] = "name",
        ["aws:iam/instanceProfile:InstanceProfile"] = "name",
        ["aws:iam/openIdConnectProvider:OpenIdConnectProvider"] = "url",
        ["aws:iam/policy:Policy"] = "name",
        ["aws:iam/role:Role"] = "name",
        ["aws:kms/alias:Alias"] = "name",
    };

    /// <summary>
    /// The resource types for which a second create overwrites the existing resource. For other types, a second create fails unless the
    /// type has no unique name.
    /// </summary>
    public static readonly HashSet<string> OverwrittenByCreate =
        [AlarmStore.Type, BucketBlock, Cluster, GraphTopics.TopicType, GraphTopics.SubscriptionType];
}
