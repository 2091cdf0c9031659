namespace Quorum.Testing;

/// <summary>The trait that says which job plays a test. A test without it belongs to <c>./build.sh Test</c>.</summary>
internal static class Tier
{
    public const string Name = "Tier";

    public const string Test = "Test";

    /// <summary>Each commit plays a share of these, and the scheduled run plays all.</summary>
    public const string Ci = "Ci";

    /// <summary>A trait of its own, which puts a test of <see cref="Ci"/> into every share. Its value says why.</summary>
    public const string EveryCommit = "EveryCommit";

    /// <summary>The scheduled workflow plays it.</summary>
    public const string Scheduled = "Scheduled";

    /// <summary>
    /// Of every so many long rows that are alike, the tier gets the first, and a later tier gets the others. The seed has no say,
    /// so that the scheduled tier always runs what a commit leaves out.
    /// </summary>
    public static string InTurn(string tier, int row, int rows, string others = Scheduled) =>
        row % rows == 0 ? tier : others;
}
