using Quorum.Drills;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Breaks one thing, and waits until the cluster has recovered.</summary>
internal sealed record DrillCommand(string? DrillKind, string? DrillSlot, bool WriteProbe) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--drill-kind node";

    public override void Check() => Drill.ReadKind(DrillKind, WriteProbe);

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        Task.FromResult(new Drill(run.Context, DrillKind, DrillSlot).Preview());

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        run.Keep(await new Drill(run.Context, DrillKind, DrillSlot).RunAsync(await run.ClusterAsync(), run.Progress, run.Cancellation));
}

/// <summary>Breaks something on purpose, under load, and proves that nothing is lost.</summary>
/// <param name="kind">One of <see cref="DrillKinds.Names"/>.</param>
/// <param name="slot">Name of the slot, or for a zone drill of the zone; null lets the drill choose.</param>
/// <exception cref="InputException">The kind is unknown, or the settings do not let a drill write.</exception>
public sealed class Drill(StageContext context, string? kind, string? slot)
{
    private readonly DrillKind _kind = ReadKind(kind, context.Settings.WriteProbe);

    internal static DrillKind ReadKind(string? kind, bool writeProbe) =>
        !DrillKinds.Names.Contains(kind ?? "") ? throw new InputException([TypedText.OneOf("DrillKind", kind ?? "", DrillKinds.Names)])
        : writeProbe ? Enum.Parse<DrillKind>(kind!, ignoreCase: true)
        : throw new InputException(
            [new("WriteProbe", "false", "expected true: a drill writes to an index of its own, to prove that nothing is lost")]);

    /// <exception cref="StageException">The drill was refused, and nothing was done; or it failed.</exception>
    public async Task<StageRun<DrillResult>> RunAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var strikes = new Strikes(context.Aws.Ec2, context.Settings);
        strikes.Require(_kind);
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        var (observation, goal) = (await cluster.ObserveAsync(cancellation), cluster.PresentGoal);
        var struck = DrillTarget.Choose(_kind, slot, observation, goal)
            ?? throw new StageException(
                $"DrillSlot = {slot}: there is no such slot{(_kind == DrillKind.Zone ? " or zone" : "")}.",
                $"one of {string.Join(", ", goal.Slots.Select(each => each.Name))}");
        var problems = DrillTarget.Problems(observation, goal, struck);
        if (problems.Count > 0)
            throw new StageException(
                $"The cluster would not survive the {_kind.Name()} drill on {goal.Names(struck)}, so nothing was "
                    + $"done:{string.Concat(problems.Select(problem => $"{Environment.NewLine}  {problem}"))}",
                $"repair it first ({Advice.Status} shows what is missing), or choose another slot with --drill-slot");

        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var slots = goal.Names(struck).Split(", ");
        var exercise = new DrillExercise(client, strikes, _kind, slots, goal.Slots.Length, context.Clock, progress);
        var result = await exercise.RunAsync(cancellation);
        context.Artifacts.WriteText($"drill-{result.Kind}.json", result.ToJson() + "\n");
        var outcome = StageOutcome.Changed(
            nameof(Drill),
            $"{result}",
            ("Struck", string.Join(", ", result.Slots)),
            ("Seen", result.Noticed),
            ("Green after", Durations.Text(TimeSpan.FromSeconds(result.SecondsToGreen))),
            ("Longest write gap", $"{result.Proof.WorstWrite}"),
            ("Longest read gap", $"{result.Proof.WorstRead}"));
        return new(outcome, result);
    }

    /// <summary>What <see cref="RunAsync"/> would do; asks nobody.</summary>
    public StageOutcome Preview() => StageOutcome.Planned(
        nameof(Drill),
        $"would begin a write proof, break {slot ?? "a slot or zone that the drill chooses"} of {context.Settings.ClusterName} "
            + $"({_kind.Name()}) and wait until it is green again");
}
