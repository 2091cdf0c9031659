using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>The arguments, environment variables and files that <see cref="InputReader"/> reads.</summary>
/// <param name="ReadFile">Returns the text of a file by its full path, or null when there is no such file.</param>
internal sealed record InputSources(
    IReadOnlyList<string> Arguments,
    IReadOnlyDictionary<string, string> Variables,
    string WorkingFolder,
    Func<string, bool> FolderExists,
    Func<string, string?> ReadFile)
{
    public static InputSources OfThisProcess() => new(
        Environment.GetCommandLineArgs()[1..],
        RunEnvironment.OfProcess(),
        Environment.CurrentDirectory,
        Directory.Exists,
        ReadFromDisk);

    internal bool IsRoot(string folder) => FolderExists(Path.Combine(WorkingFolder, folder, ".nuke"));

    private static string? ReadFromDisk(string path)
    {
        if (!File.Exists(path)) return null;

        var text = TextFile.Decode(File.OpenRead(path), Limits.ParameterFileKiB << 10)
            ?? throw new IOException($"the file is larger than {Limits.ParameterFileKiB} KiB");
        return TextFile.FirstGarbledLine(text) is { } line
            ? throw new IOException($"line {line}: {TextFile.GarbledProblem}; {TextFile.GarbledRemedy}")
            : text;
    }
}
