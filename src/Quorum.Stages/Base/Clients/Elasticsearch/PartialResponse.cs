using System.Text.Json;
using static Quorum.Foundation.JsonPaths;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>
/// Detects partial responses. Elasticsearch returns 200 even if some nodes or shards failed, and reports the failures only in fields of the
/// body. The transport checks every response for these fields.
/// </summary>
internal static class PartialResponse
{
    public const string Shards = "_shards";
    public const string TimedOut = "timed_out";
    public const string Errors = "errors";
    public const string ErrorCount = "error_count";

    /// <summary>
    /// The top-level response fields that can report a failure, each with a function that checks the field. The function returns an error
    /// message, or null if nothing failed.
    /// </summary>
    private static readonly Dictionary<string, Func<JsonElement, string?>> FailureChecksByField = new(StringComparer.Ordinal)
    {
        ["_nodes"] = DescribeFailedNodes,
        ["nodes_credentials"] = value => DescribeFailedNodes(ElementAt(value, "_nodes")),
        [Shards] = FailedShards,
        ["reload_analyzers_details"] = value => FailedShards(ElementAt(value, Shards)) is { } failed
            ? $"{failed} to load the synonyms"
            : null,
        [TimedOut] = FailsWhen(JsonValueKind.True, "the request timed out"),
        ["terminated_early"] = FailsWhen(JsonValueKind.True, "the request was terminated early"),
        ["acknowledged"] = FailsWhen(JsonValueKind.False, "not every node confirmed the change in time"),
        [Errors] = FailsWhen(JsonValueKind.True, "some of the items failed"),
        [ErrorCount] = value => Number(value) > 0 ? $"{Number(value)} of the items failed" : null,
        ["failures"] = value => DescribeFailureCount(value, "items"),
        ["node_failures"] = value => DescribeFailureCount(value, "nodes"),
        ["task_failures"] = value => DescribeFailureCount(value, "tasks"),
    };

    /// <param name="ignoredFields">Fields to ignore because the caller checks them itself.</param>
    /// <returns>A description of what is missing, or null if the response is complete or is not a JSON object.</returns>
    public static string? WhatIsMissing(ReadOnlySpan<byte> response, IReadOnlyList<string> ignoredFields)
    {
        try
        {
            return Scan(response, ignoredFields);
        }
        catch (Exception unreadable) when (unreadable is JsonException or InvalidOperationException)
        {
            // Invalid JSON is reported later, by the caller that parses the body.
            return null;
        }
    }

    /// <summary>Parses only the fields that report failures, because a response such as the cluster state can be many megabytes.</summary>
    private static string? Scan(ReadOnlySpan<byte> response, IReadOnlyList<string> ignoredFields)
    {
        // Mappings and documents can be nested deeper than the reader's default allows.
        var reader = new Utf8JsonReader(response, new JsonReaderOptions { MaxDepth = int.MaxValue });
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject) return null;

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            if (ignoredFields.Contains(name) || !FailureChecksByField.TryGetValue(name, out var check))
            {
                reader.Skip();
                continue;
            }

            var message = check(JsonElement.ParseValue(ref reader));
            if (message is not null) return message;
        }
        return null;
    }

    private static Func<JsonElement, string?> FailsWhen(JsonValueKind kind, string message) =>
        value => value.ValueKind == kind ? message : null;

    private static string? DescribeFailedNodes(JsonElement header)
    {
        var failed = Number(ElementAt(header, "failed"));
        if (failed == 0) return null;

        var countText = $"{failed} of {Number(ElementAt(header, "total"))} nodes failed";
        var failures = ElementAt(header, "failures");
        if (Length(failures) == 0) return countText;

        var cause = failures[0];
        while (ElementAt(cause, "caused_by").ValueKind == JsonValueKind.Object) cause = ElementAt(cause, "caused_by");
        return $"{countText}: {ElementAt(cause, "type")}: {ElementAt(cause, "reason")}";
    }

    /// <summary>Reports how many shards failed. The failure reasons are omitted because they may quote a document.</summary>
    private static string? FailedShards(JsonElement header)
    {
        var total = Number(ElementAt(header, "total"));
        var failed = Number(ElementAt(header, "failed"));

        // In a search, every shard in "total" must succeed. In other calls, "total" also counts unassigned copies, so fewer successes are
        // normal.
        var isSearch = ElementAt(header, "skipped").ValueKind == JsonValueKind.Number;
        if (isSearch) failed = Math.Max(failed, total - Number(ElementAt(header, "successful")));

        return failed > 0 ? $"{failed} of {total} shards failed" : null;
    }

    private static string? DescribeFailureCount(JsonElement failures, string pluralNoun) =>
        Length(failures) > 0 ? $"{Length(failures)} of the {pluralNoun} failed" : null;

    private static long Number(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number) ? number : 0;

    private static int Length(JsonElement list) => list.ValueKind == JsonValueKind.Array ? list.GetArrayLength() : 0;
}
