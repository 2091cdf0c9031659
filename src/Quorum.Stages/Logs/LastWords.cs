using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Logs;

/// <summary>Finds the line of a container's log that says why it ended.</summary>
internal static class LastWords
{
    private const int MaxLength = 400;
    private const string CausedBy = "Caused by: ", EntryPoint = "quorum-entrypoint: ", Fatal = "fatal exception while booting";

    /// <summary>The most telling first.</summary>
    private static readonly string[] Marks =
        ["bootstrap check failure", "Unrecognized VM option", CausedBy, "Exception: ", Fatal, "Error: ", "ERROR"];

    /// <returns>Null when no line tells.</returns>
    public static string? Cause(IEnumerable<string> log)
    {
        var lines = log.SelectMany(Plain).Select(line => line.Trim()).Where(line => line.Length > 0).ToList();
        // The entry point also tells what goes well. Its line is the cause only when nothing ran after it.
        var found = lines is [.., var last] && last.StartsWith(EntryPoint, StringComparison.Ordinal) ? last : OfElasticsearch(lines);
        if (found is null) return null;
        // Elasticsearch 7 writes a stack trace as a JSON array, one element a line.
        if (found.StartsWith('"')) found = found.Split("\"stacktrace\": [")[^1].Trim('"', ',');
        var cause = Redaction.Shared.Apply(found.Split(CausedBy)[^1]);
        return cause[..Math.Min(cause.Length, MaxLength)];
    }

    private static string? OfElasticsearch(List<string> lines)
    {
        // Exceptions before the fatal one were survived. The launcher ends every failure with "ERROR: Elasticsearch died" or the like.
        var end = lines.Skip(lines.FindLastIndex(line => line.Contains(Fatal, StringComparison.Ordinal)))
            .Where(line => !line.StartsWith("ERROR: Elasticsearch ", StringComparison.Ordinal)).ToList();
        return Marks.Select(mark => end.FindLast(line => line.Contains(mark, StringComparison.Ordinal))).OfType<string>().FirstOrDefault();
    }

    /// <summary>Elastic's images log JSON, with the whole stack trace in one line.</summary>
    private static string[] Plain(string line)
    {
        try
        {
            if (!line.StartsWith('{') || JsonNode.Parse(line) is not JsonObject entry) return [line];
            return $"{entry["log.level"] ?? entry["level"]} {entry["message"]}\n{entry["error.stack_trace"]}".Split('\n');
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            return [line];
        }
    }
}
