using System.Globalization;

namespace Quorum.Testing;

/// <summary>The seed of every generated case. It is fixed, so that all commits run the same cases. A scheduled run sets another.</summary>
internal static class SampleSeed
{
    public const string Variable = "QUORUM_SEED";

    private const ulong Fixed = 1;

    /// <summary>It is small enough for an <c>int</c>.</summary>
    public static ulong Value { get; } = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given
        ? ulong.Parse(given, CultureInfo.InvariantCulture) % int.MaxValue
        : Fixed;

    /// <summary>Says whether a sample of one in so many cases has the case at this place.</summary>
    public static bool HasTurn(int place, int turns) => place % turns == (int)(Value % (ulong)turns);
}
