using System.Collections.Immutable;
using Quorum.Models.Kernel;

namespace Quorum.Rehearsal.Scenarios;

/// <summary>Draws which kinds of fault a seed knows and how often each strikes, then their times.</summary>
internal static class FaultPlanner
{
    /// <summary>A seed without any fault keeps the plain way tested.</summary>
    private const double CalmShare = 0.15;

    private const int MostKinds = 6, MostPerKind = 3;
    /// <summary>The shares of seeds with leftovers, of those without other faults, and of leftovers that precede the roll.</summary>
    private const double LeftoverShare = 0.2, AloneShare = 0.5, BeforeShare = 0.3;

    public static readonly FaultKind[] Leftovers =
        [FaultKind.LeftoverPersistentSetting, FaultKind.LeftoverTransientSetting, FaultKind.LeftoverIndexSetting];

    private static readonly FaultKind[] All = [.. Enum.GetValues<FaultKind>().Except(Leftovers)];

    /// <param name="share">Of the time that a roll of these slots takes: faults begin within it.</param>
    /// <returns>Faults in the order of their times, and when the last one ends (seconds after the roll's begin).</returns>
    public static (ImmutableArray<Fault> Faults, double Safety) Plan(
        SeededRandom random, ImmutableArray<SlotPlan> slots, IReadOnlySet<FaultKind>? only = null, double share = 1)
    {
        if (only is null && random.Chance(CalmShare)) return ([], 0);
        // The roll of a small cluster takes some ten minutes; faults fall into that time, and some behind it.
        var span = share * (240 + 120 * Math.Min(slots.Length, 12) * random.NextDouble());
        var faults = new List<Fault>();
        var kinds = only ?? Enumerable.Range(0, 1 + random.Next(MostKinds)).Select(_ => All[random.Next(All.Length)]);
        foreach (var kind in kinds)
        {
            for (var times = 1 + random.Next(MostPerKind); times > 0; times--) faults.Add(Draw(random, kind, span, slots.Length));
        }
        return ([.. faults.OrderBy(fault => fault.At)], faults.Max(fault => fault.At + fault.For) + 30);
    }

    /// <summary>Adds forgotten settings to some seeds. They have a stream of their own, so the other faults stay as they are.</summary>
    public static Scenario WithLeftovers(SeededRandom random, Scenario scenario)
    {
        if (scenario.Faults is [] || !random.Chance(LeftoverShare)) return scenario;

        var others = random.Chance(AloneShare) ? [] : scenario.Faults;
        var (leftovers, safety) = Plan(random, scenario.Slots, new HashSet<FaultKind> { Leftovers[random.Next(Leftovers.Length)] });
        var timed = leftovers.Select(fault => random.Chance(BeforeShare) ? fault with { At = 0 } : fault);
        return scenario with
        {
            Faults = [.. others.Concat(timed).OrderBy(fault => fault.At)],
            SafetySeconds = Math.Max(safety, scenario.SafetySeconds),
        };
    }

    private static Fault Draw(SeededRandom random, FaultKind kind, double span, int slots)
    {
        var (least, most) = Length(kind);
        var duration = least + (most - least) * random.NextDouble() * random.NextDouble();
        // What an image lacks shows in the first sets of a roll, or not at all.
        var within = kind == FaultKind.CannotTakeShards ? span / 8 : span;
        var at = Math.Round(within * random.NextDouble(), 1);
        return new Fault(kind, at, Math.Round(duration, 1), random.Next(slots), Math.Round(random.NextDouble(), 3));
    }

    private static (double Least, double Most) Length(FaultKind kind) => kind switch
    {
        FaultKind.ThrottledCalls or FaultKind.ServerErrors or FaultKind.LostAnswers => (20, 600),
        FaultKind.StaleEcsReads or FaultKind.StaleClusterReads or FaultKind.SlowCalls => (60, 900),
        FaultKind.ClusterUnreadable or FaultKind.CredentialsExpired => (5, 300),
        FaultKind.SlowStart or FaultKind.CrashAtStart or FaultKind.ImagePullFailure => (60, 600),
        FaultKind.ZoneLoss or FaultKind.InstanceLost or FaultKind.InstanceDrained or FaultKind.AgentDisconnected => (60, 400),
        FaultKind.Partition or FaultKind.BlackHole or FaultKind.JvmStall => (5, 150),
        FaultKind.KilledOnStop or FaultKind.StopOverrun or FaultKind.NotJoined or FaultKind.NotJoinedWith401 => (300, 1200),
        FaultKind.CannotTakeShards => (300, 1800),
        FaultKind.DiskOverWatermark or FaultKind.SnapshotRunning or FaultKind.PendingTasks => (30, 600),
        FaultKind.ForeignSetting or FaultKind.ForeignExclusion or FaultKind.ForeignRecord => (60, 600),
        FaultKind.RunnerKilled or FaultKind.RunnerCancelled or FaultKind.RunnerStalled => (2, 200),
        _ => (0, 1),
    };
}
