using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Drills;

/// <summary>Injects one fault while the cluster is under load, and verifies that the cluster recovers without data loss.</summary>
/// <param name="DrillSlot">The slot, or the zone for a zone drill. Null lets the drill choose.</param>
internal sealed record DrillCommand(string? DrillKind, string? DrillSlot, bool WriteProbe) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override IEnumerable<string> ResultFiles => DrillKinds.Names.Contains(DrillKind) ? [$"drill-{DrillKind}.json"] : [];

    public override bool StopsNodes => true;

    public override string Example => "--drill-kind node";

    public override void Check() => ReadKind();

    /// <summary>
    /// Cleans up when the rerun of an interrupted drill fails, for example by unpausing the node that the drill had paused.
    /// </summary>
    /// <returns>Always false, because no work is left after the cleanup. A failed cleanup throws.</returns>
    public override async Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure)
    {
        var targetedSlots = run.Work.Resumed?.Goal?.Split(' ') ?? [];
        await new Strikes(run.Context.Aws.Ec2, run.Settings).MendAsync(ReadKind(), targetedSlots);
        return false;
    }

    /// <exception cref="StageException">The drill has failed, or it was refused and nothing was done.</exception>
    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var kind = ReadKind();
        var cluster = await run.AnnounceDeployedClusterAsync();
        var faultInjector = new Strikes(run.Context.Aws.Ec2, run.Settings)
        {
            RequireLock = run.Context.Lock.RequireLeaseAsync,
        };
        faultInjector.Require(kind);

        var targetedSlots = run.Work.Resumed?.Goal?.Split(' ');
        var slots = targetedSlots ?? await ChooseSlotsAsync(kind, cluster, run.Cancellation);
        await run.Work.RecordGoalAsync(string.Join(' ', slots));

        var client = await cluster.ClientAsync(ClusterUse.Deploy, run.Cancellation);
        var nodeCount = cluster.PresentGoal.Slots.Length;
        var exercise = new DrillExercise(client, faultInjector, kind, slots, nodeCount, run.Context.Clock, run.Progress)
        {
            Outages = cluster.Connections.Outages,
        };
        if (targetedSlots is not null)
        {
            await exercise.CleanUpAsync(run.Cancellation);
            return StageOutcome
                .Changed(Name, $"cleaned up after the interrupted drill on {Words.List(slots)}; the cluster is green")
                .Warn("the interrupted drill has no result; the next run starts a new drill");
        }

        var result = await exercise.RunAsync(run.Cancellation);

        run.Context.Reports.WriteText($"drill-{result.Kind}.json", result.ToJson() + "\n");
        run.Results.Drill.Measured = result;
        return StageOutcome.Changed(
            Name,
            $"{result}",
            ("Struck", Words.List(result.Slots)),
            ("Seen", result.Noticed),
            ("Green after", Durations.Text(TimeSpan.FromSeconds(result.SecondsToGreen))),
            ("Longest write gap", $"{result.Proof.WorstWrite}"),
            ("Longest read gap", $"{result.Proof.WorstRead}"));
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var slot = DrillSlot ?? "a slot or zone that the drill chooses";
        var target = $"{slot} in cluster {run.Settings.ClusterName} (drill kind: {ReadKind().Name()})";
        var summary = $"would start test writes, inject a fault into {target} and wait until the cluster is green again";
        return Task.FromResult(StageOutcome.Planned(Name, summary));
    }

    /// <exception cref="InputException">The drill kind is unknown, or test writes are disabled (<c>WriteProbe</c> is false).</exception>
    private DrillKind ReadKind()
    {
        var kind = DrillKind ?? "";
        if (!DrillKinds.Names.Contains(kind))
            throw new InputException([TypedText.OneOf(nameof(DrillKind), kind, DrillKinds.Names)]);

        const string expectation = "must be true, because a drill writes to its own test index to prove that no data is lost";
        if (!WriteProbe) throw new InputException([new(nameof(WriteProbe), "false", expectation)]);

        return Enum.Parse<DrillKind>(kind, ignoreCase: true);
    }

    /// <summary>Returns the slots to inject the fault into. Throws if the cluster would not survive their loss.</summary>
    private async Task<string[]> ChooseSlotsAsync(DrillKind kind, ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var goal = cluster.PresentGoal;
        var observed = await StartingCopies.AwaitAsync(cluster, now => now.Cluster.Health == HealthStatus.Green, cancellation);
        var targetedSlots = DrillTarget.Choose(kind, DrillSlot, observed, goal) ?? throw NoSuchSlot(kind, goal);
        var problems = DrillTarget.Problems(observed, goal, targetedSlots);
        if (problems.Count == 0) return goal.Names(targetedSlots).Split(", ");

        var lines = string.Concat(problems.Select(problem => $"{Environment.NewLine}  {problem}"));
        throw new StageException(
            $"The {kind.Name()} drill on {goal.Names(targetedSlots)} was not started, "
                + $"because the cluster might not survive it:{lines}",
            $"repair the cluster first ({Advice.Status} shows what is missing), or choose another slot with --drill-slot");
    }

    private StageException NoSuchSlot(DrillKind kind, Goal goal)
    {
        var orZone = kind is Quorum.Operations.Drills.DrillKind.Zone ? " or zone" : "";
        var names = Words.List(goal.Slots.Select(slot => slot.Name));
        return new($"DrillSlot = {DrillSlot}: there is no such slot{orZone}.", $"choose one of {names}");
    }
}
