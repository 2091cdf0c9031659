using System.Text.Json.Nodes;
using Quorum.ApiModels;

namespace Build.Tests.Aws;

/// <summary>Maps each input of a Pulumi resource to the AWS API parameter that the provider sends it in.</summary>
internal static class ProviderCalls
{
    // Each row has the resource type, the AWS service, and the API call or structure that receives the inputs. By default, an input maps to
    // the member of the same name. Exceptions follow as input=target, where the target is another member, a member of another call (/…), or
    // "-" if only the provider reads the input.
    private const string Table = """
        Group autoscaling CreateAutoScalingGroup name=AutoScalingGroupName vpcZoneIdentifiers[]=VPCZoneIdentifier waitForCapacityTimeout=-
          launchTemplate.id=LaunchTemplate.LaunchTemplateId enabledMetrics=/EnableMetricsCollection.Metrics
        Dashboard cloudwatch PutDashboard
        MetricAlarm cloudwatch PutMetricAlarm name=AlarmName
        LogGroup logs CreateLogGroup name=logGroupName retentionInDays=/PutRetentionPolicy.retentionInDays
        Volume ec2 CreateVolume type=VolumeType
        Eip ec2 AllocateAddress
        InternetGateway ec2 AttachInternetGateway
        LaunchTemplate ec2 CreateLaunchTemplate.LaunchTemplateData name=/CreateLaunchTemplate.LaunchTemplateName updateDefaultVersion=-
          vpcSecurityGroupIds=SecurityGroupIds tagSpecifications[].tags=TagSpecifications.Tags
        NatGateway ec2 CreateNatGateway
        Route ec2 CreateRoute
        RouteTable ec2 CreateRouteTable
        RouteTableAssociation ec2 AssociateRouteTable
        SecurityGroup ec2 CreateSecurityGroup name=GroupName
        SecurityGroupEgressRule ec2 ModifySecurityGroupRules.SecurityGroupRules.SecurityGroupRule
          securityGroupId=/AuthorizeSecurityGroupEgress.GroupId referencedSecurityGroupId=ReferencedGroupId
        SecurityGroupIngressRule ec2 ModifySecurityGroupRules.SecurityGroupRules.SecurityGroupRule
          securityGroupId=/AuthorizeSecurityGroupIngress.GroupId referencedSecurityGroupId=ReferencedGroupId
        Subnet ec2 CreateSubnet mapPublicIpOnLaunch=/ModifySubnetAttribute.MapPublicIpOnLaunch.Value
        Vpc ec2 ModifyVpcAttribute cidrBlock=/CreateVpc.CidrBlock enableDnsHostnames=EnableDnsHostnames.Value
          enableDnsSupport=EnableDnsSupport.Value
        VpcEndpoint ec2 CreateVpcEndpoint
        VpcEndpointService ec2 CreateVpcEndpointServiceConfiguration
          allowedPrincipals=/ModifyVpcEndpointServicePermissions.AddAllowedPrincipals
        Cluster ecs CreateCluster name=clusterName
        InstanceProfile iam CreateInstanceProfile name=InstanceProfileName role=/AddRoleToInstanceProfile.RoleName
        OpenIdConnectProvider iam CreateOpenIDConnectProvider clientIdLists=ClientIDList
        Policy iam CreatePolicy name=PolicyName policy=PolicyDocument
        Role iam CreateRole name=RoleName assumeRolePolicy=AssumeRolePolicyDocument
        RolePolicy iam PutRolePolicy name=PolicyName policy=PolicyDocument role=RoleName
        RolePolicyAttachment iam AttachRolePolicy role=RoleName
        Alias kms CreateAlias name=AliasName
        Key kms CreateKey deletionWindowInDays=/ScheduleKeyDeletion.PendingWindowInDays enableKeyRotation=-
          tags[].key=Tags.TagKey tags[].value=Tags.TagValue
        Listener elbv2 CreateListener certificateArn=Certificates.CertificateArn
        LoadBalancer elbv2 CreateLoadBalancer loadBalancerType=Type internal=-
          dropInvalidHeaderFields=/ModifyLoadBalancerAttributes.Attributes.Value
          idleTimeout=/ModifyLoadBalancerAttributes.Attributes.Value
          enableCrossZoneLoadBalancing=/ModifyLoadBalancerAttributes.Attributes.Value
          enableDeletionProtection=/ModifyLoadBalancerAttributes.Attributes.Value
          enforceSecurityGroupInboundRulesOnPrivateLinkTraffic=/SetSecurityGroups.EnforceSecurityGroupInboundRulesOnPrivateLinkTraffic
        TargetGroup elbv2 CreateTargetGroup healthCheck.protocol=HealthCheckProtocol healthCheck.port=HealthCheckPort
          healthCheck.path=HealthCheckPath healthCheck.matcher=Matcher.HttpCode
          healthCheck.interval=HealthCheckIntervalSeconds healthCheck.healthyThreshold=HealthyThresholdCount
          healthCheck.unhealthyThreshold=UnhealthyThresholdCount deregistrationDelay=/ModifyTargetGroupAttributes.Attributes.Value
          targetHealthStates[].enableUnhealthyConnectionTermination=/ModifyTargetGroupAttributes.Attributes.Value
          targetHealthStates[].unhealthyDrainingInterval=/ModifyTargetGroupAttributes.Attributes.Value
        Record route53 ChangeResourceRecordSets.ChangeBatch.Changes.ResourceRecordSet zoneId=/ChangeResourceRecordSets.HostedZoneId
          aliases=AliasTarget aliases[].name=AliasTarget.DNSName aliases[].zoneId=AliasTarget.HostedZoneId
          allowOverwrite=- records[]=ResourceRecords.Value
        Zone route53 CreateHostedZone comment=HostedZoneConfig.Comment vpcs[]=VPC forceDestroy=- tags=/ChangeTagsForResource.AddTags
        Bucket s3 CreateBucket forceDestroy=- tags=/PutBucketTagging.Tagging.TagSet
        BucketLifecycleConfiguration s3 PutBucketLifecycleConfiguration rules=LifecycleConfiguration.Rules
        BucketPolicy s3 PutBucketPolicy
        BucketPublicAccessBlock s3 PutPublicAccessBlock.PublicAccessBlockConfiguration bucket=/PutPublicAccessBlock.Bucket
        BucketServerSideEncryptionConfiguration s3 PutBucketEncryption rules=ServerSideEncryptionConfiguration.Rules
        BucketVersioning s3 PutBucketVersioning
        Topic sns CreateTopic policy=/SetTopicAttributes.AttributeValue
        TopicSubscription sns Subscribe topic=TopicArn
        Document ssm CreateDocument
        Parameter ssm PutParameter insecureValue=Value
        """;

