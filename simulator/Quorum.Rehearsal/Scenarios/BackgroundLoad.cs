using Quorum.Models.Kernel;

namespace Quorum.Rehearsal.Scenarios;

/// <summary>
/// The background load of a healthy cluster. Unlike a fault, it lasts for the entire roll and never suspends an invariant.
/// </summary>
/// <param name="Moves">How many shard copies are kept relocating, as during tier migration or rebalancing.</param>
/// <param name="SnapshotEverySeconds">The interval between snapshots, or 0 for no snapshots.</param>
/// <param name="SnapshotSeconds">How long each snapshot takes.</param>
/// <param name="SlowestBytesPerSecond">The minimum copy speed. Each volume has its own speed.</param>
internal sealed record BackgroundLoad(int Moves, double SnapshotEverySeconds, double SnapshotSeconds, long SlowestBytesPerSecond)
{
    private const double LoadProbability = 0.3;

    /// <summary>The interval between index rollovers, or 0 for no rollovers.</summary>
    public double RolloverEverySeconds { get; init; }

    /// <summary>Whether ILM shrinks, downsamples or merges indices that have rolled over.</summary>
    public bool HasLifecycle { get; init; }

    /// <returns>A random background load, or null (no load) for most seeds.</returns>
    internal static BackgroundLoad? Generate(SeededRandom random) => random.Chance(LoadProbability) ? CreateRandom(random) : null;

    internal static BackgroundLoad CreateRandom(SeededRandom random)
    {
        var interval = random.Chance(0.7) ? 60 * random.Next(5, 61) : 0;
        var snapshotTimeFraction = 0.1 + 0.7 * random.NextDouble();
        return new(Moves: random.Next(1, 5), interval, Math.Round(interval * snapshotTimeFraction), SlowestBytesPerSecond: 2L << 20)
        {
            RolloverEverySeconds = random.Chance(0.6) ? random.Next(60, 600) : 0,
            HasLifecycle = random.Chance(0.6),
        };
    }
}
