using Quorum.Models.Kernel;
using Quorum.Rollout;
using Group = (string Name, Quorum.Rollout.SlotRoles Roles);

namespace Quorum.Rehearsal.Scenarios;

/// <summary>Generates a reshaping between two cluster shapes from a seed. Each node group has one slot in each of three zones.</summary>
internal static class ReshapingGenerator
{
    private const SlotRoles Master = SlotRoles.Master, Data = SlotRoles.Data;
    private const SlotRoles Hot = SlotRoles.Hot | SlotRoles.Content, Warm = SlotRoles.Warm;
    private const string WarmTierPreference = "data_warm,data_hot";

    internal static readonly Group[]
        ThreeSlots = [("1", Master | Data)],
        SixSlots = [.. ThreeSlots, ("2", Data)],
        Renamed = [("all", Master | Data)],
        DedicatedMasters = [("0", Master), ("1", Data)],
        Tiered = [("0", Master), ("hot", Hot), ("warm", Warm)],
        MoreWarm = [.. Tiered, ("warm2", Warm)],
        MastersInPlace = [("1", Master), ("2", Data)],
        TieredInPlace = [("1", Master | Hot), ("warm", Warm)];

    private static readonly Group[][] Shapes =
        [ThreeSlots, SixSlots, Renamed, DedicatedMasters, Tiered, MoreWarm, MastersInPlace, TieredInPlace];

    private static readonly string[] Tiers = ["data_content", WarmTierPreference, "data_hot"];

    public static Scenario Make(ulong seed)
    {
        var random = new SeededRandom(seed).Fork("reshaping");
        var scenario = random.NextDouble() switch
        {
            < 0.06 => RefusedScenario(seed, random),
            < 0.08 => With(CreateScenario(seed, ThreeSlots, Renamed), plan => plan with { IsPinned = true }),
            _ => FeasibleScenario(seed, random),
        };
        var (faults, safetySeconds) = FaultPlanner.Plan(random.Fork("faults"), scenario.Slots, share: 0.35);
        if (random.Chance(0.03)) scenario = With(scenario, plan => plan with { PollSeconds = Policy.Default.Poll.Longest.TotalSeconds });
        return scenario with
        {
            // Exclude deployments by other people: their revisions could set any node roles, so the invariants would not apply.
            Faults = faults.RemoveAll(fault => fault.Kind == FaultKind.ForeignDeploy),
            // A pinned index gets no background load: while any copy is relocating, a blocked drain looks the same as a queued drain.
            Weather = scenario.Reshaping!.IsPinned ? null : BackgroundLoad.Generate(random.Fork("weather")),
            SafetySeconds = safetySeconds,
            SettingMode = random.Chance(0.3),
            HasBalancer = random.Chance(0.3),
            Facts = ScenarioGenerator.Facts(random),
        };
    }

    /// <summary>Returns a reshaping scenario with one small index and no faults.</summary>
    internal static Scenario CreateScenario(ulong seed, Group[] from, Group[] to)
    {
        var (before, after) = (SlotsOf(from), SlotsOf(to));
        var added = after.ExceptBy(before.Select(slot => slot.Name), slot => slot.Name).ToList();
        return new Scenario
        {
            Seed = seed,
            Slots = [.. before.Concat(added).OrderBy(slot => slot.Name, StringComparer.Ordinal)],
            Indices = [new IndexPlan("logs", 3, 1, 64L << 20, WarmTierPreference)],
            AllowZeroReplicas = true,
            Reshaping = new([.. added.Select(slot => slot.Name)], after.ToDictionary(slot => slot.Name, slot => slot.Roles)),
        };
    }

    private static Scenario FeasibleScenario(ulong seed, SeededRandom random)
    {
        var fromIndex = random.Next(Shapes.Length);
        var (from, to) = (Shapes[fromIndex], Shapes[(fromIndex + 1 + random.Next(Shapes.Length - 1)) % Shapes.Length]);
        var scenario = CreateScenario(seed, from, to);
        var (plan, slot) = (scenario.Reshaping! with { NewImage = random.Chance(0.15) }, random.Next(scenario.Slots.Length));
        // While one of a tier's three slots is empty or dead, there is no place for a third copy.
        var lacksSpareSlot = from == TieredInPlace || to == TieredInPlace;
        if (random.Chance(0.25)) plan = plan with { TakenBackAt = random.Next(300) };
        else if (!plan.Declared.ContainsKey(scenario.Slots[slot].Name) && random.Chance(0.4))
            plan = plan with { DeadSlot = slot, DiesAt = Math.Max(0, random.Next(400) - 200) };
        var indices = Tiers.Take(1 + random.Next(Tiers.Length)).Select((tier, number) =>
        {
            var replicas = random.Chance(0.08) ? 0 : !lacksSpareSlot && plan.DeadSlot is null && random.Chance(0.25) ? 2 : 1;
            return new IndexPlan($"logs-{number}", 1 + random.Next(3), replicas, (long)(random.NextDouble() * (1L << 30)), tier);
        });
        var teamRandom = new SeededRandom(seed).Fork("team");
        plan = plan with { Shrinks = teamRandom.Chance(0.4) ? teamRandom.Next(1, 4) : 0, HasTeamFilter = teamRandom.Chance(0.3) };
        return scenario with { Indices = [.. indices], Reshaping = plan };
    }

    private static Scenario RefusedScenario(ulong seed, SeededRandom random)
    {
        var scaleIn = CreateScenario(seed, SixSlots, ThreeSlots);
        var index = scaleIn.Indices[0];
        var largeIndex = index with { Shards = 8, Replicas = 2, BytesPerShard = 1L << 30 };
        var (refusal, scenario) = random.Next(4) switch
        {
            0 => ("too-many-replicas", scaleIn with { Indices = [index with { Replicas = 3 }] }),
            1 => ("no-room", scaleIn with { Indices = [largeIndex], VolumeBytes = 9L << 30, AtRest = true }),
            2 => ("tier-vanishes", CreateScenario(seed, Tiered, Tiered[..^1])),
            _ => ("version-and-shape", CreateScenario(seed, ThreeSlots, DedicatedMasters) with { Change = ChangeKind.NewVersion }),
        };
        return With(scenario, plan => plan with { Refusal = refusal });
    }

    private static Scenario With(Scenario scenario, Func<Reshaping, Reshaping> change) =>
        scenario with { Reshaping = change(scenario.Reshaping!) };

    private static List<SlotPlan> SlotsOf(Group[] groups) =>
        [.. from each in groups from zone in "abc" select new SlotPlan($"es-{zone}-{each.Name}", $"us-east-1{zone}", each.Roles)];
}
