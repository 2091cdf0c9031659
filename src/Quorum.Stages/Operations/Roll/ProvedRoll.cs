using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Features.Certificates;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Snapshots;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;
using Quorum.Rollout.Reshaping;

namespace Quorum.Operations.Roll;

/// <summary>
/// Rolls the slots to a target state while test clients write and read, then verifies that no acknowledged write was lost. A second run
/// resumes the roll if it was interrupted, and otherwise changes nothing.
/// </summary>
internal sealed class ProvedRoll(StageContext context, ProvisionedCluster cluster)
{
    private readonly RollProof _proof = new(context, cluster);

    /// <summary>Rolls the cluster as a step of the running command.</summary>
    /// <param name="policy">Null for the policy that the command's settings ask for.</param>
    public static Task<StageRun<RolledCluster>> RunStepAsync(
        CommandRun run, ProvisionedCluster cluster, string stage, Goal goal, Policy? policy = null)
    {
        policy ??= RollPolicies.For(run.Settings);
        return new ProvedRoll(run.Context, cluster).RunAsync(stage, goal, policy, run.Progress, run.Cancellation);
    }

    /// <param name="stage">The stage name for the outcome.</param>
    /// <exception cref="RollEndedException">The roll was rolled back, halted or superseded.</exception>
    /// <exception cref="StageException">
    /// The check for lost writes failed. <see cref="StageException.Evidence"/> contains the results so far.
    /// </exception>
    public async Task<StageRun<RolledCluster>> RunAsync(
        string stage, Goal goal, Policy policy, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await RequireOneVolumeAsync(goal, cancellation);
        var history = new RollHistory(context.Clock, _proof.Steps.Watch(progress));
        var world = CreateWorld(await cluster.ConnectorAsync(ClusterUse.Deploy, cancellation), history, progress);
        return await RunWithProofAsync(stage, goal, history, RollAsync, progress, cancellation);

        async Task RollAsync()
        {
            var driver = new RollDriver(world, RollPolicies.Behind(cluster.Infra, policy));
            history.Rolls.Add(await driver.RunAsync(goal, cancellation));
        }
    }

    /// <summary>Works like <see cref="RunAsync"/>, but slots may also leave or change their roles.</summary>
    /// <param name="followUpGoals">
    /// Further rolls to run while the same test clients keep writing. Each roll's target state is computed after the previous roll has
    /// finished.
    /// </param>
    public async Task<StageRun<RolledCluster>> ReshapeAsync(
        string stage,
        Shape shape,
        IAsyncEnumerable<Goal> followUpGoals,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var site = cluster.Site;
        var policy = RollPolicies.Behind(cluster.Infra, RollPolicies.For(context.Settings));
        var history = new RollHistory(context.Clock, _proof.Steps.Watch(progress));
        var connect = await cluster.ConnectorAsync(ClusterUse.Deploy, cancellation);

        var elasticsearch = site.Elasticsearch(connect, shape);
        var allSlotsWorld = CreateWorld(connect, history, progress) with { Elasticsearch = elasticsearch };
        var world = new ReshapeWorld(WorldFor, new ReshapeAdapter(elasticsearch, site.Ecs))
        {
            BeforeFirstStep = cancelled => _proof.StartAsync(progress, cancelled),
            Decided = (decision, text) => history.RecordStep(decision.Kind, shape.Goal.NamesOf(decision.Slots), text),
        };
        return await RunWithProofAsync(stage, shape.Declared, history, DriveAsync, progress, cancellation);

        // Create separate AWS and Elasticsearch adapters for a roll that covers only some slots. The adapters identify slots by list
        // position, and the positions differ in the shorter list.
        RollWorld WorldFor(Goal goal) => goal.All == shape.Goal.All ? allSlotsWorld : CreateWorld(connect, history, progress);

        async Task DriveAsync()
        {
            var result = await new ReshapeDriver(world, policy).RunAsync(shape, cancellation);
            history.Add(result);
            if (result.Pace.IsKnown) await site.Store.NoteDrainPaceAsync(result.Pace, cancellation);
            if (result.End != RollEnd.Completed) return;

            await foreach (var goal in followUpGoals)
            {
                await RequireOneVolumeAsync(goal, cancellation);
                history.Rolls.Add(await new RollDriver(WorldFor(goal), policy).RunAsync(goal, cancellation));
                if (history.Rolls[^1].End != RollEnd.Completed) break;
            }
        }
    }

    /// <exception cref="StageException">Two volumes are tagged for a slot whose instance must be replaced. The new instance would not know
    /// which volume to attach.</exception>
    public Task RequireOneVolumeAsync(Goal goal, CancellationToken cancellation) =>
        new DuplicateVolumes(context.Aws.Ec2, context.Settings, cancellation).RequireNoneAsync(goal, cluster.Site.Instances);

