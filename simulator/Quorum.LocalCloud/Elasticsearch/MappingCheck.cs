using System.Text.Json.Nodes;
using static Quorum.LocalCloud.Elasticsearch.MappingForm;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Rejects the mapping in a request if Elasticsearch could not parse it. A field's parameters are mostly not checked.</summary>
internal static class MappingCheck
{
    private static readonly string[] RootParameters =
    [
        Properties, "runtime", "dynamic", "dynamic_templates", "dynamic_date_formats", "date_detection", "numeric_detection", "enabled",
        "subobjects",
    ];

    /// <param name="settings">The names of the index's settings, which define its own analyzers.</param>
    public static void Require(RestCall call, JsonObject mappings, ICollection<string> settings)
    {
        // The names of metadata fields begin with an underscore, and plugins add their own.
        if (mappings.FirstOrDefault(each => !each.Key.StartsWith('_') && !RootParameters.Contains(each.Key)).Key is { } unknown)
            throw Unparsable($"Root mapping definition has unsupported parameters:  [{unknown} : {mappings[unknown]?.ToJsonString()}]");

        RequireFields(call, mappings, settings);
    }

    private static void RequireFields(RestCall call, JsonObject parent, ICollection<string> settings)
    {
        if ($"{parent["dynamic"] ?? true}".ToLowerInvariant() is not ("true" or "false" or "strict" or "runtime"))
            throw Unparsable($"Could not convert [dynamic] to boolean: [{parent["dynamic"]}]");

        foreach (var (name, value) in (parent[Properties] as JsonObject ?? []).Concat(parent[MultiFields] as JsonObject ?? []))
        {
            var field = value as JsonObject ?? throw Unparsable($"Expected map for property [fields] on field [{name}]");
            var isImplicitObject = field[Properties] is not null || (field.Count == 1 && field["enabled"] is not null);
            if (field["type"] is null && !isImplicitObject) throw Unparsable($"No type specified for field [{name}]");
            if (!DefinitionReader.AcceptsFieldType(call, TypeOf(field)))
                throw Unparsable($"No handler for type [{TypeOf(field)}] declared on field [{name}]");

            foreach (var parameter in (string[])["analyzer", "search_analyzer", "search_quote_analyzer"])
                if (field[parameter] is { } analyzer && !Analyzers.IsDefined($"{analyzer}", settings))
                    throw Unparsable($"analyzer [{analyzer}] has not been configured in mappings");

            RequireFields(call, field, settings);
        }
    }

    private static RestError Unparsable(string reason) => new(400, "mapper_parsing_exception", $"Failed to parse mapping: {reason}");
}
