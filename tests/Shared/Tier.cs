namespace Quorum.Testing;

/// <summary>The trait that selects which job runs a test. <c>./build.sh Test</c> runs the tests without this trait.</summary>
internal static class Tier
{
    public const string Name = "Tier";

    /// <summary>If this environment variable is 1, a run of a whole project is not limited to the tier Test.</summary>
    public const string AllTiersVariable = "QUORUM_ALL_TIERS";

    public const string Test = "Test";

    /// <summary>The tier of tests that are too slow for <c>Test</c>, but that CI runs for every commit.</summary>
    public const string EveryCommit = "EveryCommit";

    /// <summary>CI runs a sample of this tier's tests for each commit, and the scheduled workflow runs all of them.</summary>
    public const string Ci = "Ci";

    /// <summary>The tier of tests that only the scheduled workflow runs.</summary>
    public const string Scheduled = "Scheduled";

    /// <summary>
    /// Spreads similar slow test cases over two tiers: one in every <c>period</c> cases gets <c>tier</c>, and the rest get
    /// <c>otherTier</c>. The split does not depend on the seed, so the scheduled tier always runs the cases that a commit skips.
    /// </summary>
    public static string EveryNth(string tier, int row, int period, string otherTier = Scheduled) =>
        row % period == 0 ? tier : otherTier;
}
