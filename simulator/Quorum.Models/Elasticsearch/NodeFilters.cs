using System.IO.Enumeration;

namespace Quorum.Models.Elasticsearch;

/// <summary>The allocation filters of a cluster or an index: <c>require</c>, <c>include</c> and <c>exclude</c>.</summary>
internal sealed class NodeFilters
{
    private readonly (string Kind, string Attribute, string[] Values)[] _filters;

    /// <param name="prefix">The part of the setting name before <c>require</c>, <c>include</c> or <c>exclude</c>.</param>
    internal NodeFilters(string prefix, IEnumerable<KeyValuePair<string, string>> settings) => _filters =
    [
        .. from setting in settings
           where setting.Key.StartsWith(prefix, StringComparison.Ordinal) && setting.Key != IndexState.TierSetting
           let name = setting.Key[prefix.Length..].Split('.', 2)
           let values = setting.Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
           where name is ["require" or "include" or "exclude", _] && values.Length > 0
           select (name[0], name[1], values),
    ];

    internal static NodeFilters None { get; } = new("", []);

    /// <summary>Returns whether the node matches all required values, at least one included value, and no excluded value.</summary>
    internal bool Allows(ElasticsearchNode node)
    {
        bool? included = null;
        foreach (var (kind, attribute, values) in _filters)
        {
            var matchCount = CountMatches(node, attribute, values);
            if (kind == "include") included = included == true || matchCount > 0;
            else if (kind == "exclude" ? matchCount > 0 : matchCount < values.Length) return false;
        }
        return included ?? true;
    }

    private static int CountMatches(ElasticsearchNode node, string attribute, string[] patterns)
    {
        var value = attribute switch
        {
            "_name" => node.Name,
            "_id" => node.Id,
            "_ip" or "_host" or "_host_ip" or "_publish_ip" => node.Address,
            _ => node.Attributes.GetValueOrDefault(attribute),
        };
        return value is null ? 0 : patterns.Count(pattern => FileSystemName.MatchesSimpleExpression(pattern, value, ignoreCase: false));
    }
}
