using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Simulation;
using Quorum.Features.Retentions;

namespace Quorum.Features.Declarations.Governing;

/// <summary>The lifecycles that one version of a cluster's definitions gives to an index or a data stream.</summary>
internal sealed class Lifecycles(IReadOnlyDictionary<Id, Definition> definitions)
{
    private readonly List<Definition> _templates =
        [.. definitions.Values.Where(each => each.Id.Kind == Kind.Template).OrderByDescending(template => template.Priority)];

    /// <summary>Returns the terms that one definition has by itself, without the components and policies that it names.</summary>
    public static RetentionTerms TermsOf(Kind kind, Dictionary<string, string> body)
    {
        if (kind == Kind.Ilm) return RetentionTerms.OfLifecyclePolicy(body);
        if (kind == Kind.Slm) return RetentionTerms.OfSnapshotPolicy(body);
        if (kind == Kind.Setting) return RetentionTerms.OfStream(new Dictionary<string, string>(), body.GetValueOrDefault(""), max: null);

        return new(body.Where(value => value.Key.Split('.') is ["template", not ("mappings" or "aliases"), ..] path
            && path.Contains("lifecycle")));
    }

    /// <summary>An absent policy deletes nothing.</summary>
    public RetentionTerms TermsOf(Id policy) => TermsOf(policy.Kind, JsonTree.Flatten(Find(policy)?.Body ?? new JsonObject()));

    public Definition? Find(Id id) => definitions.GetValueOrDefault(id);

    /// <summary>Returns the template that wins for an index or a data stream.</summary>
    public Definition? TemplateFor(string name) => _templates.Find(template => template.Matches(name));

    /// <summary>Returns a template's components and the template itself. Each overrides those before it.</summary>
    public List<Definition> PartsOf(Definition? template) => template?.PartsIn(definitions) ?? [];

    /// <summary>Returns the settings <c>index.lifecycle.*</c> that a template gives to a new index.</summary>
    public Dictionary<string, string> SettingsOf(Definition? template) => PartsOf(template)
        .SelectMany(part => TemplateComposition.Flatten(part.Body["template"]?["settings"]))
        .Where(setting => setting.Key.StartsWith("index.lifecycle.", StringComparison.Ordinal))
        .GroupBy(setting => setting.Key, setting => $"{setting.Value}")
        .Where(values => values.Last() != "")
        .ToDictionary(values => values.Key, values => values.Last());

    /// <summary>Returns the lifecycle or the options that a template gives to a new data stream, or null if it gives none.</summary>
    public JsonObject? SectionOf(Definition? template, Kind kind)
    {
        JsonObject? merged = null;
        foreach (var part in PartsOf(template).Select(part => part.Body["template"]).OfType<JsonObject>())
        {
            if (!part.TryGetPropertyValue(kind.Folder, out var section)) continue;

            // Each part's lifecycle is enabled unless that part says otherwise. A null resets the options, but not the lifecycle.
            if (section is JsonObject) merged?.Remove("enabled");
            if (section is JsonObject values) merged = Merge(merged ?? [], values);
            else if (kind == Kind.StreamOptions) merged = null;
        }

        return merged;
    }

    /// <summary>Merges field by field. A null removes the value that an earlier part has set.</summary>
    private static JsonObject Merge(JsonObject target, JsonObject part)
    {
        foreach (var (name, value) in part)
        {
            var next = value is JsonObject inner ? Merge(target[name]?.DeepClone() as JsonObject ?? [], inner) : value?.DeepClone();
            if (next is null or JsonObject { Count: 0 }) target.Remove(name);
            else target[name] = next;
        }

        return target;
    }
}
