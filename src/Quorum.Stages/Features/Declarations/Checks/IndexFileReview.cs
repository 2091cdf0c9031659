using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Declarations.Known;
using Quorum.Features.Declarations.Simulation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Validates a file of <c>cluster/indices</c>.</summary>
internal sealed class IndexFileReview(SourceFile file)
{
    public const string Fields = "settings{} mappings{} aliases{}";
    public const string WhyNoPolicy = "a policy would delete or replace the index, and its age would start again at each rebuild";

    private static readonly Vocabulary Generated = new(IndexDefinition.InternalSettings);

    /// <summary>Also removes what a pasted GET response has beyond the definition: the generated settings, and the alias itself.</summary>
    public void Check(string name, JsonObject body)
    {
        if (name.Any(char.IsUpper) || name.Contains('@'))
            file.Refuse(body, "the name must be in lower case, and without @", $"name it {name.ToLowerInvariant().Replace('@', '-')}");

        foreach (var (alias, options) in body["aliases"] as JsonObject ?? [])
        {
            if (alias != name || options is not JsonObject { Count: 0 })
                file.Refuse(options ?? body, $"the alias {alias} cannot be declared", "delete it; the file's name is the only alias");
        }

        foreach (var (path, value) in JsonTree.Leaves(body["settings"] ?? new JsonObject())) CheckSetting(path, value ?? body);
        new MappingReview(file).Check(body["mappings"]);

        body.Remove("aliases");
        var settings = TemplateComposition.Flatten(body["settings"]);
        if (settings.Select(setting => setting.Key).Where(Generated.Contains).ToList() is not [_, ..] generated) return;

        foreach (var setting in generated) settings.Remove(setting);
        body["settings"] = settings;
    }

    private void CheckSetting(string path, JsonNode place)
    {
        var parts = path.Split('.') is ["index", .. var rest] ? rest : path.Split('.');
        if (parts is ["lifecycle", ..])
            file.Refuse(place, $"{path} cannot be declared, because {WhyNoPolicy}", "delete it; data that expires needs a data stream");
        else if (parts is ["blocks", ..] or ["hidden"])
            file.Refuse(place, $"{path} cannot be declared, because a rebuild sets and removes it", "delete it");
    }
}
