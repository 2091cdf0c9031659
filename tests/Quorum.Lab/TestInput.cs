using System.Reflection;
using Quorum.Base.Input.Settings;

namespace Quorum.Testing;

/// <summary>Parses input in the test process, using the compiled build's targets and parameters and this repository's files.</summary>
internal static class TestInput
{
    public const string FileName = ".nuke/parameters.mine.json";

    /// <summary>The <c>Build</c> class of the compiled build.</summary>
    public static Type BuildType { get; } =
        Assembly.LoadFrom(Path.Combine(ProcessRun.Repository, "build", "bin", "Debug", "_build.dll")).GetType("Build")!;

    public static BuildShape Build { get; } =
        (BuildShape)BuildType.BaseType!.Assembly
            .GetType("Quorum.Build.Engine.BuildMembers")!
            .GetMethod("ShapeOf")!
            .Invoke(null, [BuildType])!;

    /// <param name="variables">Environment variables as NAME=VALUE, joined by |.</param>
    /// <param name="profileJson">The contents of a profile file. If specified, that profile is selected.</param>
    public static BuildInput Read(string line, string variables = "", string? profileJson = null) =>
        Read(line.Length == 0 ? [] : line.Split(' '), variables, profileJson);

    public static BuildInput Read(IReadOnlyList<string> arguments, string variables = "", string? profileJson = null)
    {
        var environment = variables.Split('|', StringSplitOptions.RemoveEmptyEntries)
            .Select(variable => variable.Split('=', 2))
            .ToDictionary(parts => parts[0], parts => parts[1]);
        if (profileJson is not null) environment["NUKE_PROFILE"] = "mine";
        return InputReader.Read(Build, new(arguments, environment, ProcessRun.Repository, Directory.Exists, Text));

        string? Text(string path) =>
            path.EndsWith(FileName, StringComparison.Ordinal) ? profileJson : File.Exists(path) ? File.ReadAllText(path) : null;
    }
}
