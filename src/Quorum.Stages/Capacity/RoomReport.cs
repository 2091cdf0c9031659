using Quorum.Foundation;

namespace Quorum.Capacity;

/// <summary>The forecasts of a smoke test.</summary>
internal sealed record RoomReport(IReadOnlyList<TierRoom> Tiers)
{
    public const string Fact = "room";

    public IEnumerable<KeyValuePair<string, string>> Facts => Tiers.Select(FactOf);

    /// <summary>
    /// The text that <c>nightly-issue.sh</c> reads. It is empty when nothing is sure, so that an open issue stays open.
    /// </summary>
    public string ForTheIssue
    {
        get
        {
            if (Tiers.Any(tier => tier.IsUrgent)) return string.Join('\n', Tiers.SelectMany(tier => tier.Lines));

            var allKnown = Tiers.Count > 0 && Tiers.All(tier => tier.IsKnown);
            return allKnown ? "enough" : "";
        }
    }

    private static KeyValuePair<string, string> FactOf(TierRoom tier) =>
        new(tier.IsUrgent ? StageOutcome.Warning : Fact, string.Join('\n', tier.Lines));
}

/// <summary>
/// What people and programs are told of a tier's disks. Days are 0 for now, and null for never or not known.
/// </summary>
/// <param name="IsUrgent">Whether the nightly run opens an issue.</param>
internal sealed record TierRoom(
    string Tier, int? DaysToLowWatermark, int? DaysToNoZoneRebuild, bool IsUrgent, IReadOnlyList<string> Lines)
{
    /// <summary>Whether there is a forecast.</summary>
    public bool IsKnown { get; init; }
}
