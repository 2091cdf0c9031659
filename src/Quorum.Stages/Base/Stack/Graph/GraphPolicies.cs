using System.Net;
using System.Text.Json;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using static Quorum.Base.Stack.Graph.AwsTypes;

namespace Quorum.Base.Stack.Graph;

/// <param name="Policy">Name of the policy, e.g. <c>Imdsv2Required</c>.</param>
/// <param name="Resource">Logical name of the resource that breaks it.</param>
internal sealed record PolicyFinding(string Policy, string Resource, string Problem)
{
    public override string ToString() => $"resource {Resource} {Problem} (Quorum's rule {Policy})";
}

/// <summary>A rule over the whole graph, with no account and no network.</summary>
internal sealed record GraphPolicy(string Name, Func<ResourceGraph, IEnumerable<(GraphResource Resource, string Problem)>> Find)
{
    public IEnumerable<PolicyFinding> Check(ResourceGraph graph) =>
        Find(graph).Select(found => new PolicyFinding(Name, found.Resource.Name, found.Problem));
}

internal static class GraphPolicies
{
    private const string RolePolicy = "aws:iam/rolePolicy:RolePolicy", Policy = "aws:iam/policy:Policy",
        BucketPolicy = "aws:s3/bucketPolicy:BucketPolicy",
        BucketEncryption = "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration";

    private const string Zone = "availabilityZone", Subnets = "vpcZoneIdentifiers", Slot = "quorum:slot";

    private static readonly string[] World = ["0.0.0.0/0", "::/0"];

    private static readonly string[] Precious = [Volume, Bucket, Key, AwsTypes.Zone, EcsCluster];

    // Parts of another resource, and types that AWS does not tag.
    private static readonly string[] WithoutTags =
    [
        "aws:ec2/route:Route", "aws:ec2/routeTableAssociation:RouteTableAssociation", RolePolicy,
        "aws:iam/rolePolicyAttachment:RolePolicyAttachment", "aws:route53/record:Record", "aws:kms/alias:Alias",
        "aws:cloudwatch/dashboard:Dashboard", "aws:sns/topicSubscription:TopicSubscription",
        "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration", BucketPolicy, PublicAccessBlock,
        "aws:s3/bucketVersioning:BucketVersioning", BucketEncryption,
    ];

    public static readonly IReadOnlyList<GraphPolicy> All =
    [
        new("NothingPublic", NothingPublic),
        new("SlotsInPrivateSubnets", SlotsInPrivateSubnets),
        new("Imdsv2Required", Imdsv2),
        new("EncryptedAtRest", Encrypted),
        new("DeletionProtected", graph =>
            Among(graph.Resources, each => Precious.Contains(each.Type) && !each.Protect, "is not protected against deletion")),
        new("NoUnexplainedWildcards", Wildcards),
        new("TagsComplete", Tags),
        new("SubnetsSpread", Spread),
        new("OneSlotPerInstance", OneSlot),
        new("UserDataFits", UserDataFits),
        new("PoliciesFit", PolicySizes.FindOversized),
    ];

    public static IReadOnlyList<PolicyFinding> Check(ResourceGraph graph) => [.. All.SelectMany(policy => policy.Check(graph))];

    private static IEnumerable<(GraphResource, string)> Among(
        IEnumerable<GraphResource> resources, Func<GraphResource, bool> breaks, string problem) =>
        resources.Where(breaks).Select(resource => (resource, problem));

    private static IEnumerable<GraphResource> Slots(ResourceGraph graph) => graph.OfType(Group).Where(group => group.Tag(Slot) is not null);

    private static IEnumerable<(GraphResource, string)> NothingPublic(ResourceGraph graph)
    {
        var nat = graph.OfType("aws:ec2/natGateway:NatGateway").Select(gateway => gateway.Text("allocationId")).ToHashSet();
        string[] blocks = ["blockPublicAcls", "blockPublicPolicy", "ignorePublicAcls", "restrictPublicBuckets"];
        var closed = graph.OfType(PublicAccessBlock).Where(block => blocks.All(name => block.Flag(name) == true))
            .Select(block => block.Text("bucket")).ToHashSet();

        // Verify checks a block that the stack does not manage.
        if (graph.Config.GetValueOrDefault(UnmanagedBlock.Option) == "false") closed.Add(graph.Named("snapshot-bucket")?.Id);

        const string open = "allows inbound traffic from any address";
        return
        [
            .. Among(graph.OfType(Subnet), each => each.Flag("mapPublicIpOnLaunch") == true, "is a subnet that assigns public addresses"),
            .. Among(graph.OfType(LaunchTemplate), GivesPublicAddress, "assigns public addresses to its instances"),
            .. Among(graph.OfType("aws:lb/loadBalancer:LoadBalancer"), each => each.Flag("internal") != true, "faces the internet"),
            .. Among(
                graph.OfType("aws:ec2/eip:Eip"),
                each => !nat.Contains(each.Id),
                "is a public IP address, which only the cluster's NAT gateways should have"),
            .. Among(
                graph.OfType("aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule"),
                each => World.Contains(each.Text("cidrIpv4")) || World.Contains(each.Text("cidrIpv6")),
                open),
            .. Among(
                graph.OfType("aws:ec2/securityGroup:SecurityGroup"),
                each => each.Input("ingress")?.GetRawText() is { } rules && World.Any(rules.Contains),
                open),
            .. Among(graph.OfType(Bucket), each => !closed.Contains(each.Id), "does not block public access"),
        ];
    }

