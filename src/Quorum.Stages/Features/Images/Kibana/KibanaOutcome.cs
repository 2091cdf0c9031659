using Quorum.Foundation;

namespace Quorum.Features.Images.Kibana;

internal static class KibanaOutcome
{
    /// <summary>Merges a stage's outcome for Kibana into its main outcome.</summary>
    /// <param name="kibana">Null if the cluster has no Kibana.</param>
    public static StageOutcome WithKibana(this StageOutcome outcome, StageOutcome? kibana)
    {
        if (kibana is null) return outcome;

        var combined = outcome.With([.. kibana.Facts.Select(WithKibanaPrefix)]).Advising(kibana.Next);
        if (kibana.Result == StageResult.Unchanged) return combined;

        return combined with { Result = kibana.Result, Summary = $"{outcome.Summary}; Kibana: {kibana.Summary}" };
    }

    private static KeyValuePair<string, string> WithKibanaPrefix(KeyValuePair<string, string> fact) =>
        fact.Key == StageOutcome.Warning ? fact : new($"Kibana {fact.Key}", fact.Value);
}
