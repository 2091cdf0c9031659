using System.Text.Json;
using Quorum.Base.Input.Text;
using Quorum.Foundation;
using Quorum.Rollout.Versions;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// The repository's own list of known Elasticsearch versions. It replaces Quorum's built-in list, unless the built-in list is newer.
/// </summary>
internal static class KnownVersionsFile
{
    public const string Name = "images/known-versions.json";

    /// <exception cref="StageException">The file exists, but is unreadable or invalid.</exception>
    public static KnownVersions OrBuiltIn(string root)
    {
        var teamList = Read(root);
        return teamList is null || IsOlderThanBuiltIn(teamList) ? KnownVersions.Default : teamList;
    }

    /// <summary>Returns the reason why the file is ignored, or null if the file is used or does not exist.</summary>
    public static string? WhyUnused(string root)
    {
        var teamList = Read(root);
        if (teamList is null || !IsOlderThanBuiltIn(teamList)) return null;

        return $"{Name} is not used: its \"asOf\" date is {teamList.AsOf}, "
            + $"and Quorum's built-in list is newer ({KnownVersions.Default.AsOf}); update or delete the file";
    }

    private static bool IsOlderThanBuiltIn(KnownVersions teamList) => string.CompareOrdinal(teamList.AsOf, KnownVersions.Default.AsOf) < 0;

    private static KnownVersions? Read(string root)
    {
        var file = Path.Combine(root, Name);
        try
        {
            return File.Exists(file) ? KnownVersions.Parse(JsonText.ReadFile(file)) : null;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new StageException(
                $"{Name} cannot be used: {LockFile.Why(error)}",
                $"correct it, or restore it with {ShellCommand.Of($"git checkout -- {Name}")}",
                error);
        }
    }
}
