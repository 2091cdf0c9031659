using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;

namespace Infra.Tests.Automation;

/// <summary>
/// Responses recorded from Pulumi 3.259 over the lifetime of one stack. tests/cases/README.md lists the recordings by number.
/// </summary>
internal static class Recorded
{
    public const string Cluster = "quorum-staging", Account = "123456789012", Region = "eu-central-1";

    private static readonly Dictionary<string, string> Files = Unpack();

    /// <param name="part">The part of the recording to return: "exit", "stderr", "events" or "state".</param>
    public static string Text(int number, string part) => Files.GetValueOrDefault($"{number:00}.{part}", "");

    /// <summary>
    /// Returns the steps in the events of one kind. Each entry has the operation, the resource's name, and which of the old and new states
    /// are present.
    /// </summary>
    public static IEnumerable<string> Steps(int number, string kind) =>
        from line in Text(number, "events").Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let step = JsonNode.Parse(line)![kind]?["metadata"]
        where step is not null
        let states = ((string[])["old", "new"]).Where(state => step[state] is not null)
        select $"{step["op"]} {$"{step["urn"]}".Split("::")[^1]} {string.Join('+', states)}";

    private static Dictionary<string, string> Unpack()
    {
        var archive = typeof(Recorded).Assembly.GetManifestResourceStream("pulumi-answers.tgz")!;
        using var reader = new TarReader(new GZipStream(archive, CompressionMode.Decompress));
        var files = new Dictionary<string, string>();
        while (reader.GetNextEntry() is { } entry) files[entry.Name] = new StreamReader(entry.DataStream ?? Stream.Null).ReadToEnd();
        return files;
    }
}
