using System.Text.Json;
using System.Text.RegularExpressions;

namespace Build.Tests.Documents;

/// <summary>The tracked <c>.nuke/build.schema.json</c>: what completion and editors know of the build.</summary>
internal static class BuildSchema
{
    private static readonly HashSet<string> OfTheEngine =
    [
        "Continue", "Help", "Host", "NoLogo", "Partition", "Plan", "Profile", "Root", "Skip", "Target", "Verbosity",
    ];

    private static readonly JsonElement Properties = Read();

    public static IReadOnlySet<string> Targets { get; } =
        Properties.GetProperty("Target")
            .GetProperty("items")
            .GetProperty("enum")
            .EnumerateArray()
            .Select(name => name.GetString()!)
            .ToHashSet();

    /// <summary>Names and descriptions of this build's own parameters.</summary>
    public static IReadOnlyDictionary<string, string> Parameters { get; } = Properties.EnumerateObject()
        .Where(parameter => !OfTheEngine.Contains(parameter.Name))
        .ToDictionary(parameter => parameter.Name, parameter => parameter.Value.GetProperty("description").GetString()!);

    /// <summary>Targets and parameters that only Quorum's own repository has.</summary>
    public static IReadOnlySet<string> OfTheWorkshop { get; } =
        Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "workshop", "Quorum.Workshop"), "I*.cs")
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), @" (\w+) => (_ => _|TryGetValue)"))
            .Select(member => member.Groups[1].Value)
            .ToHashSet();

    private static JsonElement Read()
    {
        using var schema = JsonDocument.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, ".nuke", "build.schema.json")));
        return schema.RootElement.GetProperty("definitions").GetProperty("build").GetProperty("properties").Clone();
    }
}
