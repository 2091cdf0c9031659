using System.Text.Json;
using System.Xml.Linq;
using Amazon.KeyManagementService;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Base.Stack.Finding;

/// <summary>
/// Looks up one resource in AWS. Most calls send signed requests without the AWS SDK, because a NuGet feed may lack the SDK package for the
/// service.
/// </summary>
/// <param name="createSignedClient">Creates an HTTP client that sends signed requests to the given AWS service.</param>
internal sealed class Lookup(
    Func<string, HttpClient> createSignedClient,
    Func<IAmazonKeyManagementService> kms,
    string account,
    string region,
    CancellationToken cancellation)
{
    private const string AnyProtocol = "-1";

    private static readonly string[] DeletedStates = ["deleting", "deleted", "failed"];

    /// <summary>Searches the account for a resource. Throws the same exceptions as <see cref="AwsFailures.Classify"/>.</summary>
    public async Task<LookupResult> FindAsync(GraphResource resource)
    {
        var isInRegion = (resource.Text("region") ?? region) == region;
        if (!isInRegion || !Finders.ByType.TryGetValue(resource.Type, out var finder)) return LookupResult.Unknown;

        return await AwsFailures.Classify(resource.Name, () => finder(this, resource), cancellation);
    }

    /// <param name="pattern">A template for the id, with input names in braces.</param>
    public LookupResult FindByName(string pattern, GraphResource resource)
    {
        var parts = pattern.Split('{', '}').Select((part, position) => int.IsOddInteger(position) ? ValueOf(part) : part).ToList();
        return parts.Contains(null) ? LookupResult.Unknown : new([string.Concat(parts)]) { IsIdDerivedFromInputs = true };

        string? ValueOf(string name) => name switch
        {
            "ACCOUNT" => account,
            "REGION" => region,
            "path" => resource.Text(name) ?? "/",
            "url" => resource.Text(name)?.Split("://")[^1],
            _ => resource.Text(name),
        };
    }

    public async Task<LookupResult> FindByTagsAsync(string action, string idField, GraphResource resource)
    {
        var (name, cluster) = (resource.Text("tags", "Name"), resource.Text("tags", TaggedInstances.ClusterTag));
        if (name is null || cluster is null) return LookupResult.Unknown;

        // Also filter by the slot tag, because a volume that has been replaced keeps its Name tag.
        List<(string, string)> filters = [("tag:Name", name), ($"tag:{TaggedInstances.ClusterTag}", cluster)];
        if (resource.Tag(TaggedInstances.SlotTag) is { } slot) filters.Add(($"tag:{TaggedInstances.SlotTag}", slot));

        var items = await QueryEc2Async(action, [.. filters]);
        string[] locationFields = ["vpcId", "subnetId", "availabilityZone"];
        items.RemoveAll(item => IsDeleted(item) || locationFields.Any(field => Differs(item, field)));

        // Skip volumes restored from an EBS snapshot. A stack update never creates those, and SlotVolumes handles them.
        items.RemoveAll(item => Text(item, "snapshotId") is [_, ..]);

        // The provider creates a security group in one call, and removes its default allow-all egress rule in a second call. If the run was
        // interrupted between the two calls, no later update removes the rule.
        var egressRules = items.SelectMany(item => Find(item, "ipPermissionsEgress")?.Elements() ?? []);
        var allowsAllEgress = egressRules.Any(rule => Text(rule, "ipProtocol") == AnyProtocol);
        return IdsOf(items, idField) with
        {
            WhyNotAdoptable = allowsAllEgress ? "it was only partly created, and still allows all outbound traffic" : null,
        };

        bool Differs(XElement item, string field) => Text(item, field) is { } found && (resource.Text(field) ?? found) != found;
    }

    public async Task<LookupResult> FindAssociationAsync(GraphResource association)
    {
        var (subnet, table) = (association.Text("subnetId"), association.Text("routeTableId"));
        if (subnet is null || table is null) return LookupResult.Unknown;

        var tables = await QueryEc2Async("DescribeRouteTables", ("route-table-id", table));
        var associations = tables.SelectMany(each => Find(each, "associationSet")?.Elements() ?? []);

        // The provider imports an association as "subnet/table" instead of by id, and fails if the association does not exist.
        return new(associations.Any(each => Text(each, "subnetId") == subnet) ? [$"{subnet}/{table}"] : [])
        {
            IsIdDerivedFromInputs = true
        };
    }

    public async Task<LookupResult> FindRuleAsync(GraphResource rule, bool isEgress)
    {
        var rules = await QueryEc2Async("DescribeSecurityGroupRules", ("group-id", rule.Text("securityGroupId") ?? ""));
        string[] textFields = ["ipProtocol", "cidrIpv4", "cidrIpv6", "prefixListId"];
        string[] portFields = ["fromPort", "toPort"];
        var matchingRules =
            from each in rules
            where Text(each, "isEgress") == (isEgress ? "true" : "false")
            where textFields.All(field => Text(each, field) == rule.Text(field))
            where portFields.All(field => (Text(each, field) ?? "-1") == (rule.Input(field)?.GetRawText() ?? "-1"))
            where Text(Find(each, "referencedGroupInfo"), "groupId") == rule.Text("referencedSecurityGroupId")
            select each;
        return IdsOf(matchingRules, "securityGroupRuleId");
    }

    /// <param name="kind">The resource type as the Elastic Load Balancing API spells it, such as "TargetGroup".</param>
    public async Task<LookupResult> FindBalancerResourceAsync(string kind, GraphResource resource) => resource.Text("name") is { } name
        ? IdsOf(await FindBalancerResourceAsync(kind, "Names.member.1", name), $"{kind}Arn")
        : LookupResult.Unknown;

    public async Task<LookupResult> FindListenerAsync(GraphResource listener)
    {
        var listeners = await FindBalancerResourceAsync("Listener", "LoadBalancerArn", listener.Text("loadBalancerArn") ?? "");
        return IdsOf(listeners.Where(each => Text(each, "Port") == $"{listener.Number("port")}"), "ListenerArn");
    }

    /// <summary>
    /// Finds a private hosted zone by its name, which is unique within a VPC. The owner is identified by the zone's comment instead of its
    /// tags, because an interrupted update may have created the zone without tagging it.
    /// </summary>
    public async Task<LookupResult> FindZoneAsync(GraphResource zone)
    {
        if (zone.Input("vpcs") is not { ValueKind: JsonValueKind.Array } vpcs || vpcs.GetArrayLength() == 0) return LookupResult.Unknown;

        using var http = createSignedClient("route53");
        var path = $"2013-04-01/hostedzonesbyvpc?vpcid={Uri.EscapeDataString($"{vpcs[0].GetProperty("vpcId")}")}&vpcregion={region}";
        var pages = await Pages.ReadAllAsync(ReadPageAsync, zones => Text(zones.Parent, "NextToken"));
        var found = pages.Elements().FirstOrDefault(each => Text(each, "Name")?.TrimEnd('.') == zone.Text("name"));
        if (Text(found, "HostedZoneId") is not { } id) return new([]);

        var comment = await new HostedZone(http, id, cancellation).CommentAsync();
        return new(comment == zone.Text("comment") ? [id] : []);

        Task<XElement> ReadPageAsync(string? token) => HostedZone.GetAsync(
            http, token is null ? path : $"{path}&nexttoken={Uri.EscapeDataString(token)}", "HostedZoneSummaries", cancellation);
    }

    /// <summary>
    /// Finds a KMS key by its description. Returns "unknown" unless the description ends with the cluster's name, because a more general
    /// description could match somebody else's key.
    /// </summary>
    public async Task<LookupResult> FindKeyAsync(GraphResource key)
    {
        var description = key.Text("description") ?? "";
        if (key.Text("tags", TaggedInstances.ClusterTag) != description.Split(' ')[^1]) return LookupResult.Unknown;

        return new(await kms().KeysDescribedAsAsync(description, cancellation));
    }

    private async Task<List<XElement>> QueryEc2Async(string action, params (string Name, string Value)[] filters)
    {
        var fields = new Dictionary<string, string>();
        foreach (var (position, (name, value)) in filters.Index())
            (fields[$"Filter.{position + 1}.Name"], fields[$"Filter.{position + 1}.Value.1"]) = (name, value);

        using var http = createSignedClient(QueryApi.Ec2.Service);
        var pages = await QueryApi.Ec2.PagesAsync(http, action, fields, $"{action}Response", cancellation);
        return [.. pages.Elements().Elements()];
    }

    private async Task<IEnumerable<XElement>> FindBalancerResourceAsync(string kind, string field, string value)
    {
        using var http = createSignedClient(QueryApi.LoadBalancing.Service);
        var found = await QueryApi.LoadBalancing.FindAsync(
            http, $"Describe{kind}s", [new(field, value)], $"{kind}s", ["LoadBalancerNotFound", "TargetGroupNotFound"], cancellation);
        return found?.Elements() ?? [];
    }

    // EC2 continues to list a deleted resource and its tags for a while.
    private static bool IsDeleted(XElement item) =>
        DeletedStates.Contains(Text(item, "state") ?? Text(item, "status") ?? Text(item, "serviceState"), StringComparer.OrdinalIgnoreCase);

    private static LookupResult IdsOf(IEnumerable<XElement> items, string idField) =>
        new([.. items.Select(item => Text(item, idField)).OfType<string>()]);
}
