using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>A node's response, with the parts that must be the same on a real and a simulated node.</summary>
/// <param name="warnings">The <c>Warning</c> headers. A response to HEAD has no body, so only they can explain an error.</param>
internal sealed partial class NodeResponse(int status, string text, string warnings)
{
    private const string NotModelledMessage = "not modelled by the embedded Elasticsearch";

    private readonly JsonObject? _json = text.StartsWith('{') ? JsonNode.Parse(text) as JsonObject : null;

    /// <summary>The status code. A bulk or multi-get returns 200 even if items fail, so its first item's status is used.</summary>
    public int Status => (int?)FirstBulkItem?["status"] ?? StatusOfFailedDocument ?? status;

    public bool IsSuccess => Status < 300;

    public bool IsDenial => Status is 401 or 403;

    /// <summary>True if the simulator explicitly reports that it does not support the request.</summary>
    public bool IsNotModelled => $"{Reason} {warnings}".Contains(NotModelledMessage, StringComparison.Ordinal);

    public string Reason => Error is JsonObject error ? $"{error["reason"]}" : $"{Error}";

    public string ErrorType => $"{(Error as JsonObject)?["type"]}";

    /// <summary>The test indices that a successful response mentions.</summary>
    public IReadOnlyList<string> Indices =>
        IsSuccess ? [.. Fixture.Indices.Where(index => text.Contains(index, StringComparison.Ordinal))] : [];

    /// <summary>The denied action and the privileges that would grant it. Empty if no action was denied.</summary>
    public string MissingPrivilege
    {
        get
        {
            var refusal = UnauthorizedPattern().Match(Reason);
            if (!refusal.Success) return "";

            var privileges = refusal.Groups["privileges"].Value.Split(',').Order(StringComparer.Ordinal);
            return $"{refusal.Groups["action"]} [{string.Join(',', privileges)}]";
        }
    }

    private JsonNode? FirstBulkItem => Field("items")?[0]?.AsObject().Single().Value;

    private JsonNode? FirstDocumentError => (Field("docs") as JsonArray)?.FirstOrDefault()?["error"];

    private JsonNode? Error => FirstBulkItem?["error"] ?? FirstDocumentError ?? Field("error");

    private int? StatusOfFailedDocument => FirstDocumentError?["type"]?.ToString() switch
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
        const int maxLength = 160;
        if (IsSuccess) return $"{Status} {string.Join(',', Indices)} {Field("username")}".TrimEnd();
        if (MissingPrivilege.Length > 0) return $"{Status} {MissingPrivilege}";
        return $"{Status} {Reason[..Math.Min(Reason.Length, maxLength)]}";
    }

    [GeneratedRegex(@"^action \[(?<action>\S+)\] is unauthorized (.* privileges \[(?<privileges>[^\]]*)\]$)?")]
    private static partial Regex UnauthorizedPattern();
}
