using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <param name="Before">The cluster before the roll; null when nothing rolled, or when it could not be read.</param>
/// <param name="Proof">Null when no write proof was made.</param>
public sealed record RolledCluster(RollReport? Report, ClusterStatus? Before, ProofResult? Proof)
{
    /// <summary>The cluster without the slots that have left; null after a stage that removes none.</summary>
    public ProvisionedCluster? After { get; init; }
}

/// <summary>
/// Brings the slots to a goal while writers and readers work on the cluster. Whatever was acknowledged to them must be there afterwards. A
/// second run changes nothing, and a run after a killed one continues it.
/// </summary>
internal sealed class ProvedRoll(StageContext context, ProvisionedCluster cluster)
{
    private static readonly ProofOptions Proof = new() { GreenWithin = TimeSpan.FromSeconds(60) };

    private readonly ProofSteps _steps = new(context.Clock);
    private ClusterStatus? _before;
    private WriterProof? _proof;
    private string? _whyUnproven;
    private string _withoutBalancer = "";

    /// <param name="stage">Name for the outcome.</param>
    /// <exception cref="RollEndedException">Rolled back, halted or superseded.</exception>
    /// <exception cref="StageException">The proof does not hold. <see cref="StageException.Evidence"/> has what is known.</exception>
    public async Task<StageRun<RolledCluster>> RunAsync(
        string stage, Goal goal, Policy policy, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var history = new RollHistory(context.Clock, _steps.Watch(progress));
        var world = World(await cluster.ConnectorAsync(ClusterUse.Deploy, cancellation), history, progress);
        return await ProveAsync(stage, goal, history, RollAsync, progress, cancellation);

        async Task RollAsync() =>
            history.Rolls.Add(await new RollDriver(world, RollPolicies.Behind(cluster.Infra, policy)).RunAsync(goal, cancellation));
    }

    /// <summary>Like <see cref="RunAsync"/>, but slots may also leave or change their roles.</summary>
    /// <param name="afterwards">More rolls under the same proof. Each goal is asked for when the one before is reached.</param>
    public async Task<StageRun<RolledCluster>> ReshapeAsync(
        string stage, Shape shape, IAsyncEnumerable<Goal> afterwards, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var (site, policy) = (cluster.Site, RollPolicies.Behind(cluster.Infra, RollPolicies.For(context.Settings)));
        var history = new RollHistory(context.Clock, _steps.Watch(progress));
        var connect = await cluster.ConnectorAsync(ClusterUse.Deploy, cancellation);
        var elasticsearch = site.Elasticsearch(connect, shape);
        var whole = World(connect, history, progress) with { Elasticsearch = elasticsearch };
        var world = new ReshapeWorld(WorldFor, new ReshapeAdapter(elasticsearch, site.Ecs))
        {
            BeforeFirstStep = cancelled => StartProofAsync(progress, cancelled),
            Decided = (decision, text) => history.Step(decision.Kind, shape.Goal.NamesOf(decision.Slots), text),
        };
        return await ProveAsync(stage, shape.Declared, history, DriveAsync, progress, cancellation);

        // An adapter knows slots by their index, and a roll may leave some of them out.
        RollWorld WorldFor(Goal goal) => goal.All == shape.Goal.All ? whole : World(connect, history, progress);

        async Task DriveAsync()
        {
            var result = await new ReshapeDriver(world, policy).RunAsync(shape, cancellation);
            history.Add(result);
            if (result.Pace.IsKnown) await site.Store.NoteDrainPaceAsync(result.Pace, cancellation);
            if (result.End != RollEnd.Completed) return;
            await foreach (var goal in afterwards)
            {
                history.Rolls.Add(await new RollDriver(WorldFor(goal), policy).RunAsync(goal, cancellation));
                if (history.Rolls[^1].End != RollEnd.Completed) break;
            }
        }
    }

    private RollWorld World(Func<IReadOnlyList<Uri>, ElasticsearchClient> connect, RollHistory history, IProgress<StageProgress> progress)
    {
        var (site, owner) = (cluster.Site, context.Lock.Lent);
        return new(site.Ecs, site.Elasticsearch(connect), site.Store, context.Clock, Random.Shared.NextDouble, history.Journal, owner)
        {
            BeforeFirstSet = (next, cancelled) => Task.WhenAll(
                new ImagePull(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock).RunAsync(next, progress, cancelled),
                StartProofAsync(progress, cancelled)),
            Instances = site.Instances,
        };
    }

