using Quorum.Models.Kernel;

namespace Quorum.Rehearsal.Scenarios;

/// <summary>What a healthy cluster does all day. Unlike a fault, it excuses nothing and does not end before the roll does.</summary>
/// <param name="Moves">How many copies are kept moving, as by tiers or a rebalancing.</param>
/// <param name="SnapshotEverySeconds">The schedule of the snapshots; 0: there are none.</param>
/// <param name="SnapshotSeconds">How long each snapshot takes.</param>
/// <param name="SlowestBytesPerSecond">Each volume copies at its own rate, which is at least this.</param>
public sealed record Weather(int Moves, double SnapshotEverySeconds, double SnapshotSeconds, long SlowestBytesPerSecond)
{
    private const double Share = 0.3;

    /// <summary>A rehearsal's roll is short, and is to meet a snapshot.</summary>
    public double FirstSnapshotWithinSeconds { get; init; } = 300;

    /// <summary>How often an index rolls over; 0: never.</summary>
    public double RolloverEverySeconds { get; init; }

    /// <summary>ILM shrinks, downsamples or merges indices that have rolled over.</summary>
    public bool HasLifecycle { get; init; }

    /// <returns>Null for most seeds.</returns>
    internal static Weather? Draw(SeededRandom random) => random.Chance(Share) ? Any(random) : null;

    internal static Weather Any(SeededRandom random)
    {
        var every = random.Chance(0.7) ? 60 * random.Next(5, 61) : 0;
        var busyShare = 0.1 + 0.7 * random.NextDouble();
        return new(Moves: random.Next(1, 5), every, Math.Round(every * busyShare), SlowestBytesPerSecond: 2L << 20)
        {
            RolloverEverySeconds = random.Chance(0.6) ? random.Next(60, 600) : 0,
            HasLifecycle = random.Chance(0.6),
        };
    }
}
