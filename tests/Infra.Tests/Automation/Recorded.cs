using System.Formats.Tar;
using System.IO.Compression;

namespace Infra.Tests.Automation;

/// <summary>What Pulumi 3.259 answered in the life of one stack. tests/cases/README.md lists the numbers.</summary>
internal static class Recorded
{
    public const string Cluster = "quorum-staging", Account = "123456789012", Region = "eu-central-1";

    private static readonly Dictionary<string, string> Files = Unpack();

    /// <param name="part">One of exit, stderr, events and state.</param>
    public static string Text(int number, string part) => Files.GetValueOrDefault($"{number:00}.{part}", "");

    private static Dictionary<string, string> Unpack()
    {
        var archive = typeof(Recorded).Assembly.GetManifestResourceStream("pulumi-answers.tgz")!;
        using var reader = new TarReader(new GZipStream(archive, CompressionMode.Decompress));
        var files = new Dictionary<string, string>();
        while (reader.GetNextEntry() is { } entry) files[entry.Name] = new StreamReader(entry.DataStream ?? Stream.Null).ReadToEnd();
        return files;
    }
}