    private async Task<StageRun<RolledCluster>> ProveAsync(
        string stage, Goal goal, RollHistory history, Func<Task> drive, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        RollReport? report = null;
        ProofResult? proved = null;
        try
        {
            await drive();
            var instances = new SlotsWithoutInstance(context, cluster.Infra);
            report = history.Report() ?? throw await instances.ExplainAsync(history.Halt!, cancellation);
            context.Artifacts.WriteText("roll.json", report.ToJson() + "\n");
            if (history.Halt is { } halt) throw await instances.ExplainAsync(halt, cancellation);
            if (history.Rolls[^1].End == RollEnd.Halted && await cluster.Status.LastingProblemAsync(cancellation) is { } problem)
                report = report with { Reason = $"{report.Reason}. The cause: {problem}", WayOut = $"{problem.Remedy}" };
            if (history.Rolls[^1].End == RollEnd.Halted) report = await instances.ExplainAsync(report, cancellation);
            if (history.Rolls[^1].End != RollEnd.Completed) throw new RollEndedException(report);
            if (_proof is not null)
            {
                progress.Report(new("write proof", "reading every acknowledged document from every copy"));
                proved = await _proof.FinishAsync(cancellation);
                if (!proved.Proved)
                    throw new StageException(
                        $"The roll ended, but its write proof does not hold: {proved}",
                        $"the proof's indices are kept: compare their copies before you do anything else, then {Advice.Status}");
            }
            return new(Tell(history.Outcome(stage, goal, report), proved), new(report, _before, proved));
        }
        catch (StageException ended)
        {
            if (_proof is not null && proved is null)
            {
                proved = await _proof.StopAsync();
                progress.Report(new("write proof", $"seen until the roll ended: {proved.Seen}"));
            }
            ended.Evidence = new RolledCluster(report, _before, proved);
            throw;
        }
        finally
        {
            if (_proof is not null) await _proof.DisposeAsync();
        }
    }

    private StageOutcome Tell(StageOutcome outcome, ProofResult? proved)
    {
        if (proved is not null)
        {
            var summary = $"{outcome.Summary}: {proved.Seen}{_withoutBalancer}; "
                + $"{proved.Acknowledged} acknowledged writes meanwhile, none lost";
            return outcome.With("Write proof", $"{proved}") with { Summary = summary };
        }
        if (_whyUnproven is null) return outcome;
        var unproven = $"{outcome.Summary}; WITHOUT A WRITE PROOF: {_whyUnproven}";
        return outcome.With("Write proof", $"none: {_whyUnproven}") with { Summary = unproven };
    }

    /// <summary>Starts the proof. A roll goes on without one only for a reason that its result tells.</summary>
    /// <exception cref="TransientPortException">Trying again may help.</exception>
    private async Task StartProofAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (_proof is not null) return;
        _before = await cluster.StatusOrNullAsync(cancellation);
        if (!(context.Settings.WriteProof ?? context.Settings.WriteProbe))
        {
            _whyUnproven = context.Settings.WriteProof is false
                ? "WriteProof is false"
                : $"WriteProbe is false; to get the proof, add \"WriteProof\": \"true\" to {ParameterFile.For(context.Settings.Profile)}";
            return;
        }
        var options = Proof with { Leaving = LeavingSlots.Names(cluster.Infra) };
        try
        {
            _proof = await AwsFailures.Classify(
                "write proof",
                async () => await WriterProof.StartAsync(
                    await ProofClientAsync(cancellation), options, context.Clock, cancellation, _steps,
                    await EndpointAsync(cancellation)),
                cancellation);
            _whyUnproven = null;
        }
        catch (ElasticsearchException passing) when (passing.IsTemporary)
        {
            throw new TransientPortException($"write proof: {passing.Message}", passing);
        }
        catch (Exception refused) when (refused is StageException or ElasticsearchException)
        {
            _whyUnproven = refused.Message;
            progress.Report(new("write proof", "none", Detail: refused.Message));
        }
    }

    // The proof must not keep the roll's questions waiting.
    private async Task<ElasticsearchClient> ProofClientAsync(CancellationToken cancellation) => cluster.Connections.Client(
        await cluster.LoginAsync(ClusterUse.Deploy, cancellation), await cluster.NodesAsync(cancellation), ClusterConnections.Route.Own);

    /// <summary>For the proof's clients behind the load balancer; null without one, and when it does not answer already now.</summary>
    private async Task<ElasticsearchClient?> EndpointAsync(CancellationToken cancellation)
    {
        if (await cluster.EndpointClientAsync(cancellation) is not { } endpoint) return null;
        var why = await endpoint.WhyAwayAsync(cancellation);
        _withoutBalancer = why is null ? "" : $", nothing sent through the load balancer: {why}";
        return why is null ? endpoint : null;
    }
}
