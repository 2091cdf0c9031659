using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Knows which analyzers exist, and rejects a template whose mapping refers to another one.</summary>
internal static class Analyzers
{
    /// <summary>The analyzers that Elasticsearch and Elastic's plugins provide.</summary>
    private static readonly Vocabulary BuiltIn = new(
        "default standard simple whitespace stop keyword pattern fingerprint snowball classic arabic armenian basque",
        "bengali brazilian bulgarian catalan chinese cjk czech danish dutch english estonian finnish french galician",
        "german greek hindi hungarian indonesian irish italian latvian lithuanian norwegian persian portuguese",
        "romanian russian serbian sorani spanish swedish thai turkish",
        "icu_analyzer kuromoji* nori polish smartcn ukrainian");

    /// <param name="settings">The full names of an index's settings.</param>
    public static bool IsDefined(string name, IEnumerable<string> settings) =>
        BuiltIn.Contains(name) || settings.Any(key => key.StartsWith($"index.analysis.analyzer.{name}.", StringComparison.Ordinal));

    /// <summary>Checks that a component template is valid by itself, and that all stored index templates remain valid with it.</summary>
    public static void ValidateComponent(ClusterState state, string name, JsonNode body)
    {
        RequireAnalyzersDefined([body]);

        var components = Definitions.Of(state, Definitions.Component);
        components[name] = body;
        foreach (var template in Definitions.Of(state, Definitions.Template).Values)
            ValidateTemplate(components, template);
    }

    public static void ValidateTemplate(Dictionary<string, JsonNode> components, JsonNode template)
    {
        var parts = Definitions.AsStrings(template["composed_of"]).Select(name => components.GetValueOrDefault(name));
        RequireAnalyzersDefined([.. parts.OfType<JsonNode>(), template]);
    }

    private static void RequireAnalyzersDefined(JsonNode[] parts)
    {
        var settings = parts.SelectMany(part => RestCall.Flatten(part["template"]?["settings"]).Keys).ToList();

        // If several templates map the same field, the later template takes precedence.
        var mapping = new Dictionary<string, string?>();
        foreach (var (path, value) in parts.SelectMany(part => RestCall.Flatten(part["template"]?["mappings"])))
            mapping[path] = value;

        foreach (var (path, name) in mapping)
        {
            var isAnalyzer = path.Split('.') is ["properties", .., "analyzer" or "search_analyzer"];
            if (isAnalyzer && name is not null && !IsDefined(name, settings))
                throw RestError.Argument($"analyzer [{name}] has not been configured in mappings");
        }
    }
}
