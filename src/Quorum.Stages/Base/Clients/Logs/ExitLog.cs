using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Logs;

/// <summary>Finds the log line that explains why a container exited.</summary>
internal static class ExitLog
{
    private const int MaxLength = 400;
    private const string CausedBy = "Caused by: ";
    private const string EntryPointPrefix = "quorum-entrypoint: ";
    private const string FatalAtBootPhrase = "fatal exception while booting";
    private const string FatalInThreadPhrase = "fatal error in thread";
    private const string OutOfMemory = "java.lang.OutOfMemoryError";

    /// <summary>Phrases that mark a log line as the cause of a failure, with the most informative first.</summary>
    private static readonly string[] CausePhrases =
        [OutOfMemory, "bootstrap check failure", "Unrecognized VM option", CausedBy, "Exception: ", FatalAtBootPhrase, "Error: ", "ERROR"];

    /// <returns>Null when no line gives a cause.</returns>
    public static string? Cause(IEnumerable<string> log)
    {
        var lines = log.SelectMany(ToPlainLines).Select(line => line.Trim()).Where(line => line.Length > 0).ToList();

        // The entry point also logs normal progress, so its message counts as the cause only if it is the last line of the log.
        var endsInEntryPoint = lines.Count > 0 && lines[^1].StartsWith(EntryPointPrefix, StringComparison.Ordinal);
        var found = endsInEntryPoint ? lines[^1] : FindElasticsearchCause(lines);
        if (found is null) return null;

        // Elasticsearch 7 writes a stack trace as a JSON array, one element a line.
        if (found.StartsWith('"')) found = found.Split("\"stacktrace\": [")[^1].Trim('"', ',');

        var cause = Redaction.Shared.Apply(found.Split(CausedBy)[^1]);
        return Words.Cut(cause, MaxLength, mark: "");
    }

    private static string? FindElasticsearchCause(List<string> lines)
    {
        // Exceptions before the fatal one are skipped, because they did not stop the node.
        var fatalLineIndex = lines.FindLastIndex(line =>
            line.Contains(FatalAtBootPhrase, StringComparison.Ordinal) || line.Contains(FatalInThreadPhrase, StringComparison.Ordinal));

        // The launcher ends every failure with "ERROR: Elasticsearch died" or the like, which gives no cause.
        var finalLines = lines
            .Skip(fatalLineIndex)
            .Where(line => !line.StartsWith("ERROR: Elasticsearch ", StringComparison.Ordinal))
            .ToList();

        return CausePhrases
            .Select(phrase => finalLines.FindLast(line => line.Contains(phrase, StringComparison.Ordinal)))
            .FirstOrDefault(line => line is not null);
    }

    /// <summary>Converts a JSON log entry to plain lines. Elastic's images log an entire stack trace in one line of JSON.</summary>
    private static string[] ToPlainLines(string line)
    {
        try
        {
            var entry = line.StartsWith('{') ? JsonNode.Parse(line) as JsonObject : null;
            if (entry is null) return [line];

            var level = entry["log.level"] ?? entry["level"];
            return $"{level} {entry["message"]}\n{entry["error.stack_trace"]}".Split('\n');
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            return [line];
        }
    }
}
