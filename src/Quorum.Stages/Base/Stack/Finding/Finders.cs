using Quorum.Base.Stack.Graph;

namespace Quorum.Base.Stack.Finding;

/// <summary>The result of searching the account for a resource that may or may not have been created.</summary>
/// <param name="Ids">The ids of the matches, in the format of <c>pulumi import</c>.</param>
/// <param name="WhyNotAdoptable">The reason why the resource must not be adopted, if any.</param>
internal sealed record LookupResult(IReadOnlyList<string> Ids, string? WhyNotAdoptable = null)
{
    public static LookupResult Unknown { get; } = new([], "Quorum cannot look it up");

    /// <summary>True if the resource's inputs, such as its name, determine its id. AWS can then have at most one such resource.</summary>
    public bool IsIdDerivedFromInputs { get; init; }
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
        ["aws:lb/listener:Listener"] = (lookup, listener) => lookup.FindListenerAsync(listener),
        ["aws:lb/loadBalancer:LoadBalancer"] = (lookup, balancer) => lookup.FindBalancerResourceAsync("LoadBalancer", balancer),
        ["aws:lb/targetGroup:TargetGroup"] = (lookup, targets) => lookup.FindBalancerResourceAsync("TargetGroup", targets),

        // For the types below, the AWS id follows from the resource's declared properties, such as its name, so no search is needed. A
        // later Pulumi refresh shows whether a resource with that id exists.
        [AwsTypes.Group] = NameFinder("{name}"),
        ["aws:cloudwatch/dashboard:Dashboard"] = NameFinder("{dashboardName}"),
        [AwsTypes.LogGroup] = NameFinder("{name}"),
        [AwsTypes.Alarm] = NameFinder("{name}"),
        ["aws:ec2/route:Route"] = NameFinder("{routeTableId}_{destinationCidrBlock}"),
        [AwsTypes.EcsCluster] = NameFinder("{name}"),
        ["aws:iam/instanceProfile:InstanceProfile"] = NameFinder("{name}"),
        [AwsTypes.GitHubProvider] = NameFinder("arn:aws:iam::{ACCOUNT}:oidc-provider/{url}"),
        ["aws:iam/policy:Policy"] = NameFinder("arn:aws:iam::{ACCOUNT}:policy{path}{name}"),
        ["aws:iam/role:Role"] = NameFinder("{name}"),
        ["aws:iam/rolePolicy:RolePolicy"] = NameFinder("{role}:{name}"),
        ["aws:iam/rolePolicyAttachment:RolePolicyAttachment"] = NameFinder("{role}/{policyArn}"),
        ["aws:kms/alias:Alias"] = NameFinder("{name}"),
        ["aws:route53/record:Record"] = NameFinder("{zoneId}_{name}_{type}"),
        [AwsTypes.Bucket] = NameFinder("{bucket}"),
        ["aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration"] = NameFinder("{bucket}"),
        ["aws:s3/bucketPolicy:BucketPolicy"] = NameFinder("{bucket}"),
        [AwsTypes.PublicAccessBlock] = NameFinder("{bucket}"),
        ["aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration"] = NameFinder("{bucket}"),
        ["aws:s3/bucketVersioning:BucketVersioning"] = NameFinder("{bucket}"),
        [AwsTypes.Topic] = NameFinder("arn:aws:sns:{REGION}:{ACCOUNT}:{name}"),
        ["aws:ssm/document:Document"] = NameFinder("{name}"),
        ["aws:ssm/parameter:Parameter"] = NameFinder("{name}"),
    };

    public static IReadOnlyDictionary<string, Finder> ByType { get; } = new Dictionary<string, Finder>(ByName)
    {
        // Find the types below by their tags. AWS creates and tags them in one call, so even an interrupted update leaves them tagged.
        [AwsTypes.Volume] = TagFinder("DescribeVolumes", "volumeId"),
        [AddressQuota.Type] = TagFinder("DescribeAddresses", "allocationId"),
        ["aws:ec2/internetGateway:InternetGateway"] = TagFinder("DescribeInternetGateways", "internetGatewayId"),
        ["aws:ec2/launchTemplate:LaunchTemplate"] = TagFinder("DescribeLaunchTemplates", "launchTemplateId"),
        ["aws:ec2/natGateway:NatGateway"] = TagFinder("DescribeNatGateways", "natGatewayId"),
        ["aws:ec2/routeTable:RouteTable"] = TagFinder("DescribeRouteTables", "routeTableId"),
        [AwsTypes.SecurityGroup] = TagFinder("DescribeSecurityGroups", "groupId"),
        ["aws:ec2/subnet:Subnet"] = TagFinder("DescribeSubnets", "subnetId"),
        ["aws:ec2/vpc:Vpc"] = TagFinder("DescribeVpcs", "vpcId"),
        ["aws:ec2/vpcEndpoint:VpcEndpoint"] = TagFinder("DescribeVpcEndpoints", "vpcEndpointId"),
        ["aws:ec2/vpcEndpointService:VpcEndpointService"] = TagFinder("DescribeVpcEndpointServiceConfigurations", "serviceId"),

        // Each type below needs its own lookup, because a search by tag could miss it. Either AWS has no such search, or the update may
        // have been interrupted between creating and tagging the resource.
        ["aws:ec2/routeTableAssociation:RouteTableAssociation"] = (lookup, association) => lookup.FindAssociationAsync(association),
        [AwsTypes.Key] = (lookup, key) => lookup.FindKeyAsync(key),
        ["aws:route53/zone:Zone"] = (lookup, zone) => lookup.FindZoneAsync(zone),
        ["aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule"] = (lookup, rule) => lookup.FindRuleAsync(rule, isEgress: true),
        [AwsTypes.IngressRule] = (lookup, rule) => lookup.FindRuleAsync(rule, isEgress: false),

        // Always report a subscription as not found, because SNS lists no id until it is confirmed. This is safe: subscribing the same
        // address again creates no duplicate.
        ["aws:sns/topicSubscription:TopicSubscription"] = (_, _) => Task.FromResult(new LookupResult([])),
    };

    private static Finder NameFinder(string pattern) => (lookup, resource) => Task.FromResult(lookup.FindByName(pattern, resource));

    private static Finder TagFinder(string action, string id) => (lookup, resource) => lookup.FindByTagsAsync(action, id, resource);
}
