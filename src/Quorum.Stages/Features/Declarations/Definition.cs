using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;
using Quorum.Features.Logins;

namespace Quorum.Features.Declarations;

/// <summary>A template, policy, role or the like: as a file declares it, or as the cluster stores it.</summary>
/// <param name="Location">The file and line. It is empty for a definition that the cluster stores.</param>
internal sealed record Definition(Id Id, JsonNode Body, string Location = "")
{
    /// <summary>Fleet names a policy after its data stream. A team's copy has another name, but keeps Fleet's mark.</summary>
    private static readonly Vocabulary FleetPolicies = new("*-*.*_policy logs-endpoint.*");

    /// <summary>The account of a declared user. It is null for every other definition.</summary>
    public Account? Account { get; init; }

    /// <summary>The name of the SSM parameter that holds a new user's password, relative to the cluster's SSM path.</summary>
    public string? InitialPasswordParameter { get; init; }

    /// <summary>The profile that the file is named after, or null if the file is for all profiles.</summary>
    public string? Profile { get; init; }

    /// <summary>Whether this is a stored user that was disabled because its entry was removed from <c>users.yml</c>.</summary>
    public bool IsDisabled { get; init; }

    /// <summary>Whether this is a stored user whose own metadata says that it came from <c>users.yml</c>.</summary>
    public bool IsDeclaredLogin { get; init; }

    /// <summary>The Elasticsearch version that the file was validated for, or null if the definition was read from the cluster.</summary>
    public Version? Version { get; init; }

    /// <summary>
    /// For an entry of <c>users.yml</c>: which of its two Elasticsearch user names (<c>NAME-a</c> and <c>NAME-b</c>, which alternate at
    /// each password rotation) somebody has disabled by hand.
    /// </summary>
    public IReadOnlyList<string> DisabledUsers { get; init; } = [];

    /// <summary>
    /// For an entry of <c>users.yml</c>: which of its Elasticsearch user names (<c>NAME-a</c>, <c>NAME-b</c>) somebody has overwritten by
    /// hand. The overwrite erased the metadata that marks the user as managed by Quorum.
    /// </summary>
    public IReadOnlyList<string> UnmarkedUsers { get; init; } = [];

    public string Hash => JsonTree.Hash(Body);

    /// <summary>Whether the definition comes with Elasticsearch, or belongs to another part of Quorum.</summary>
    public bool IsBuiltIn => Id.IsQuorums || Id.Name.StartsWith('.') || JsonTree.Leaves(Body).Any(MarksAsBuiltIn);

    public long Priority => long.TryParse($"{Body["priority"]}", out var priority) ? priority : 0;

    /// <summary>The settings, mappings and aliases that an index gets from this definition, or null.</summary>
    public JsonNode? IndexBody => Id.Kind == Kind.Index ? Body : Body["template"];

    public IEnumerable<string> IndexPatterns => JsonTree.Texts(Body["index_patterns"]);

    /// <summary>The component templates that this index template is composed of, in order.</summary>
    public IEnumerable<Id> Components => IdsIn(Kind.Component, "composed_of");

    /// <summary>The definitions that this one refers to by name, except those that it marks as optional.</summary>
    public IEnumerable<Id> References
    {
        get
        {
            if (Id.Kind == Kind.User || Id.Kind == Kind.UnmanagedUser) return IdsIn(Kind.Role, "roles");
            if (Id.Kind == Kind.Pipeline) return CalledPipelines().Concat(StoredScripts.CallsIn(Body).Select(call => call.Script));
            if (Id.Kind == Kind.Ilm) return AwaitedSnapshotPolicies();
            if (Id.Kind.IsTemplate || Id.Kind == Kind.Index) return TemplateReferences();
            return [];
        }
    }

    /// <summary>The definitions that this definition requires, such as an index template's component templates.</summary>
    /// <remarks>
    /// The list is empty for an ingest pipeline, whose references may be computed or optional.
    /// The list never contains synonym sets or snapshot policies, because <c>CompatibilityCheck</c> checks those separately.
    /// </remarks>
    public IEnumerable<Id> Dependencies => Id.Kind == Kind.Pipeline || Id.Kind == Kind.Setting || Id.Kind == Kind.Ilm
        ? []
        : References.Where(id => id.Kind != Kind.Synonyms && id.Name != Account?.OwnRole?.Name);

    /// <summary>Returns the components that exist, and then this definition. A later part overrides an earlier one.</summary>
    public List<Definition> PartsIn(IReadOnlyDictionary<Id, Definition> definitions) =>
        [.. Components.Select(id => definitions.GetValueOrDefault(id)).OfType<Definition>(), this];

    public bool Matches(string index) =>
        Id.Kind == Kind.Template && IndexPatterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, index, ignoreCase: false));

    public static Id? ReferenceInSetting(string indexSetting, string value)
    {
        if (value is "" or "_none") return null;

        return indexSetting switch
        {
            "index.lifecycle.name" or "lifecycle.name" => new(Kind.Ilm, value),
            "index.default_pipeline" or "default_pipeline" => new(Kind.Pipeline, value),
            "index.final_pipeline" or "final_pipeline" => new(Kind.Pipeline, value),
            _ when indexSetting.Split('.') is [.., "analysis", "filter", _, "synonyms_set"] => new(Kind.Synonyms, value),
            _ => null,
        };
    }

    private bool MarksAsBuiltIn((string Path, JsonNode? Value) leaf) => (leaf.Path, $"{leaf.Value}") switch
    {
        ("metadata._reserved", "true") => true,
        ("metadata.managed_by", "quorum") => true,
        _ when Id.IsCustom => false,
        ("_meta.managed_by", "fleet") => true,
        ("policy._meta.managed_by", "fleet") => FleetPolicies.Contains(Id.Name),
        ("_meta.managed" or "policy._meta.managed", "true") => BuiltIns.ManagedNames.Contains(Id.Name),
        _ => false,
    };

    private IEnumerable<Id> CalledPipelines() =>
        from leaf in JsonTree.Leaves(Body)
        where leaf.Path.EndsWith("].pipeline.name", StringComparison.Ordinal)
        let processor = leaf.Value?.Parent as JsonObject
        where $"{processor?["ignore_missing_pipeline"]}" != "true"
        select new Id(Kind.Pipeline, $"{leaf.Value}");

    private IEnumerable<Id> AwaitedSnapshotPolicies() =>
        from leaf in JsonTree.Leaves(Body)
        where leaf.Path.EndsWith(".actions.wait_for_snapshot.policy", StringComparison.Ordinal)
        select new Id(Kind.Slm, $"{leaf.Value}");

    private IEnumerable<Id> TemplateReferences()
    {
        var settings = JsonTree.Leaves(IndexBody?["settings"]);
        var usedBySettings = settings
            .SelectMany(leaf => JsonTree.Texts(leaf.Value).Select(value => ReferenceInSetting(leaf.Path, value)))
            .OfType<Id>();

        var optional = IdsIn(Kind.Component, "ignore_missing_component_templates");
        return usedBySettings.Concat(Components.Except(optional));
    }

    private IEnumerable<Id> IdsIn(Kind kind, string field) =>
        JsonTree.Texts(Body[field]).Select(name => new Id(kind, name));
}
