using Quorum.Foundation;

namespace Quorum.Images.Kibana;

internal static class KibanaOutcome
{
    /// <summary>Merges a stage's outcome for Kibana into its main outcome.</summary>
    /// <param name="kibana">Null if the cluster has no Kibana.</param>
    public static StageOutcome WithKibana(this StageOutcome outcome, StageOutcome? kibana)
    {
        if (kibana is null) return outcome;

        var both = outcome.With([.. kibana.Facts.Select(Named)]).Advising(kibana.Remedy);
        if (kibana.Result == StageResult.Unchanged) return both;

        return both with { Result = kibana.Result, Summary = $"{outcome.Summary}; Kibana: {kibana.Summary}" };
    }

    private static KeyValuePair<string, string> Named(KeyValuePair<string, string> fact) =>
        fact.Key == StageOutcome.Warning ? fact : new($"Kibana {fact.Key}", fact.Value);
}