    private static readonly Dictionary<string, string[]> RowsByType = Table.ReplaceLineEndings("\n").Replace("\n  ", " ").Split('\n')
        .Select(line => line.Split(' ')).ToDictionary(words => words[0]);

    /// <param name="type">The Pulumi resource type, e.g. <c>aws:ec2/vpc:Vpc</c>.</param>
    public static IEnumerable<string> Problems(string type, JsonObject inputs)
    {
        if (RowsByType.GetValueOrDefault(type.Split(':')[^1]) is not [_, var service, var apiPath, .. var rest])
            return [$"{type} has no row"];
        var memberOverrides = rest.Select(word => word.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
        if (service == "ec2") memberOverrides["tags"] = "/CreateTags.Tags";
        return inputs.SelectMany(input => Check(input.Key, $"{apiPath}.{input.Key}", input.Value!));

        IEnumerable<string> Check(string input, string member, JsonNode value)
        {
            if (memberOverrides.TryGetValue(input, out var target))
            {
                if (target == "-") return [];
                member = target.StartsWith('/') ? target[1..] : $"{apiPath}.{target}";
            }
            // Tags and dimensions are maps in Pulumi, but lists in every AWS service except CloudWatch Logs.
            if (value is JsonObject map && input.Split('.')[^1] is "tags" or "dimensions" && service != "logs")
                value = Pairs(map, input == "dimensions" ? "name" : "key");
            var hasNestedOverrides = memberOverrides.Keys.Any(key => key != input && key.StartsWith(input, StringComparison.Ordinal));
            return value switch
            {
                JsonArray items when hasNestedOverrides => items.SelectMany(item => Check($"{input}[]", member, item!)),
                JsonObject parts when hasNestedOverrides =>
                    parts.SelectMany(part => Check($"{input}.{part.Key}", $"{member}.{part.Key}", part.Value!)),
                _ => ApiModel.Of(service).MemberProblems(member, value),
            };
        }
    }

    private static JsonArray Pairs(JsonObject map, string key) =>
        new([.. map.Select(pair => new JsonObject { [key] = pair.Key, ["value"] = $"{pair.Value}" })]);
}
