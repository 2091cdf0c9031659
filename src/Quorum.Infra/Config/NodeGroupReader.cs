using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorum.Infra.Config;

/// <summary>
/// Parses the JSON of <see cref="InfraConfig.NodeGroups"/>. Records and skips each invalid value, and continues parsing.
/// </summary>
internal sealed class NodeGroupReader
{
    public const string Key = "nodeGroups";
    private const int MaxLength = 16 * 1024, MaxShownLength = 60;
    private const string Example = """{ "Roles": "data_hot data_content", "PerZone": 2 }""";

    private static readonly JsonDocumentOptions LenientJson = new()
    {
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    public NodeGroupReader(string text)
    {
        if (text.Length > MaxLength)
        {
            AddProblem($"({text.Length} characters)", $"expected at most {MaxLength} characters");
            return;
        }

        try
        {
            using var json = JsonDocument.Parse(text, LenientJson);
            foreach (var group in Members(json.RootElement, "")) ReadGroup(group.Name, group.Value);
            IsReadable = true;
        }
        // JSON that is not an object, or that contains an unpaired surrogate, throws InvalidOperationException or ArgumentException.
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            AddProblem(
                text,
                $$"""expected a JSON object of groups, e.g. { "master": { "Roles": "master" }, "hot": {{Example}} }""");
        }
    }

    public List<NodeGroup> Groups { get; } = [];

    public List<ConfigProblem> Problems { get; } = [];

    public bool IsReadable { get; }

    private void ReadGroup(string name, JsonElement json)
    {
        if (!MatchesFully(name, NodeGroup.NamePattern))
        {
            AddProblem(
                name,
                "expected a group name of up to 20 lower-case letters, digits and single hyphens, "
                    + "beginning with a letter, e.g. hot");
        }

        if (json.ValueKind != JsonValueKind.Object)
        {
            AddProblem($"{name}={json}", $"expected an object, e.g. {Example}");
            return;
        }

        var group = new NodeGroup(name);
        foreach (var member in Members(json, $"{name}.")) ReadKey(group, member);

        if (group is { PerZone: not null, Count: not null }) AddProblem(name, "expected PerZone or Count, not both");
        if (group is { Roles: null, Name: not (NodeGroup.Data or NodeGroup.Master) })
        {
            AddProblem(
                $"{name}.Roles", "must be set, e.g. \"data_hot data_content\", or [] for nodes that only coordinate");
        }

        Groups.Add(group);
    }

    private void ReadKey(NodeGroup group, JsonProperty member)
    {
        var path = $"{group.Name}.{member.Name}";
        var property = NodeGroup.Keys.FirstOrDefault(key => key.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase));
        if (property is null)
        {
            AddProblem(path, $"expected one of the keys {string.Join(", ", NodeGroup.Keys.Select(key => key.Name))}");
            return;
        }

