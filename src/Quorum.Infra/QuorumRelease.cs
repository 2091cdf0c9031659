namespace Quorum.Infra;

/// <summary>The release of Quorum that is running.</summary>
internal static class QuorumRelease
{
    /// <summary>The stack's output with the release of its last update. Releases before 1.3.0 remove it.</summary>
    public const string Output = "quorumRelease";

    public static string Own { get; } = typeof(QuorumRelease).Assembly.GetName().Version!.ToString(fieldCount: 3);

    public static bool IsNewer(string? release) => Version.TryParse(release, out var version) && version > Version.Parse(Own);
}
