using Quorum.Foundation;

namespace Quorum.Room;

/// <summary>The forecasts of a smoke test.</summary>
internal sealed record RoomReport(IReadOnlyList<TierRoom> Tiers)
{
    public const string Fact = "room";

    public IEnumerable<KeyValuePair<string, string>> Facts =>
        Tiers.Select(tier => KeyValuePair.Create(tier.IsUrgent ? StageOutcome.Warning : Fact, string.Join('\n', tier.Lines)));

    /// <summary>What <c>nightly-issue.sh</c> reads. Empty when nothing is sure, so that an open issue stays open.</summary>
    public string ForTheIssue =>
        Tiers.Any(tier => tier.IsUrgent) ? string.Join('\n', Tiers.SelectMany(tier => tier.Lines))
        : Tiers.Count > 0 && Tiers.All(tier => tier.IsKnown) ? "enough"
        : "";
}

/// <summary>What people and programs are told of a tier's disks. Days are 0 for now, and null for never or not known.</summary>
/// <param name="IsUrgent">The nightly run opens an issue.</param>
internal sealed record TierRoom(string Tier, int? DaysToLowWatermark, int? DaysToNoZoneRebuild, bool IsUrgent, IReadOnlyList<string> Lines)
{
    /// <summary>False without a forecast.</summary>
    public bool IsKnown { get; init; }
}
