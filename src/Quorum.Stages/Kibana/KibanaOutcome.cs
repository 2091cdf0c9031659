using Quorum.Foundation;

namespace Quorum.Images;

internal static class KibanaOutcome
{
    /// <summary>A stage's outcome together with what it did for Kibana.</summary>
    /// <param name="kibana">Null when the cluster has none.</param>
    public static StageOutcome WithKibana(this StageOutcome outcome, StageOutcome? kibana) => kibana is null ? outcome : outcome with
    {
        Result = kibana.Result == StageResult.Unchanged ? outcome.Result : kibana.Result,
        Summary = kibana.Result == StageResult.Unchanged ? outcome.Summary : $"{outcome.Summary}; Kibana: {kibana.Summary}",
        Facts = [.. outcome.Facts, .. kibana.Facts.Select(Named)],
        Next = [.. outcome.Next, .. kibana.Next],
    };

    private static KeyValuePair<string, string> Named(KeyValuePair<string, string> fact) =>
        fact.Key == StageOutcome.Warning ? fact : new($"Kibana {fact.Key}", fact.Value);
}
