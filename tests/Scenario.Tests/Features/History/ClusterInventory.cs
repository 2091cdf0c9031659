using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Declarations;

namespace Quorum.Scenarios.Features.History;

/// <summary>
/// Everything that a deployment could remove from a cluster, read independently of Quorum's guards. Each item has an amount: snapshots per
/// day for a schedule, days for a retention, and 1 for a slot, user, key, disabled login or definition. Retentions are recognized by their
/// field names, so new ones are covered automatically.
/// </summary>
internal sealed partial class ClusterInventory
{
    private readonly Dictionary<string, double> _amounts = [];
    private readonly HashSet<string> _networks = [];

    public static async Task<ClusterInventory> ReadAsync(Lab lab)
    {
        var inventory = new ClusterInventory();
        foreach (var service in (await lab.TasksBySlotAsync()).Keys) inventory._amounts[service] = 1;

        var stack = AppliedGraph.Read(lab.Settings)!.Graph;
        var snapshots = StackSlots.Of(stack)!.SnapshotPlan;
        inventory._amounts["snapshots a day"] = TimeSpan.FromDays(1) / snapshots.Primary.Period;
        if (snapshots.Bucket is not null) inventory._amounts["backups a day"] = TimeSpan.FromDays(1) / snapshots.Backup.Period;

        foreach (var resource in stack.Resources)
        {
            if (resource.Type == "aws:lb/loadBalancer:LoadBalancer") inventory._amounts[$"the load balancer {resource.Name}"] = 1;
            if (resource.Text("cidrIpv4") is { } cidr && IsConfiguredIngress(resource)) inventory._networks.Add(cidr);
            inventory.AddRetentions(resource.Name, JsonNode.Parse(resource.Inputs.GetRawText()));
        }

        var settings = (await lab.GetAsync("/_cluster/settings?flat_settings=true"))["persistent"]!.AsObject();
        foreach (var (name, _) in settings.Where(setting => !setting.Key.StartsWith(AppliedRecord.Prefix, StringComparison.Ordinal)))
            inventory._amounts[$"setting {name}"] = 1;

        foreach (var kind in Kind.InApplyOrder.Except([Kind.Setting, Kind.Synonyms, Kind.Script]))
            foreach (var definition in kind.Read((await lab.GetAsync(kind.Api)).AsObject())) inventory.Add(definition);

        var sets = (await lab.GetAsync("/_synonyms"))["results"]!.AsArray();
        foreach (var set in sets) inventory._amounts[$"synonym set {set!["synonyms_set"]}"] = 1;

        var scripts = (await lab.GetAsync("/_cluster/state/metadata"))["metadata"]!["stored_scripts"] as JsonObject;
        foreach (var (name, _) in scripts ?? []) inventory._amounts[$"stored script {name}"] = 1;

        var keys = (await lab.GetAsync("/_security/api_key"))["api_keys"]!.AsArray();
        foreach (var key in keys.Where(key => $"{key!["invalidated"]}" != "true")) inventory._amounts[$"key {key!["id"]}"] = 1;
        return inventory;
    }

    /// <summary>
    /// Lists the items that are missing or smaller in a later state. A removed retention is not a loss, because the data is then kept
    /// forever.
    /// </summary>
    public List<string> LostIn(ClusterInventory later) =>
    [
        .. from item in _amounts
           where later._amounts.GetValueOrDefault(item.Key, RetentionPath.IsMatch(item.Key) ? item.Value : 0) < item.Value
           select item.Key,
        .. _networks.Except(later._networks).Concat(later._networks.Except(_networks)).Select(cidr => $"the rule for {cidr}"),
    ];

    private static bool IsConfiguredIngress(GraphResource rule) => rule.Type == AwsTypes.IngressRule && !rule.Name.StartsWith("endpoints-");

    private void Add(Definition definition)
    {
        var isEnabled = $"{definition.Body["enabled"]}" != "false";
        _amounts[isEnabled ? $"{definition.Id}" : $"the end of {definition.Id}"] = 1;
        if (isEnabled && (definition.Id.Kind == Kind.User || definition.Id.Kind == Kind.Role))
            _amounts[$"the rights {definition.Hash} of {definition.Id}"] = 1;

        AddRetentions($"{definition.Id}", definition.Body);
    }

    private void AddRetentions(string path, JsonNode? node)
    {
        if (node is JsonObject fields)
            foreach (var (name, value) in fields) AddRetentions($"{path}.{name}", value);
        else if (node is JsonArray items)
            foreach (var (index, item) in items.Index()) AddRetentions($"{path}.{index}", item);
        else if (RetentionPath.IsMatch(path) && double.TryParse($"{node}".TrimEnd('d'), CultureInfo.InvariantCulture, out var days))
            _amounts[path] = days;
    }

    [GeneratedRegex(@"retention|days$|delete\.min_age$", RegexOptions.IgnoreCase)]
    private static partial Regex RetentionPath { get; }
}