        if (member.Value.ValueKind != JsonValueKind.Null) property.SetValue(group, Value(property, path, member.Value));
    }

    private object? Value(PropertyInfo key, string path, JsonElement json)
    {
        var text = $"{json}".Trim();
        var assignment = $"{path}={text}";
        return key.Name switch
        {
            nameof(NodeGroup.Roles) => Roles(path, json),
            nameof(NodeGroup.Attributes) when json.ValueKind == JsonValueKind.Object => Attributes(path, json),
            nameof(NodeGroup.Attributes) => AddProblem(assignment, """expected an object, e.g. { "storage": "fast" }"""),
            nameof(NodeGroup.InstanceType) => InstanceType(assignment, text.ToLowerInvariant()),
            nameof(NodeGroup.LoadBalancer) => Flag(assignment, text),
            nameof(NodeGroup.Heap) => HeapMiB(assignment, text),
            _ => Number(assignment, text, key.GetCustomAttribute<RangeAttribute>()!),
        };
    }

    private object? InstanceType(string assignment, string text)
    {
        var expectation = InfraConfigValidator.InstanceTypeProblem(text);
        return expectation is null ? text : AddProblem(assignment, $"expected {expectation}");
    }

    private object? Flag(string assignment, string text) =>
        bool.TryParse(text, out var flag) ? flag : AddProblem(assignment, "expected true or false");

    private object? HeapMiB(string assignment, string text)
    {
        if (!MatchesFully(text, NodeGroup.HeapPattern)) return AddProblem(assignment, "expected a size like 4g or 1536m");

        var number = int.Parse(text[..^1], CultureInfo.InvariantCulture);
        return text[^1] is 'g' or 'G' ? number * 1024 : number;
    }

    private object? Number(string assignment, string text, RangeAttribute range)
    {
        // Accept 300.0 as 300, because JSON treats them as the same number.
        var isWhole = int.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number);
        if (isWhole && range.IsValid(number)) return number;

        return AddProblem(assignment, $"expected a whole number from {range.Minimum} to {range.Maximum}");
    }

    /// <returns>The roles in a fixed order, so that writing them in another order does not restart the nodes.</returns>
    private string[] Roles(string path, JsonElement json)
    {
        var text = json.ValueKind == JsonValueKind.Array ? string.Join(' ', json.EnumerateArray()) : $"{json}";
        var roles = Regex.Split(text.ToLowerInvariant(), @"[\s,+;]").Where(role => role.Length > 0).ToList();
        if (roles is [] or [SlotSpec.CoordinatingOnly]) return [SlotSpec.CoordinatingOnly];

        foreach (var unknown in roles.Except(NodeRole.All))
            AddProblem($"{path}={unknown}", $"expected a role that Elasticsearch knows: {string.Join(", ", NodeRole.All)}");
        if (roles.Contains(NodeRole.VotingOnly) && !roles.Contains(NodeRole.Master))
            AddProblem($"{path}={text}", "voting_only needs the role master too");

        return [.. NodeRole.All.Intersect(roles).DefaultIfEmpty(SlotSpec.CoordinatingOnly)];
    }

    private Dictionary<string, string> Attributes(string path, JsonElement json)
    {
        var attributes = new Dictionary<string, string>();
        foreach (var member in Members(json, $"{path}."))
        {
            var name = member.Name;
            var kind = member.Value.ValueKind;
            var value = kind == JsonValueKind.String ? member.Value.GetString()! : member.Value.GetRawText();

            // Node attributes are passed as environment variables. Elasticsearch reads them only if their names are in lower case.
            if (!MatchesFully(name, "[a-z][a-z0-9_]{0,63}"))
                AddProblem($"{path}.{name}", "expected a name of up to 64 lower-case letters, digits and _");
            else if (name == "zone")
                AddProblem($"{path}.{name}", "expected another name: the attribute zone is reserved for the slot's availability zone");
            else if (kind == JsonValueKind.Null || !MatchesFully(value, "[A-Za-z0-9_.:/-]{1,128}"))
                AddProblem($"{path}.{name}={value}", "expected 1 to 128 letters, digits and _ . : / -");
            else
                attributes[name] = value;
        }

        return attributes;
    }

    private IEnumerable<JsonProperty> Members(JsonElement json, string prefix)
    {
        foreach (var sameNameMembers in json.EnumerateObject().GroupBy(member => member.Name, StringComparer.OrdinalIgnoreCase))
        {
            if (sameNameMembers.Count() > 1) AddProblem(prefix + sameNameMembers.Key, "this key is given twice; remove the duplicate");
            yield return sameNameMembers.First();
        }
    }

    /// <returns>Always null, which the caller uses instead of the invalid value.</returns>
    private object? AddProblem(string input, string expectation)
    {
        // This package does not depend on Foundation, so it cannot call Words.Cut.
        var line = new StringInfo(input.ReplaceLineEndings(" "));
        var shown = line.LengthInTextElements > MaxShownLength ? $"{line.SubstringByTextElements(0, MaxShownLength)}…" : line.String;
        Problems.Add(new(Key, shown, expectation));
        return null;
    }

    private static bool MatchesFully(string text, string pattern) => Regex.IsMatch(text, $@"^{pattern}\z");
}
