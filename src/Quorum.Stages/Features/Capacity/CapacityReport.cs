using Quorum.Foundation;

namespace Quorum.Features.Capacity;

/// <summary>The capacity forecasts that a smoke test produces.</summary>
internal sealed record CapacityReport(IReadOnlyList<TierCapacity> Tiers)
{
    public const string FactLabel = "room";

    public IEnumerable<KeyValuePair<string, string>> Facts => Tiers.Select(FactOf);

    /// <summary>
    /// The text from which <c>nightly-issue.sh</c> opens or closes the GitHub issue about disk space. It is empty if the forecasts are
    /// inconclusive, so that the script does not close the issue.
    /// </summary>
    public string IssueText
    {
        get
        {
            if (Tiers.Any(tier => tier.IsUrgent)) return string.Join('\n', Tiers.SelectMany(tier => tier.Lines));

            var allKnown = Tiers.Count > 0 && Tiers.All(tier => tier.IsKnown);
            return allKnown ? "enough" : "";
        }
    }

    private static KeyValuePair<string, string> FactOf(TierCapacity tier) =>
        new(tier.IsUrgent ? StageOutcome.Warning : FactLabel, string.Join('\n', tier.Lines));
}

/// <summary>
/// A tier's disk forecast, as the days left until each disk limit. A value is 0 if the limit is already reached. It is null if the limit
/// will never be reached or there is no forecast.
/// </summary>
/// <param name="IsUrgent">Whether the nightly run opens an issue.</param>
internal sealed record TierCapacity(
    string Tier, int? DaysToLowWatermark, int? DaysToNoZoneRebuild, bool IsUrgent, IReadOnlyList<string> Lines)
{
    /// <summary>Whether there is a forecast.</summary>
    public bool IsKnown { get; init; }
}