    private static bool GivesPublicAddress(GraphResource template) =>
        template.Input("networkInterfaces") is { ValueKind: JsonValueKind.Array } all
        && all.EnumerateArray().Any(one => one.TryGetProperty("associatePublicIpAddress", out var flag) && flag.GetString() != "false");

    private static IEnumerable<(GraphResource, string)> SlotsInPrivateSubnets(ResourceGraph graph)
    {
        var tables = graph.OfType("aws:ec2/route:Route").Where(route => route.Text("gatewayId") is not null)
            .Select(route => route.Text("routeTableId")).ToHashSet();
        var open = graph.OfType("aws:ec2/routeTableAssociation:RouteTableAssociation")
            .Where(association => tables.Contains(association.Text("routeTableId")))
            .Select(association => association.Text("subnetId"))
            .ToHashSet();
        return Among(
            graph.OfType(Group),
            each => each.Texts(Subnets).Any(open.Contains),
            "is an Auto Scaling group in a public subnet, but should use a private subnet");
    }

    // What the machines of a group without a template in the graph are like, nobody knows.
    private static IEnumerable<GraphResource> Machines(ResourceGraph graph) =>
        graph.OfType(LaunchTemplate).Concat(graph.OfType(Group).Where(group => graph.TemplateOf(group) is null));

    private static IEnumerable<(GraphResource, string)> Imdsv2(ResourceGraph graph) => Among(
        Machines(graph),
        each => each.Text("metadataOptions", "httpTokens") != "required",
        "allows metadata requests without a token (IMDSv1)");

    private static IEnumerable<(GraphResource, string)> Encrypted(ResourceGraph graph)
    {
        var buckets = graph.OfType(BucketEncryption).Select(rule => rule.Text("bucket")).ToHashSet();
        // CloudWatch always encrypts. What matters is whose key it uses.
        var ownKey = graph.Config.GetValueOrDefault("kmsKey") != "aws";
        return
        [
            .. Among(graph.OfType(Volume), each => each.Flag("encrypted") != true, "is not encrypted"),
            .. Among(Machines(graph), each => !HasEncryptedRoot(each), "has a root volume that is not encrypted"),
            .. Among(graph.OfType(Bucket), each => !buckets.Contains(each.Id), "has no encryption rule"),
            .. Among(
                graph.OfType(LogGroup).Concat(graph.OfType(Volume)),
                each => ownKey && each.Text("kmsKeyId") is null,
                "is not encrypted with the key that kmsKey specifies"),
        ];
    }

    private static bool HasEncryptedRoot(GraphResource machine) =>
        machine.Flag("rootBlockDevice", "encrypted") == true
        || (machine.Input("blockDeviceMappings") is { ValueKind: JsonValueKind.Array } devices
            && devices.EnumerateArray().All(device =>
                device.TryGetProperty("ebs", out var ebs) && ebs.TryGetProperty("encrypted", out var flag) && flag.GetString() == "true"));

    /// <summary>
    /// A statement that allows something with a * must give the reason in its Sid. For allowing everything on everything, no reason is good
    /// enough.
    /// </summary>
    private static IEnumerable<(GraphResource, string)> Wildcards(ResourceGraph graph)
    {
        foreach (var resource in graph.Resources.Where(resource => resource.Type is RolePolicy or Policy or Key or BucketPolicy))
        {
            if (resource.Text("policy") is not { } text) continue;
            foreach (var statement in JsonElement.Parse(text).GetProperty("Statement").EnumerateArray())
            {
                if (statement.GetProperty("Effect").GetString() != "Allow") continue;
                var (actions, resources) = (Texts(statement, "Action"), Texts(statement, "Resource"));
                if (actions.Contains("*")) yield return (resource, "allows every action");
                else if (actions.Concat(resources).Any(item => item.Contains('*')) && !statement.TryGetProperty("Sid", out _))
                    yield return (resource, $"allows {string.Join(", ", actions)} with a wildcard (*), but has no Sid that explains why");
                else if (resource.Type is RolePolicy or Policy
                    && !statement.TryGetProperty("Condition", out _)
                    && resources.Contains("*")
                    && actions.Any(action => action is "iam:*" or "sts:*" or "kms:*" or "s3:*"))
                    yield return (resource, "is too broad an IAM policy: it allows iam:*, sts:*, kms:* or s3:* on every resource");
            }
        }
    }

