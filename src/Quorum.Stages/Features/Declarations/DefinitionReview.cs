using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Features.Declarations.Checks;

namespace Quorum.Features.Declarations;

/// <summary>Validates a definition as far as possible without a cluster.</summary>
internal sealed partial class DefinitionReview(SourceFile file, Version version)
{
    public const string SecretReferenceProblem = "refers to a secret, which Elasticsearch would store and show as plain text";

    private const string CommonFields = "version _meta{} deprecated";
    private const string TemplateFields = "settings{} mappings{} aliases{} lifecycle{} data_stream_options{}";

    private static readonly Dictionary<Kind, string> FieldSpecByKind = new()
    {
        [Kind.Ilm] = "policy{}!",
        [Kind.Pipeline] = $"processors[]! on_failure[] description field_access_pattern {CommonFields}",
        [Kind.Component] = $"template{{}}! {CommonFields}",
        [Kind.Template] = "index_patterns! template{} composed_of priority data_stream{} allow_auto_create "
            + $"ignore_missing_component_templates {CommonFields}",
        [Kind.Index] = IndexFileReview.Fields,
        [Kind.Synonyms] = SynonymsReview.Fields,
        [Kind.Script] = ScriptReview.Fields,
        [Kind.Slm] = SnapshotPolicyReview.Fields,
        [Kind.Role] = RoleReview.Fields,
    };

    private readonly FieldCheck _fields = new(file, version);

    public static bool IsSsmReference(JsonNode? value) =>
        value is JsonValue && $"{value}".StartsWith("ssm:", StringComparison.Ordinal) && $"{value}".Contains('/');

    /// <returns>Null when the file is refused.</returns>
    public Definition? Read(Id id, JsonNode? body)
    {
        CheckName(id, body);
        if (id.Kind == Kind.Template) file.ReadLinesAsItems(body, "index_patterns", "composed_of");
        if (id.Kind == Kind.Role && body is JsonObject role) new RoleReview(file, _fields).Normalize(role);
        if (!_fields.Check(body, $"{id}", FieldSpecByKind[id.Kind])) return null;

        var definition = new Definition(id, body!, file.LocationOf(body!)) { Version = version };
        if (body!["template"] is { } template) CheckTemplate(template);
        if (body["priority"] is { } priority) CheckPriority(priority);
        if (id.Kind == Kind.Ilm) new LifecycleReview(file, _fields).Check(body["policy"]!);
        if (id.Kind == Kind.Slm) new SnapshotPolicyReview(file, _fields, version).Check(body);
        if (id.Kind == Kind.Role) new RoleReview(file, _fields).Check(body);
        if (id.Kind == Kind.Index) new IndexFileReview(file).Check(id.Name, body.AsObject());
        if (id.Kind == Kind.Synonyms) new SynonymsReview(file, _fields).Check(body.AsObject());
        if (id.Kind == Kind.Script) new ScriptReview(file, _fields).Check(body["script"]!);
        CheckPatterns(definition);
        foreach (var (path, value) in JsonTree.Leaves(body)) CheckSecret(path, value);

        return file.IsRefused ? null : definition;
    }

    private void CheckName(Id id, JsonNode? body)
    {
        if (id.Name.StartsWith('.'))
            file.Refuse(body, "names that begin with a dot are reserved for Elasticsearch", "choose another name");
        else if (!ValidName().IsMatch(id.Name))
            file.Refuse(body, $"{id} has an invalid name", "use up to 100 letters, digits and . _ - @");
        else if (id.Kind.IsTemplate && id.Name.Any(char.IsUpper))
            file.Refuse(body, "a template's name must be in lower case", $"name it {id.Name.ToLowerInvariant()}");

        if (id.IsQuorums) file.Refuse(body, "names that begin with quorum are reserved", "choose another name");
    }

    private void CheckPriority(JsonNode priority)
    {
        if (!ulong.TryParse($"{priority}", out _))
            file.Refuse(priority, "priority is not a whole number of at least 0", "write a value such as 200");
    }

    private void CheckPatterns(Definition definition)
    {
        var patterns = definition.Body["index_patterns"];
        file.RefuseEach(patterns, IndexPattern.ProblemWith);
        if (!definition.Matches("quorum-")) return;

        file.Refuse(patterns, "the pattern also matches the indices quorum-*, which Quorum uses to verify a roll", "narrow the pattern");
    }

    private void CheckSecret(string path, JsonNode? value)
    {
        if (IsSsmReference(value))
        {
            file.Refuse(value, $"{path} {SecretReferenceProblem}", "delete the reference from this file");
            return;
        }

        // Inside a list, such as a pipeline's processors, a name like "password" is a document field or a lookup key, not a secret.
        var isInList = path.Contains('[');
        var hasSecretName = path.Split('.')[^1] is "password" or "secret_key" or "api_key";
        if (value is JsonValue && hasSecretName && !isInList)
            file.Refuse(value, $"{path} is a secret", "delete it; Elasticsearch would store and show it as plain text");
    }

    private void CheckTemplate(JsonNode template)
    {
        if (_fields.Check(template, "template", TemplateFields)) new MappingReview(file).Check(template["mappings"]);
    }

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._@-]{0,99}\z")]
    private static partial Regex ValidName();
}
