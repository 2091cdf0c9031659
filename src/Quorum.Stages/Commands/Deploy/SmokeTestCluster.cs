using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Registry;
using Quorum.Room;
using Quorum.Secrets;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <summary>The fifth stage.</summary>
internal sealed record SmokeTestClusterCommand(string Root, string? Since, bool WriteProbe) : SmokeCommand(Root, Since, WriteProbe)
{
    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Task.FromResult(SmokeTestCluster.Preview());

    /// <summary>A deployment does not wait for a forecast.</summary>
    protected override Task<StageOutcome> WithRoomAsync(CommandRun run, StageOutcome outcome) => Task.FromResult(outcome);
}

/// <summary>The same checks on the cluster as it is. Its write probe makes an index, so only a dry run then runs beside a roll.</summary>
internal record SmokeCommand(string Root, string? Since, bool WriteProbe) : Command
{
    public override Effect Effect => WriteProbe ? Effect.ChangesCluster : Effect.Reads;

    public override void Check() => EarlierResult.OfSmoke(Root, Since);

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => TestAsync(run, writeProbe: false);

    public override Task<StageOutcome> RunAsync(CommandRun run) => TestAsync(run, WriteProbe);

    protected virtual async Task<StageOutcome> WithRoomAsync(CommandRun run, StageOutcome outcome)
    {
        var room = new RoomReport(await (await run.ClusterAsync()).Status.RoomAsync(run.Cancellation));
        run.Values[typeof(RoomReport)] = room;
        return outcome.With([.. room.Facts]);
    }

    private async Task<StageOutcome> TestAsync(CommandRun run, bool writeProbe)
    {
        var cluster = await run.ClusterAsync();
        var test = new SmokeTestCluster(run.Context, cluster, run.Values.Find<PushedImage>()?.Digest, EarlierResult.OfSmoke(Root, Since));
        try
        {
            return await WithRoomAsync(run, run.Keep(await test.RunAsync(run.Progress, run.Cancellation, writeProbe)));
        }
        finally
        {
            // The report shows the cluster before and after a roll.
            if (run.Values.Find<RolledCluster>()?.Report is { Sets.Count: > 0 } or { Created.Count: > 0 })
                run.Values[typeof(ClusterStatus)] = await cluster.StatusOrNullAsync(run.Cancellation);
        }
    }
}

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
        var (client, expected) = await cluster.Status.ExpectationAsync(digest, cancellation);
        var writer = writeProbe && context.Settings.WriteProbe
            ? cluster.Connect(await cluster.LoginAsync(ClusterUse.Deploy, cancellation), client.Nodes)
            : null;
        // It begins together with the checks, so that they share a command of the bastion.
        var keyWarnings = KeyWarningsAsync(client, cancellation);
        var result = await new SmokeStage(client, context.Clock, writer) { LooksOnce = LeavingSlots.AreIn(cluster.Infra) }.TestAsync(
            expected, async () => (await cluster.Status.ExpectationAsync(digest, cancellation)).Expected, progress, cancellation);
        if (cluster.Kibana is { } kibana) result = result with { Checks = [.. result.Checks, await kibana.CheckAsync(cancellation)] };
        var doubts = context.Settings.KnownVersions.Doubts(context.Settings.ElasticsearchVersion, context.Clock.Now);
        // Warnings, not failures, and none after a roll: an alarm speaks of the minutes before.
        var alarms = digest is null ? await cluster.Status.AlarmsAsync(cancellation) : [];
        var outcome = (await OutcomeAsync(result, cancellation)).With(
            [.. doubts.Concat(alarms.Select(alarm => $"alarm: {alarm}")).Select(text => KeyValuePair.Create(StageOutcome.Warning, text))]);
        outcome = outcome.With(await keyWarnings);
        if (alarms.Count > 0) outcome = outcome with { Summary = $"{outcome.Summary}; see the alarms: {Advice.Status}" };
        return new(outcome.Advising(Advice.ListNodes), result);
    }

    private async Task<KeyValuePair<string, string>[]> KeyWarningsAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        if (await cluster.LoginAsync(ClusterUse.Smoke, cancellation) is null) return [];

        var warnings = await KeyExpiry.WarningsAsync(client, context.Clock.Now, cancellation);
        return [.. warnings.Select(text => KeyValuePair.Create(StageOutcome.Warning, text))];
    }

    /// <summary>During a reshaping the checks' own remedies would do harm: they clear what keeps copies and votes off a slot.</summary>
    private async Task<StageOutcome> OutcomeAsync(SmokeResult result, CancellationToken cancellation)
    {
        try
        {
            var outcome = result.Outcome(since);
            return new ShapeChange(context, cluster).Unfinished([]) is { } what
                ? outcome.With(StageOutcome.Warning, $"being reshaped: {what}")
                : outcome;
        }
        catch (StageException failed)
        {
            if (await cluster.Status.LastingProblemAsync(cancellation) is { } problem)
                throw new StageException($"{problem}.{Environment.NewLine}{failed.Message}", problem.Remedy) { Evidence = result };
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
