using Quorum.Drills;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Breaks something on purpose, under load, and proves that nothing is lost.</summary>
public sealed class Drill
{
    private readonly StageContext _context;
    private readonly DrillKind _kind;
    private readonly string? _slot;

    /// <param name="kind">One of <see cref="DrillKinds.Names"/>.</param>
    /// <param name="slot">Name of the slot, or for a zone drill of the zone; null lets the drill choose.</param>
    /// <exception cref="InputException">The kind is unknown, or the settings do not let a drill write.</exception>
    public Drill(StageContext context, string? kind, string? slot)
    {
        (_context, _slot) = (context, slot);
        if (!DrillKinds.Names.Contains(kind ?? ""))
            throw new InputException([TypedText.OneOf("DrillKind", kind ?? "", DrillKinds.Names)]);
        _kind = Enum.Parse<DrillKind>(kind!, ignoreCase: true);
        if (context.Settings.WriteProbe) return;
        const string right = "true: a drill writes to an index of its own, to prove that nothing is lost";
        throw new InputException([new("WriteProbe", "false", right)]);
    }

    /// <exception cref="StageException">The drill was refused, and nothing was done; or it failed.</exception>
    public async Task<StageRun<DrillResult>> RunAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var strikes = new Strikes(_context.Aws.Ec2, _context.Settings);
        strikes.Require(_kind);
        var (observation, goal) = (await cluster.ObserveAsync(cancellation), cluster.PresentGoal);
        var struck = DrillTarget.Choose(_kind, _slot, observation, goal)
            ?? throw new StageException(
                $"DrillSlot = {_slot}: there is no such slot{(_kind == DrillKind.Zone ? " or zone" : "")}.",
                $"one of {string.Join(", ", goal.Slots.Select(slot => slot.Name))}");
        var problems = DrillTarget.Problems(observation, goal, struck);
        if (problems.Count > 0)
            throw new StageException(
                $"The cluster would not survive the {_kind.Name()} drill on {goal.Names(struck)}, so nothing was "
                    + $"done:{string.Concat(problems.Select(problem => $"{Environment.NewLine}  {problem}"))}",
                "repair it first (./build.sh Status shows what is missing), or choose another slot with --drill-slot");

        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var slots = goal.Names(struck).Split(", ");
        var stage = new DrillStage(client, strikes, _kind, slots, goal.Slots.Length, _context.Clock, progress);
        var result = await stage.RunAsync(cancellation);
        var artifacts = new ArtifactStore(_context.Settings.ArtifactsFolder, Redaction.Shared);
        artifacts.WriteText($"drill-{result.Kind}.json", result.ToJson() + "\n");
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
    public StageOutcome Preview()
    {
        var target = _slot ?? "a slot or zone that the drill chooses";
        return StageOutcome.Planned(
            nameof(Drill),
            $"would begin a write proof, break {target} of {_context.Settings.ClusterName} ({_kind.Name()}) and wait until it is "
                + "green again");
    }
}
