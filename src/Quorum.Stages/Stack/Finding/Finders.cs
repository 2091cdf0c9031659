using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Finding;

/// <summary>The result of searching the account for a resource that may or may not have been created.</summary>
/// <param name="Ids">The ids of the matches, in the format of <c>pulumi import</c>.</param>
/// <param name="Doubt">The reason why the resource must not be adopted, if any.</param>
internal sealed record LookupResult(IReadOnlyList<string> Ids, string? Doubt = null)
{
    public static LookupResult Unknown { get; } = new([], "Quorum cannot look it up");

    /// <summary>True if the resource's inputs, such as its name, determine its id. AWS can then have at most one such resource.</summary>
    public bool IsAName { get; init; }
}

internal delegate Task<LookupResult> Finder(Lookup lookup, GraphResource resource);

/// <summary>Defines, for each resource type, how to find an existing resource from its inputs.</summary>
internal static class Finders
{
    /// <summary>
    /// The functions that find an AWS resource by its name, keyed by resource type. A matching name does not prove that the resource
    /// belongs to this cluster, so <see cref="Ownership"/> checks that separately.
    /// </summary>
    public static IReadOnlyDictionary<string, Finder> ByName { get; } = new Dictionary<string, Finder>
    {
        ["aws:lb/listener:Listener"] = (lookup, listener) => lookup.ListenerAsync(listener),
        ["aws:lb/loadBalancer:LoadBalancer"] = (lookup, balancer) => lookup.BalancingAsync("LoadBalancer", balancer),
        ["aws:lb/targetGroup:TargetGroup"] = (lookup, targets) => lookup.BalancingAsync("TargetGroup", targets),

        // For the types below, the AWS id follows from the resource's declared properties, such as its name, so no search is needed. A
        // later Pulumi refresh shows whether a resource with that id exists.
        [AwsTypes.Group] = Named("{name}"),
        ["aws:cloudwatch/dashboard:Dashboard"] = Named("{dashboardName}"),
        [AwsTypes.LogGroup] = Named("{name}"),
        ["aws:cloudwatch/metricAlarm:MetricAlarm"] = Named("{name}"),
        ["aws:ec2/route:Route"] = Named("{routeTableId}_{destinationCidrBlock}"),
        [AwsTypes.EcsCluster] = Named("{name}"),
        ["aws:iam/instanceProfile:InstanceProfile"] = Named("{name}"),
        [AwsTypes.GitHubProvider] = Named("arn:aws:iam::{ACCOUNT}:oidc-provider/{url}"),
        ["aws:iam/policy:Policy"] = Named("arn:aws:iam::{ACCOUNT}:policy{path}{name}"),
        ["aws:iam/role:Role"] = Named("{name}"),
        ["aws:iam/rolePolicy:RolePolicy"] = Named("{role}:{name}"),
        ["aws:iam/rolePolicyAttachment:RolePolicyAttachment"] = Named("{role}/{policyArn}"),
        ["aws:kms/alias:Alias"] = Named("{name}"),
        ["aws:route53/record:Record"] = Named("{zoneId}_{name}_{type}"),
        [AwsTypes.Bucket] = Named("{bucket}"),
        ["aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration"] = Named("{bucket}"),
        ["aws:s3/bucketPolicy:BucketPolicy"] = Named("{bucket}"),
        [AwsTypes.PublicAccessBlock] = Named("{bucket}"),
        ["aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration"] = Named("{bucket}"),
        ["aws:s3/bucketVersioning:BucketVersioning"] = Named("{bucket}"),
        ["aws:sns/topic:Topic"] = Named("arn:aws:sns:{REGION}:{ACCOUNT}:{name}"),
        ["aws:ssm/document:Document"] = Named("{name}"),
        ["aws:ssm/parameter:Parameter"] = Named("{name}"),
    };

    public static IReadOnlyDictionary<string, Finder> ByType { get; } = new Dictionary<string, Finder>(ByName)
    {
        // Find the types below by their tags. AWS creates and tags them in one call, so even an interrupted update leaves them tagged.
        [AwsTypes.Volume] = Tagged("DescribeVolumes", "volumeId"),
        [AddressQuota.Type] = Tagged("DescribeAddresses", "allocationId"),
        ["aws:ec2/internetGateway:InternetGateway"] = Tagged("DescribeInternetGateways", "internetGatewayId"),
        ["aws:ec2/launchTemplate:LaunchTemplate"] = Tagged("DescribeLaunchTemplates", "launchTemplateId"),
        ["aws:ec2/natGateway:NatGateway"] = Tagged("DescribeNatGateways", "natGatewayId"),
        ["aws:ec2/routeTable:RouteTable"] = Tagged("DescribeRouteTables", "routeTableId"),
        [AwsTypes.SecurityGroup] = Tagged("DescribeSecurityGroups", "groupId"),
        ["aws:ec2/subnet:Subnet"] = Tagged("DescribeSubnets", "subnetId"),
        ["aws:ec2/vpc:Vpc"] = Tagged("DescribeVpcs", "vpcId"),
        ["aws:ec2/vpcEndpoint:VpcEndpoint"] = Tagged("DescribeVpcEndpoints", "vpcEndpointId"),
        ["aws:ec2/vpcEndpointService:VpcEndpointService"] = Tagged("DescribeVpcEndpointServiceConfigurations", "serviceId"),

        // Each type below needs its own lookup, because a search by tag could miss it. Either AWS has no such search, or the update may
        // have been interrupted between creating and tagging the resource.
        ["aws:ec2/routeTableAssociation:RouteTableAssociation"] = (lookup, association) => lookup.AssociationAsync(association),
        [AwsTypes.Key] = (lookup, key) => lookup.KeyAsync(key),
        ["aws:route53/zone:Zone"] = (lookup, zone) => lookup.ZoneAsync(zone),
        ["aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule"] = (lookup, rule) => lookup.RuleAsync(rule, isEgress: true),
        [AwsTypes.IngressRule] = (lookup, rule) => lookup.RuleAsync(rule, isEgress: false),

        // Always report a subscription as not found, because SNS lists no id until it is confirmed. This is safe: subscribing the same
        // address again creates no duplicate.
        ["aws:sns/topicSubscription:TopicSubscription"] = (_, _) => Task.FromResult(new LookupResult([])),
    };

    private static Finder Named(string pattern) => (lookup, resource) => Task.FromResult(lookup.Named(pattern, resource));

    private static Finder Tagged(string call, string id) => (lookup, resource) => lookup.TaggedAsync(call, id, resource);
}
