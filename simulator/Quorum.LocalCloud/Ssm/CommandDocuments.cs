using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ssm;

/// <summary>The account's own documents, those of the applied graph: schema 2.2, one step that runs a shell script.</summary>
internal sealed class CommandDocuments(World world) : IStatePart
{
    public const string Type = "aws:ssm/document:Document";
    private SortedDictionary<string, string> _contents = new(StringComparer.Ordinal);

    public string Name => "ssm-documents";

    /// <summary>From now on there are these documents and no others. Under the world's lock.</summary>
    internal void Replace(IEnumerable<(string Name, string Content)> documents)
    {
        _contents = new(documents.ToDictionary(document => document.Name, document => document.Content), StringComparer.Ordinal);
        world.State.Changed(Name);
    }

    /// <param name="nameOrArn">As SendCommand takes it.</param>
    public CommandDocument? Find(string nameOrArn)
    {
        var own = $"arn:aws:ssm:{world.Region}:{World.Account}:document/";
        var name = nameOrArn.StartsWith(own, StringComparison.Ordinal) ? nameOrArn[own.Length..] : nameOrArn;
        return _contents.TryGetValue(name, out var content) ? new(name, JsonNode.Parse(content)!.AsObject()) : null;
    }

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _contents);

    public void Read(JsonElement json) =>
        _contents = new(json.Deserialize<Dictionary<string, string>>() ?? throw new JsonException("it is empty"), StringComparer.Ordinal);
}

/// <summary>One document; what it does not have is refused by its name.</summary>
internal sealed partial record CommandDocument(string Name, JsonObject Content)
{
    private const string SchemaVersion = "2.2", Action = "aws:runShellScript", DefaultSeconds = "3600";

    /// <summary>Name of the step, as GetCommandInvocation says it.</summary>
    public string Step => (string?)Only["name"] ?? "";

    private JsonObject Only
    {
        get
        {
            var step = Content["mainSteps"] is JsonArray { Count: 1 } steps ? steps[0]!.AsObject() : [];
            return (string?)Content["schemaVersion"] == SchemaVersion && (string?)step["action"] == Action
                ? step
                : throw new AwsException(
                    "InvalidDocument",
                    $"The document {Name} is not modelled by the embedded AWS: it must have a single {Action} step and use schema "
                        + $"{SchemaVersion}."
                );
        }
    }

    /// <summary>The script with the parameters put in, as they are: nothing is quoted.</summary>
    /// <exception cref="AwsException">A parameter is missing, unknown, or not as the document allows.</exception>
    public (string Script, int Seconds) Fill(IReadOnlyDictionary<string, IReadOnlyList<string>> given)
    {
        var put = Substitution(given);
        var inputs = Only["inputs"]!.AsObject();
        var script = string.Join('\n', inputs["runCommand"]!.AsArray().Select(line => put((string)line!)));
        return (script, int.Parse(put((string?)inputs["timeoutSeconds"] ?? DefaultSeconds), CultureInfo.InvariantCulture));
    }

    /// <summary>Checks the parameters, and gives what puts them into a text of the document.</summary>
    public Func<string, string> Substitution(IReadOnlyDictionary<string, IReadOnlyList<string>> given)
    {
        var known = Content["parameters"] as JsonObject ?? [];
        foreach (var name in given.Keys)
            if (!known.ContainsKey(name)) throw Invalid($"Parameter \"{name}\" is not defined in the document.");
        var values = known.ToDictionary(one => one.Key, one => Checked(one.Key, one.Value!.AsObject(), given.GetValueOrDefault(one.Key)));
        return text => Place.Replace(text, place => values.GetValueOrDefault(place.Groups["name"].Value) ?? place.Value);
    }

    private static string Checked(string name, JsonObject definition, IReadOnlyList<string>? given)
    {
        if (given is { Count: > 1 }) throw Invalid($"Parameter \"{name}\" is a String and takes one value.");
        var value = given is [var one] ? one : (string?)definition["default"] ?? throw Invalid($"Parameter \"{name}\" requires a value.");
        if (definition["allowedValues"] is JsonArray allowed && !allowed.Any(each => (string?)each == value))
            throw Invalid($"Parameter \"{name}\" has a value that is not among its allowed values.");
        if ((string?)definition["allowedPattern"] is { } pattern && !Regex.IsMatch(value, pattern, RegexOptions.CultureInvariant))
            throw Invalid($"Parameter \"{name}\" does not match {pattern}.");
        return value;
    }

    private static AwsException Invalid(string message) => new("InvalidParameters", message);

    [GeneratedRegex(@"\{\{ *(?<name>[A-Za-z0-9]+) *\}\}")]
    private static partial Regex Place { get; }
}
