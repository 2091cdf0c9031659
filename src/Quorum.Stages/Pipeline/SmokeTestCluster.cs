using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <summary>Proves that the running cluster is what was asked for.</summary>
/// <param name="digest">Of the image that must run; null when any may.</param>
/// <param name="since">An earlier result to compare with; null for none.</param>
public sealed class SmokeTestCluster(StageContext context, ProvisionedCluster cluster, string? digest = null, SmokeResult? since = null)
{
    /// <param name="writeProbe">False: looks only, also where the settings allow writing.</param>
    /// <exception cref="StageException">A check failed; <see cref="StageException.Evidence"/> is the <see cref="SmokeResult"/>.</exception>
    public async Task<StageRun<SmokeResult>> RunAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation,
        bool writeProbe = true)
    {
        var (client, expected) = await cluster.ExpectationAsync(digest, cancellation);
        var writer = writeProbe && context.Settings.WriteProbe
            ? cluster.Connect(await cluster.LoginAsync(ClusterUse.Deploy, cancellation), client.Nodes)
            : null;
        var result = await new SmokeStage(client, context.Clock, writer) { LooksOnce = LeavingSlots.AreIn(cluster.Infra) }.TestAsync(
            expected, async () => (await cluster.ExpectationAsync(digest, cancellation)).Expected, progress, cancellation);
        var doubts = context.Settings.KnownVersions.Doubts(context.Settings.ElasticsearchVersion, context.Clock.Now);
        // Warnings, not failures, and none after a roll: an alarm speaks of the minutes before.
        var alarms = digest is null ? await cluster.AlarmsAsync(cancellation) : [];
        var outcome = (await OutcomeAsync(result, cancellation)).With(
            [.. doubts.Concat(alarms.Select(alarm => $"alarm: {alarm}")).Select(text => KeyValuePair.Create(StageOutcome.Warning, text))]);
        if (alarms.Count > 0) outcome = outcome with { Summary = $"{outcome.Summary}; see the alarms: ./build.sh Status" };
        return new(outcome with { Next = [Curl.Example] }, result);
    }

    /// <summary>During a reshaping the checks' own remedies would do harm: they clear what keeps copies and votes off a slot.</summary>
    private async Task<StageOutcome> OutcomeAsync(SmokeResult result, CancellationToken cancellation)
    {
        try
        {
            var outcome = result.Outcome(since);
            return ShapeChange.Unfinished(cluster.Infra, []) is { } what
                ? outcome.With(StageOutcome.Warning, $"being reshaped: {what}")
                : outcome;
        }
        catch (StageException failed)
        {
            if (await cluster.StatusOrNullAsync(cancellation) is not { Reshaping: [var what] }) throw;
            throw new StageException($"The cluster is being reshaped: {what}.{Environment.NewLine}{failed.Message}", ShapeChange.FinishIt)
            {
                Evidence = result,
            };
        }
    }

    public static StageOutcome Preview() =>
        StageOutcome.Planned(nameof(SmokeTestCluster), "would test the cluster after the roll; Smoke tests it as it is");
}
