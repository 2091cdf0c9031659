using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Stories.Real.Parity;

/// <summary>What a node answered, and the parts of it that two nodes must agree on.</summary>
/// <param name="warnings">The headers <c>Warning</c>. Only they can explain the answer to HEAD.</param>
internal sealed partial class Answer(int status, string text, string warnings)
{
    private const string OwnRefusal = "not modelled by the embedded Elasticsearch";

    private readonly JsonObject? _json = text.StartsWith('{') ? JsonNode.Parse(text) as JsonObject : null;

    /// <summary>A bulk or a multi-get answers 200 whatever became of its items. Here the first item decides.</summary>
    public int Status => (int?)Item?["status"] ?? StatusOfFailedDocument ?? status;

    public bool IsSuccess => Status < 300;

    public bool IsDenial => Status is 401 or 403;

    /// <summary>The simulator says, in its own name, that it lacks something.</summary>
    public bool IsNotModelled => $"{Reason} {warnings}".Contains(OwnRefusal, StringComparison.Ordinal);

    public string Reason => Error is JsonObject error ? $"{error["reason"]}" : $"{Error}";

    public string ErrorType => $"{(Error as JsonObject)?["type"]}";

    /// <summary>The indices of the trial that a successful answer tells of.</summary>
    public IReadOnlyList<string> Indices =>
        IsSuccess ? [.. Fixture.Indices.Where(index => text.Contains(index, StringComparison.Ordinal))] : [];

    /// <summary>The action that was refused, and the named privileges that would grant it. Empty for any other answer.</summary>
    public string MissingRight
    {
        get
        {
            var refusal = Refusal().Match(Reason);
            if (!refusal.Success) return "";

            var privileges = refusal.Groups["privileges"].Value.Split(',').Order(StringComparer.Ordinal);
            return $"{refusal.Groups["action"]} [{string.Join(',', privileges)}]";
        }
    }

    private JsonNode? Item => Field("items")?[0]?.AsObject().Single().Value;

    private JsonNode? FailedDocument => (Field("docs") as JsonArray)?.FirstOrDefault()?["error"];

    private JsonNode? Error => Item?["error"] ?? FailedDocument ?? Field("error");

    private int? StatusOfFailedDocument => FailedDocument?["type"]?.ToString() switch
    {
        null => null,
        "security_exception" => 403,
        "index_not_found_exception" => 404,
        _ => 400,
    };

    public JsonObject Fields => _json ?? [];

    public JsonNode? Field(string name) => _json?[name];

    public override string ToString()
    {
        const int longest = 160;
        if (IsSuccess) return $"{Status} {string.Join(',', Indices)} {Field("username")}".TrimEnd();
        if (MissingRight.Length > 0) return $"{Status} {MissingRight}";
        return $"{Status} {Reason[..Math.Min(Reason.Length, longest)]}";
    }

    [GeneratedRegex(@"^action \[(?<action>\S+)\] is unauthorized (.* privileges \[(?<privileges>[^\]]*)\]$)?")]
    private static partial Regex Refusal();
}
