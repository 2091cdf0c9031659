using System.Globalization;

namespace Quorum.Testing;

/// <summary>
/// The seed for all generated test cases. It is fixed, so that all commits run the same cases. Scheduled runs override it.
/// </summary>
internal static class SampleSeed
{
    public const string Variable = "QUORUM_SEED";

    private const ulong DefaultSeed = 1;

    /// <summary>The seed, which always fits in an <c>int</c>.</summary>
    public static ulong Value { get; } = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } text
        ? ulong.Parse(text, CultureInfo.InvariantCulture) % int.MaxValue
        : DefaultSeed;

    /// <summary>Returns whether the case at this position is in the sample. The seed selects one in every <c>period</c> cases.</summary>
    public static bool IsSampled(int position, int period) => position % period == (int)(Value % (ulong)period);
}
