using System.Text.Encodings.Web;
using System.Text.Json;
using Quorum.Foundation;

namespace Quorum.Base.Running.Unfinished;

/// <summary>Converts the list of unfinished commands to and from JSON, with the newest entry first.</summary>
internal static class WorkText
{
    private static readonly JsonSerializerOptions Format =
        new(JsonFormats.Strict) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the list as JSON. SSM refuses a value with two opening braces in a row, so the second brace is escaped.</summary>
    public static string Write(IReadOnlyList<WorkRecord> records) =>
        JsonSerializer.Serialize(records, Format).Replace("{{", @"{\u007B", StringComparison.Ordinal);

    /// <returns>Null if the text is not a valid record.</returns>
    public static IReadOnlyList<WorkRecord>? Read(string text) =>
        RecordStore.Parse<WorkRecord[]>(text, Format) is { } records && records.All(IsValid) ? records : null;

    /// <summary>
    /// Shortens the list of unfinished commands until it fits into an SSM parameter. First, commands with very long command lines lose
    /// their options. If that is not enough, the oldest commands are dropped.
    /// </summary>
    public static IReadOnlyList<WorkRecord> TrimToFit(IReadOnlyList<WorkRecord> records)
    {
        var kept = records.ToList();
        while (!RecordStore.Fits(Write(kept)))
        {
            var longest = kept.MaxBy(work => BytesOf([work]))!;
            var shortened = longest with { Options = null, Settings = [] };
            var isWorthShortening = BytesOf([longest]) - BytesOf([shortened]) > RecordStore.MaxBytes / 8;
            if (isWorthShortening) kept[kept.IndexOf(longest)] = shortened;
            else kept.RemoveAt(kept.Count - 1);
        }

        return kept;
    }

    private static int BytesOf(IReadOnlyList<WorkRecord> records) => System.Text.Encoding.UTF8.GetByteCount(Write(records));

    // The command read from SSM is printed for a person to copy into a shell, so accept only a plain target name.
    private static bool IsValid(WorkRecord? work) =>
        work is { Command.Length: > 0 }
        && work.Command.All(char.IsAsciiLetter)
        && (work.Options ?? []).Concat(work.Settings).All(option => option is not null);
}
