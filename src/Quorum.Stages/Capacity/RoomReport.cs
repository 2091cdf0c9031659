using Quorum.Foundation;

namespace Quorum.Capacity;

/// <summary>The capacity forecasts that a smoke test produces.</summary>
internal sealed record RoomReport(IReadOnlyList<TierRoom> Tiers)
{
    public const string Fact = "room";

    public IEnumerable<KeyValuePair<string, string>> Facts => Tiers.Select(FactOf);

    /// <summary>
    /// The text that <c>nightly-issue.sh</c> reads. It is empty when the forecasts are inconclusive, so that an open GitHub issue stays
    /// open.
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
/// The reported disk forecast of a tier. A number of days is 0 if the limit is already reached, and null if it will never be reached or is
/// unknown.
/// </summary>
/// <param name="IsUrgent">Whether the nightly run opens an issue.</param>
internal sealed record TierRoom(
    string Tier, int? DaysToLowWatermark, int? DaysToNoZoneRebuild, bool IsUrgent, IReadOnlyList<string> Lines)
{
    /// <summary>Whether there is a forecast.</summary>
    public bool IsKnown { get; init; }
}
