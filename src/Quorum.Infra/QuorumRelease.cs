namespace Quorum.Infra;

/// <summary>The release of Quorum that is running.</summary>
internal static class QuorumRelease
{
    /// <summary>
    /// The name of the stack output that records which Quorum release last updated the stack. An update by a release before 1.3.0 removes
    /// this output.
    /// </summary>
    public const string OutputName = "quorumRelease";

    public static string Current { get; } = typeof(QuorumRelease).Assembly.GetName().Version!.ToString(fieldCount: 3);

    public static bool IsNewer(string? release) => Version.TryParse(release, out var version) && version > Version.Parse(Current);
}
