using System.Collections;
using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.Runtime;

namespace Quorum.ApiModels;

/// <summary>
/// Validates requests against botocore's API model of an AWS service. The SDKs check very few of the model's limits themselves.
/// </summary>
internal sealed class ApiModel(JsonNode model)
{
    private static readonly Lazy<string> BotocorePath = new(FindBotocore);
    private static readonly ConcurrentDictionary<string, ApiModel> ModelCache = new();

    /// <summary>Loads a service's model, or skips the test if botocore is not installed.</summary>
    /// <param name="service">The service's name in botocore.</param>
    public static ApiModel Of(string service)
    {
        Assert.SkipWhen(BotocorePath.Value == "", "AWS's API models are not installed: python3 -m pip install botocore");
        return ModelCache.GetOrAdd(service, name => new(WithNewerMembers(Load(name, "service-2.json*"))));
    }

    /// <summary>Adds what AWS has introduced since botocore 1.43.11, as the reference of the SDK for .NET describes it.</summary>
    private static JsonNode WithNewerMembers(JsonNode service)
    {
        if (service["shapes"]!["FilterLogEventsRequest"]?["members"] is { } members)
            members["startFromHead"] ??= new JsonObject { ["shape"] = "StartFromHead" };

        return service;
    }

    /// <summary>Returns AWS's first example of an operation, with its <c>input</c> and <c>output</c>.</summary>
    public static JsonNode Example(string service, string operation)
    {
        _ = Of(service);
        return Load(service, "examples-1.json*")["examples"]![operation]![0]!;
    }

    /// <summary>Returns a value from the model's protocol metadata, e.g. <c>targetPrefix</c>.</summary>
    public string Metadata(string name) => $"{model["metadata"]![name]}";

    /// <summary>Returns the reasons why AWS would reject a request. String values are omitted, because they may be secret.</summary>
    public IEnumerable<string> Problems(string operation, JsonNode request) => Problems(Input(operation), request, operation, true);

    /// <summary>Validates one member of a request. Required members may be missing, because the sender can still add them.</summary>
    /// <param name="path">The operation's name and the path to the member, joined by dots. A list needs no index.</param>
    public IEnumerable<string> MemberProblems(string path, JsonNode value)
    {
        var steps = path.Split('.');
        return Problems(steps.Skip(1).Aggregate(Input(steps[0]), Member), value, path, false);
    }

    public IEnumerable<string> Problems(AmazonWebServiceRequest request) =>
        Problems(request.GetType().Name[..^"Request".Length], Json(request)!);

    /// <summary>Converts an SDK request to JSON, omitting the members that are not set.</summary>
    public static JsonNode? Json(object? value) => value switch
    {
        null => null,
        string or ConstantClass => $"{value}",
        DateTime time => new DateTimeOffset(time).ToUnixTimeMilliseconds(),
        ValueType => JsonSerializer.SerializeToNode(value),
        IDictionary map => Members(map.Keys.Cast<string>().Select(key => (key, map[key]))),
        IList list => new JsonArray([.. list.Cast<object>().Select(Json)]),
        _ => Members(value.GetType().GetProperties().Select(property => (MemberName(property), property.GetValue(value)))),
    };

    /// <summary>The SDK for S3 has its own name for the model's member <c>Bucket</c>.</summary>
    private static string MemberName(PropertyInfo property) =>
        property is { Name: "BucketName", DeclaringType.Namespace: "Amazon.S3.Model" } ? "Bucket" : property.Name;

    private static JsonObject Members(IEnumerable<(string Name, object? Value)> members) =>
        new(members.Where(each => each.Value is not null).Select(each => KeyValuePair.Create(each.Name, Json(each.Value))));

    private JsonNode? Input(string operation) => Shape(model["operations"]![operation]?["input"]);

    private JsonNode? Shape(JsonNode? reference) => reference is null ? null : model["shapes"]![$"{reference["shape"]}"];

    // Ignore case, because the SDK and Pulumi capitalize member names differently.
    private JsonNode? Member(JsonNode? shape, string name) => Shape((Shape(shape?["member"]) ?? shape)?["members"]?.AsObject()
        .FirstOrDefault(member => member.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value);

    private IEnumerable<string> Problems(JsonNode? shape, JsonNode value, string path, bool checkRequired)
    {
        if (shape is null) return [$"{path} does not exist"];
        return ($"{shape["type"]}", value) switch
        {
            ("structure", JsonObject members) => (checkRequired ? Texts(shape["required"]) : [])
                .Except(members.Select(each => each.Key), StringComparer.OrdinalIgnoreCase).Select(name => $"{path}.{name} is required")
                .Concat(members.SelectMany(each => Problems(Member(shape, each.Key), each.Value!, $"{path}.{each.Key}", checkRequired))),
            ("list", JsonArray items) => RangeProblems(items.Count, "a count of")
                .Concat(items.SelectMany(item => ChildProblems("member", item!))),
            ("map", JsonObject pairs) => RangeProblems(pairs.Count, "a count of")
                .Concat(pairs.SelectMany(pair => ChildProblems("key", pair.Key).Concat(ChildProblems("value", pair.Value!)))),
            ("string", JsonValue) => RangeProblems($"{value}".Length, "a length of").Concat(TextProblems(shape, $"{value}", path)),
            ("integer" or "long" or "double" or "timestamp", _) when value.GetValueKind() == JsonValueKind.Number =>
                RangeProblems(double.Parse($"{value}", CultureInfo.InvariantCulture), "the value"),
            ("boolean", _) when $"{value}" is "true" or "false" => [],
            var (type, _) => [$"{path} is no {type}"],
        };

        IEnumerable<string> ChildProblems(string part, JsonNode inner) => Problems(Shape(shape[part]), inner, path, checkRequired);

        IEnumerable<string> RangeProblems(double number, string label) => number < (double?)shape["min"] || number > (double?)shape["max"]
            ? [$"{path} has {label} {number}, outside {shape["min"]}..{shape["max"]}"]
            : [];
    }

    private static IEnumerable<string> TextProblems(JsonNode shape, string text, string path)
    {
        if (shape["enum"] is { } values && !Texts(values).Contains(text)) yield return $"{path} is not in its enumeration";
        if ((string?)shape["pattern"] is not { } pattern) yield break;
        // Java reads a surrogate pair as one character; .NET does not.
        var dotNetPattern = pattern.Replace(@"\uD800\uDC00-\uDBFF\uDFFF", @"\uD800-\uDFFF", StringComparison.Ordinal);
        if (!Regex.IsMatch(text, $@"\A(?:{dotNetPattern})\z")) yield return $"{path} does not match {pattern}";
    }

    private static IEnumerable<string> Texts(JsonNode? list) => list?.AsArray().Select(item => $"{item}") ?? [];

    private static JsonNode Load(string service, string pattern)
    {
        var newest = Directory.GetDirectories(Path.Combine(BotocorePath.Value, "data", service)).Max(StringComparer.Ordinal)!;
        using var file = File.OpenRead(Directory.GetFiles(newest, pattern).Single());
        using Stream json = Path.GetExtension(file.Name) == ".gz" ? new GZipStream(file, CompressionMode.Decompress) : file;
        return JsonNode.Parse(json)!;
    }

    private static string FindBotocore()
    {
        try
        {
            using var python = Process.Start(new ProcessStartInfo("python3", ["-c", "import botocore; print(botocore.__path__[0])"])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            return python.StandardOutput.ReadToEnd().Trim();
        }
        catch (Win32Exception)
        {
            return "";
        }
    }
}
