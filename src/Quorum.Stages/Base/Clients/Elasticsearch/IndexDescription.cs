using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The mappings, settings and aliases of an index.</summary>
/// <param name="Aliases">The options of each alias, by its name.</param>
internal sealed record IndexDescription(string Name, IndexDefinition Definition, JsonObject Aliases)
{
    public IndexSettings Settings { get; } =
        new(Name, Definition.Settings.ToDictionary(setting => setting.Key, setting => $"{setting.Value}"));
}
