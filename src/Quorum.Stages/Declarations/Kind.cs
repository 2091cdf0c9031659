using System.Text.Json.Nodes;
using Quorum.Input.Text;

namespace Quorum.Declarations;

/// <summary>A kind of thing that <c>cluster/</c> declares.</summary>
/// <param name="Folder">Its folder, or its file without the extension.</param>
/// <param name="Wrapper">The field that holds the definition in Elasticsearch's answer.</param>
internal sealed record Kind(string Folder, string Noun, string Api, string? Wrapper = null)
{
    public static readonly Kind
        Setting = new("settings", "setting", "/_cluster/settings"),
        Ilm = new("ilm", "lifecycle policy", "/_ilm/policy", "policy"),
        Synonyms = new("synonyms", "synonym set", "/_synonyms") { PlainExtension = ".txt", MaxBytes = 2 << 20 },
        Script = new("scripts", "stored script", "/_scripts") { PlainExtension = ".mustache" },
        Pipeline = new("ingest", "ingest pipeline", "/_ingest/pipeline"),
        Component = new("component-templates", "component template", "/_component_template", "component_template"),
        Template = new("index-templates", "index template", "/_index_template", "index_template"),
        Slm = new("slm", "snapshot policy", "/_slm/policy", "policy"),
        Role = new("roles", "role", "/_security/role"),
        User = new("users", "user", "/_security/user"),
        OtherUser = User with { Noun = "native user" };

    /// <summary>The order in which the kinds are applied. Each comes after the kinds that it may refer to.</summary>
    public static readonly Kind[] InOrder = [Setting, Slm, Ilm, Synonyms, Script, Pipeline, Component, Template, Role, User];

    public static readonly string[] SetByElasticsearch =
    [
        "created_date", "created_date_millis", "modified_date", "modified_date_millis",
        "transient_metadata", "username",
    ];

    /// <summary>Ends the name of a file that has only the rules or the template, and not the body of a request.</summary>
    public string? PlainExtension { get; private init; }

    public int MaxBytes { get; private init; } = TextFile.MaxBytes;

    public bool IsOneFile => this == Setting || this == User;

    /// <summary>
    /// Whether applying this kind needs rights that the deploy user must not have. A lifecycle policy runs with the
    /// rights of its author, who must be allowed to delete indices. Whoever writes roles or users can take every
    /// right. A template can give people's indices any alias, a pipeline or a script can change their documents, and
    /// synonyms change what they find.
    /// </summary>
    public bool NeedsSuperuser => this != Setting && this != Slm;

    public bool IsPlain(string path) => Path.GetExtension(path).Equals(PlainExtension, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the definitions in the answer of a GET, each in the form that a PUT accepts.</summary>
    public IEnumerable<Definition> Read(JsonObject answer)
    {
        var entries = answer[$"{Wrapper}s"] is JsonArray list
            ? list.Select(entry => KeyValuePair.Create($"{entry!["name"]}", (JsonNode?)entry))
            : answer;

        foreach (var (name, entry) in entries)
        {
            var unwrapped = Wrapper is null ? entry : entry![Wrapper];
            var body = unwrapped!.DeepClone().AsObject();
            foreach (var added in SetByElasticsearch) body.Remove(added);

            // The PUT of a lifecycle policy needs the wrapper.
            if (this == Ilm) body = new JsonObject { ["policy"] = body };
            yield return new(new(this, name), body);
        }
    }
}

internal sealed record Id(Kind Kind, string Name)
{
    public string Path => $"{Kind.Api}/{Uri.EscapeDataString(Name)}";

    public bool IsQuorums => Name.Split('-', '_')[0] == "quorum";

    public override string ToString() => $"{Kind.Noun} {Name.ReplaceLineEndings(" ")}";
}