    private RollWorld CreateWorld(
        Func<IReadOnlyList<Uri>, ElasticsearchClient> connect, RollHistory history, IProgress<StageProgress> progress)
    {
        var site = cluster.Site;
        var lockOwner = context.Lock.BorrowingOwner;
        var elasticsearch = site.Elasticsearch(connect);

        // Seed the polling jitter from the clock, so that tests with a simulated clock get the same jitter every time.
        var jitter = new Random(context.Clock.Now.GetHashCode());
        var ecs = new ExpiryGuard(site.Ecs, cluster.Renewal(progress), context.Clock);
        var store = new RollbackPointStore(site.Store, new(cluster));
        return new(ecs, elasticsearch, store, context.Clock, jitter.NextDouble, history.Journal, lockOwner)
        {
            BeforeFirstSet = async (next, cancelled) =>
            {
                await new SlotDnsRecords(context, progress, cancelled).WriteMissingAsync();
                await ecs.RenewIfNeededAsync(cancelled);

                var pull = new ImagePull(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock);
                await Task.WhenAll(pull.RunAsync(next, progress, cancelled), _proof.StartAsync(progress, cancelled));
            },
            Instances = new DisconnectedInstances(context).Wrap(cluster.Spot.Wrap(site.Instances)),
        };
    }

    private async Task<StageRun<RolledCluster>> RunWithProofAsync(
        string stage,
        Goal goal,
        RollHistory history,
        Func<Task> drive,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        RollReport? report = null;
        try
        {
            // Suspend the cache, because the roll must base each decision on fresh observations.
            using (context.Facts.Suspend())
            {
                await cluster.InterruptedReplacement.FinishAsync(cancellation);
                await drive();
            }

            var instances = new SlotsWithoutInstance(context, cluster.Infra);
            report = history.Report();
            if (report is not null) context.Reports.WriteText("roll.json", report.ToJson() + "\n");

            if (history.Rolls is [.., { End: RollEnd.Halted or RollEnd.RolledBack } failed])
                await RetakePartialSnapshotsAsync(failed, progress, cancellation);

            ThrowIfOutOfTime(history);
            if (report is null || history.ReshapeError is not null) throw await instances.ExplainAsync(history.ReshapeError!, cancellation);

            var end = history.Rolls[^1].End;
            if (end == RollEnd.Halted) throw await HaltErrorAsync(report, history, cancellation);
            if (end != RollEnd.Completed) throw new RollEndedException(report);

            await _proof.FinishAsync(progress, cancellation);
            var outcome = _proof.AddTo(history.Outcome(stage, goal, report));
            if (report.Touched.Count > 0 || history.Rolls[^1].Policy.TakesBack)
            {
                foreach (var snapshots in await cluster.RepositoriesAsync(ClusterUse.Deploy, cancellation))
                    outcome = await new InterruptedSnapshot(snapshots).ReplaceAsync(outcome, progress, cancellation);
            }

            // Reload the synonyms after a full cluster start, which is assumed if there was no master before the roll. In a full start, a
            // shard can start before the synonyms index is available, and then runs without synonyms.
            if (_proof.StatusBefore?.Master is null or "") outcome = await new SynonymReload(cluster).AddToAsync(outcome, cancellation);

            return new(outcome, new(report, _proof.StatusBefore, _proof.Result));
        }
        catch (StageException rollFailure)
        {
            await _proof.StopAsync(progress);
            rollFailure.Evidence = new RolledCluster(
                (rollFailure as RollEndedException)?.Report ?? report, _proof.StatusBefore, _proof.Result);
            throw;
        }
        finally
        {
            await _proof.CleanUpAsync();
        }
    }

    private async Task RetakePartialSnapshotsAsync(RollResult failed, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var canTakeSnapshot = failed.Last.Cluster is { Unread: null, Health: not HealthStatus.Red };
        if (!canTakeSnapshot || failed.Record.TouchedSlots.IsEmpty) return;

        try
        {
            foreach (var snapshots in await cluster.RepositoriesAsync(ClusterUse.Deploy, cancellation))
                await new InterruptedSnapshot(snapshots).BeginReplacementAsync(progress, cancellation);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // Print this error instead of throwing it. An exception would hide why the roll failed.
            progress.Report(new("snapshots", "not checked for missing shards", Detail: failure.Message));
        }
    }

    private static void ThrowIfOutOfTime(RollHistory history)
    {
        if (RunDeadline.Current is not { } deadline) return;

        var outOfTime = history.OutOfTime;
        deadline.HasProgressed |= history.HasChangedSlots || outOfTime is { HasProgressed: true };
        if (outOfTime is not null) throw deadline.StopException(outOfTime.Text).AsFailure();
    }

    /// <summary>
    /// Builds the error for a halted roll. It first checks the cluster for a root cause that a retry cannot fix, such as a damaged volume.
    /// If there is one, the error explains how to fix that cause.
    /// </summary>
    private async Task<RollEndedException> HaltErrorAsync(RollReport halted, RollHistory history, CancellationToken cancellation)
    {
        var problem = await cluster.Status.FindPermanentProblemAsync(cancellation);
        var report = problem is null
            ? await new SlotsWithoutInstance(context, cluster.Infra).ExplainAsync(halted, cancellation)
            : halted with { Reason = $"{halted.Reason}. The cause: {problem}", WayOut = $"{problem.Remedy}" };

        // Blame the slot and not the new revision if the volume is damaged, because the slot would fail with any revision.
        return new(report) { IsHeldBySlot = history.IsHaltedByInstanceOrDisk || problem?.Name == SlotPrerequisites.VolumeDamaged };
    }
}
