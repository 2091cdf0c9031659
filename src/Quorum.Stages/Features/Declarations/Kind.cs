using System.Text.Json.Nodes;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>A kind of definition that <c>cluster/</c> can declare, such as a role or an index template.</summary>
/// <param name="Folder">The name of the folder for this kind, or of its single file without the extension.</param>
/// <param name="WrapperField">The field that holds the definition in Elasticsearch's response.</param>
internal sealed record Kind(string Folder, string Noun, string Api, string? WrapperField = null)
{
    /// <summary>The size limit for word lists and mappings. An indented ECS mapping has about half a MiB.</summary>
    private const int LargeFileLimit = 2 << 20;

    public static readonly Kind
        Setting = new("settings", "setting", "/_cluster/settings"),
        Ilm = new("ilm", "lifecycle policy", "/_ilm/policy", "policy"),
        Synonyms = new("synonyms", "synonym set", "/_synonyms") { PlainExtension = ".txt", MaxBytes = LargeFileLimit },
        Script = new("scripts", "stored script", "/_scripts") { PlainExtension = ".mustache" },
        Pipeline = new("ingest", "ingest pipeline", "/_ingest/pipeline"),
        Component = new("component-templates", "component template", "/_component_template", "component_template")
        {
            MaxBytes = LargeFileLimit,
        },
        Template = new("index-templates", "index template", "/_index_template", "index_template") { MaxBytes = LargeFileLimit },
        Index = new("indices", "index", Api: "") { MaxBytes = LargeFileLimit },
        Slm = new("slm", "snapshot policy", "/_slm/policy", "policy"),
        Role = new("roles", "role", "/_security/role"),
        User = new("users", "user", "/_security/user"),
        UnmanagedUser = User with { Noun = "native user" };

    /// <summary>
    /// The parts of an existing data stream that follow its template. They have no file: the folder is their field in a template, and the
    /// wrapper is their field in the cluster state.
    /// </summary>
    public static readonly Kind
        StreamLifecycle = new("lifecycle", "the lifecycle of data stream", "/_data_stream", "lifecycle"),
        StreamOptions = new("data_stream_options", "the options of data stream", "/_data_stream", "options");

    /// <summary>The order in which the kinds are applied. Each comes after the kinds that it may refer to.</summary>
    public static readonly Kind[] InApplyOrder = [Setting, Slm, Ilm, Synonyms, Script, Pipeline, Component, Template, Role, User];

    /// <summary>The kinds that have files. An index holds data, so it is applied last, and by rules of its own.</summary>
    public static readonly Kind[] WithFiles = [.. InApplyOrder, Index];

    public static readonly string[] ServerGeneratedFields =
    [
        "created_date", "created_date_millis", "modified_date", "modified_date_millis",
        "transient_metadata", "username",
    ];

    /// <summary>The extension of files that contain raw synonym rules or a raw search template instead of a request body.</summary>
    public string? PlainExtension { get; private init; }

    public int MaxBytes { get; private init; } = TextFile.MaxBytes;

    public bool IsOfAStream => this == StreamLifecycle || this == StreamOptions;

    /// <summary>True for an index template and for a component template.</summary>
    public bool IsTemplate => this == Template || this == Component;

    public bool SharesOneFile => this == Setting || this == User;

    /// <summary>Whether Quorum applies this kind of definition as the superuser, instead of as its restricted deploy user.</summary>
    /// <remarks>
    /// The required permissions are too powerful for the deploy user:
    /// A lifecycle policy runs with its author's permissions, so the author must be allowed to delete indices.
    /// Anyone who can write roles or users can gain any permission.
    /// Templates can add any alias, pipelines and scripts can change documents, and synonyms change search results.
    /// </remarks>
    public bool NeedsSuperuser => this != Setting && this != Slm;

    public bool IsPlainTextFile(string path) => Path.GetExtension(path).Equals(PlainExtension, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the definitions in a GET response, each in the form that a PUT accepts.</summary>
    public IEnumerable<Definition> Read(JsonObject response)
    {
        var entries = response[$"{WrapperField}s"] is JsonArray list
            ? list.Select(entry => KeyValuePair.Create($"{entry!["name"]}", (JsonNode?)entry))
            : response;

        foreach (var (name, entry) in entries)
        {
            var unwrapped = WrapperField is null ? entry : entry![WrapperField];
            var body = unwrapped!.DeepClone().AsObject();
            foreach (var fieldName in ServerGeneratedFields) body.Remove(fieldName);

            // The PUT request for a lifecycle policy needs the outer "policy" field.
            if (this == Ilm) body = new JsonObject { ["policy"] = body };
            yield return new(new(this, name), body);
        }
    }
}

internal sealed record Id(Kind Kind, string Name)
{
    public string Path => $"{Kind.Api}/{Uri.EscapeDataString(Name)}{(Kind.IsOfAStream ? $"/_{Kind.WrapperField}" : "")}";

    /// <summary>The kind and the name for a list. A name that somebody chose in the cluster may contain a line break.</summary>
    public string DisplayName => Words.OneLine(ToString());

    public bool IsQuorums => Name.Split('-', '_')[0] == "quorum";

    /// <summary>Elasticsearch and Fleet leave the definitions with this suffix to the user, and include them in their own.</summary>
    public bool IsCustom => Name.EndsWith("@custom", StringComparison.Ordinal);

    public override string ToString() => $"{Kind.Noun} {Name.ReplaceLineEndings(" ")}";
}
