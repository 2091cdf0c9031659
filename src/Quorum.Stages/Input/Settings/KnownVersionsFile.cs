using System.Text.Json;
using Quorum.Foundation;
using Quorum.Input.Settings;
using Quorum.Rollout.Versions;

namespace Quorum.Settings;

/// <summary>The repository's own list of known versions. It replaces the built-in one, unless it is older.</summary>
public static class KnownVersionsFile
{
    public const string Name = "images/known-versions.json";

    /// <exception cref="StageException">The file is there and cannot be used.</exception>
    public static KnownVersions OrBuiltIn(string root)
    {
        var own = Read(root);
        return own is null || IsOlder(own) ? KnownVersions.Default : own;
    }

    /// <summary>Says why the file is not used. Returns null when it is used, or when there is none.</summary>
    public static string? WhyUnused(string root)
    {
        var own = Read(root);
        if (own is null || !IsOlder(own)) return null;

        return $"{Name} is not used: its \"asOf\" is {own.AsOf}, "
            + $"and Quorum has a list of {KnownVersions.Default.AsOf}; update or delete it";
    }

    private static bool IsOlder(KnownVersions own) => string.CompareOrdinal(own.AsOf, KnownVersions.Default.AsOf) < 0;

    private static KnownVersions? Read(string root)
    {
        var file = Path.Combine(root, Name);
        try
        {
            return File.Exists(file) ? KnownVersions.Parse(File.ReadAllText(file)) : null;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new StageException(
                $"{Name} cannot be used: {LockFile.Why(error)}", $"correct it, or git checkout -- {Name}", error);
        }
    }
}