    private static string[] Texts(JsonElement statement, string name) => !statement.TryGetProperty(name, out var value) ? []
        : value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray().Select(item => item.GetString()!)] : [value.GetString()!];

    private static IEnumerable<(GraphResource, string)> Tags(ResourceGraph graph) =>
        from resource in graph.Resources
        where resource.Custom && !WithoutTags.Contains(resource.Type)
        let ofQuorum = new[] { "Name", "quorum:cluster" }.Where(key => string.IsNullOrEmpty(resource.Tag(key)))
        let ofTheTeam = JsonOption.ReadMap(graph.Config.GetValueOrDefault("tags", "")) ?? []
        let missing = ofQuorum.Concat(ofTheTeam.Keys.Where(key => resource.Tag(key) is null)).ToArray()
        where missing.Length > 0
        select (resource, $"lacks the {(missing is [_] ? "tag" : "tags")} {string.Join(" and ", missing)}");

    private static IEnumerable<(GraphResource, string)> Spread(ResourceGraph graph)
    {
        var subnets = graph.OfType(Subnet).ToArray();
        // A given subnet's block is AWS's to keep apart from others.
        var made = subnets.Where(subnet => subnet.Custom).ToArray();
        foreach (var (index, subnet) in made.Index())
            foreach (var other in made.Take(index).Where(other => Overlap(subnet, other)))
                yield return (subnet, $"overlaps with {other.Name}");
        var zones = subnets.ToDictionary(subnet => subnet.Id!, subnet => subnet.Text(Zone));
        var slots = Slots(graph).ToArray();
        foreach (var group in slots.Where(group => group.Texts(Subnets).Count() != 1))
            yield return (group, "is a slot's Auto Scaling group, and must use exactly one subnet, in the zone of the slot's volume");
        var perZone = slots.SelectMany(group => group.Texts(Subnets)).CountBy(subnet => zones.GetValueOrDefault(subnet) ?? "").ToArray();
        if (perZone.Length is > 0 and < 3)
            yield return (slots[0], $"belongs to a cluster whose slots span only {perZone.Length} of the required 3 zones");
        else if (slots.GroupBy(NodeGroupOf).FirstOrDefault(IsUneven) is { } uneven)
            yield return (uneven.First(), "belongs to a node group whose slots are not spread evenly over the zones");

        static string NodeGroupOf(GraphResource slot) => string.Join('-', slot.Tag(Slot)!.Split('-')[..^1]);

        // A group's Count may leave a remainder.
        bool IsUneven(IEnumerable<GraphResource> members)
        {
            var own = members.SelectMany(member => member.Texts(Subnets)).ToLookup(subnet => zones.GetValueOrDefault(subnet) ?? "");
            return perZone.Any(one => perZone.Any(other => own[one.Key].Count() > own[other.Key].Count() + 1));
        }
    }

    private static bool Overlap(GraphResource one, GraphResource other)
    {
        var (left, right) = (IPNetwork.Parse(one.Text("cidrBlock")!), IPNetwork.Parse(other.Text("cidrBlock")!));
        return left.Contains(right.BaseAddress) || right.Contains(left.BaseAddress);
    }

    private static IEnumerable<(GraphResource, string)> OneSlot(ResourceGraph graph)
    {
        var groups = Slots(graph).ToArray();
        var volumes = graph.OfType(Volume).ToLookup(volume => volume.Tag(Slot));
        var zones = graph.OfType(Subnet).ToDictionary(subnet => subnet.Id!, subnet => subnet.Text(Zone));
        foreach (var group in groups)
        {
            var slot = group.Tag(Slot);
            if (group.Number("minSize") != 1 || group.Number("maxSize") != 1 || group.Number("desiredCapacity") is not (null or 1))
                yield return (group, "must have exactly one instance, because only one can attach the volume");
            if (groups.Count(other => other.Tag(Slot) == slot) > 1)
                yield return (group, $"shares slot {slot} with another Auto Scaling group");
            if (groups.Count(other => other.TemplateId == group.TemplateId) > 1)
                yield return (group, "shares its launch template with another Auto Scaling group, so both would boot as the same slot");
            if (volumes[slot].ToArray() is not [var volume])
                yield return (group, $"is the Auto Scaling group of a slot that has {volumes[slot].Count()} data volumes instead of one");
            else if (group.Texts(Subnets).Any(subnet => zones.GetValueOrDefault(subnet) != volume.Text(Zone)))
                yield return (group, "launches its EC2 instance in a different zone from the EBS volume that the instance must attach");
        }
    }

    private static IEnumerable<(GraphResource, string)> UserDataFits(ResourceGraph graph) => Among(
        graph.OfType(LaunchTemplate).Where(template => template.Text("userData") is not null),
        each => !each.Input("userData")!.Value.TryGetBytesFromBase64(out var script) || script.Length > UserData.MaxBytes,
        $"has user data that is not valid Base64 or is larger than {UserData.MaxBytes} bytes");
}
