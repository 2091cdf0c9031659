namespace Quorum.Base.Stack.Graph;

/// <summary>Pulumi's names for the types of resources that the pipeline looks for in a stack.</summary>
internal static class AwsTypes
{
    public const string Alarm = "aws:cloudwatch/metricAlarm:MetricAlarm";
    public const string Balancer = "aws:lb/loadBalancer:LoadBalancer";
    public const string Bucket = "aws:s3/bucket:Bucket";
    public const string EcsCluster = "aws:ecs/cluster:Cluster";
    public const string EcsService = "aws:ecs/service:Service";
    public const string EndpointService = "aws:ec2/vpcEndpointService:VpcEndpointService";
    public const string GitHubProvider = "aws:iam/openIdConnectProvider:OpenIdConnectProvider";
    public const string Group = "aws:autoscaling/group:Group";
    public const string IngressRule = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule";
    public const string Key = "aws:kms/key:Key";
    public const string LogGroup = "aws:cloudwatch/logGroup:LogGroup";
    public const string PublicAccessBlock = "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock";
    public const string Record = "aws:route53/record:Record";
    public const string Role = "aws:iam/role:Role";
    public const string SecurityGroup = "aws:ec2/securityGroup:SecurityGroup";
    public const string Subnet = "aws:ec2/subnet:Subnet";
    public const string LaunchTemplate = "aws:ec2/launchTemplate:LaunchTemplate";
    public const string Topic = "aws:sns/topic:Topic";
    public const string Volume = "aws:ebs/volume:Volume";
    public const string Zone = "aws:route53/zone:Zone";
}
