using System.Collections.Immutable;
using Quorum.Models.Kernel;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Scenarios;

/// <summary>Makes a scenario from a seed: topology, indices, change and faults, each drawn from a stream of its own.</summary>
internal static class ScenarioGenerator
{
    private const int Zones = 3, SmallPerZone = 3, MediumPerZone = 10, LargePerZone = 30;
    private const double MediumShare = 0.06, LargeShare = 0.004, RefreshShare = 0.15, AllBehindShare = 0.4;

    private static readonly string[] Tiers = ["data_hot", "data_warm", "data_cold"];

    /// <summary>Only during a slow recovery does the next set leave the load balancer early.</summary>
    private const double SlowRecoveryShare = 0.15, SlowRecoverySeconds = 40;

    /// <param name="small">3 to 9 slots. Else some have up to 30, and a few up to 90.</param>
    /// <param name="only">Kinds of fault; null: the seed chooses.</param>
    public static Scenario Make(ulong seed, bool small = false, IReadOnlySet<FaultKind>? only = null)
    {
        var random = new SeededRandom(seed);
        var (shape, content, change) = (random.Fork("shape"), random.Fork("content"), random.Fork("change"));
        var tiers = 1 + (shape.Chance(0.25) ? 1 + shape.Next(2) : 0);
        var perZone = PerZone(shape, small);
        if (perZone < tiers) tiers = perZone;
        var slots = Slots(perZone, tiers, dedicated: perZone > tiers && shape.Chance(0.3));
        var indices = Indices(content, tiers, slots.Length);
        var kind = Change(change);
        var (faults, safety) = FaultPlanner.Plan(random.Fork("faults"), slots, only);
        var scenario = Refreshing(random.Fork("instances"), new Scenario
        {
            Seed = seed,
            Slots = slots,
            Indices = indices,
            Change = kind,
            BrokenSlot = change.Chance(0.5) ? change.Next(slots.Length) : -1,
            // Two voters beside their data and a third lost: then a person has to decide, and what a person decides is not rehearsed.
            Faults = kind == ChangeKind.MovedData ? [] : faults,
            Weather = only is null ? BackgroundLoad.Generate(random.Fork("weather")) : null,
            SafetySeconds = safety,
            SettingMode = change.Chance(0.25),
            AllowZeroReplicas = change.Chance(0.5) && kind != ChangeKind.MovedData,
            Canary = change.Chance(0.8),
            HasBalancer = random.Fork("balancer").Chance(0.3),
            RecoverySeconds = random.Fork("recovery").Chance(SlowRecoveryShare) ? SlowRecoverySeconds : 0,
            RoomForTwo = change.Chance(0.2),
            Facts = Facts(random.Fork("facts")),
            RecoveryBytesPerSecond = change.Chance(0.2) ? 4L << 20 : 40L << 20,
        });
        return only is null ? FaultPlanner.WithLeftovers(random.Fork("leftovers"), scenario) : scenario;
    }

    /// <summary>
    /// Instead of its change, some seeds replace instances: all of them, or those that nobody replaced yet. Their chance is a stream of its
    /// own.
    /// </summary>
    internal static Scenario Refreshing(SeededRandom random, Scenario scenario)
    {
        if (!random.Chance(RefreshShare)) return scenario;
        var all = random.Chance(AllBehindShare);
        return scenario with
        {
            Change = ChangeKind.NewInstances,
            BrokenSlot = -1,
            Slots = [.. scenario.Slots.Select(slot => slot with { Behind = all || random.Chance(0.5) })],
        };
    }

    internal static ChangeKind Change(SeededRandom random) => random.NextDouble() switch
    {
        < 0.45 => ChangeKind.SameVersion,
        < 0.75 => ChangeKind.NewVersion,
        < 0.86 => ChangeKind.BrokenConfiguration,
        < 0.9 => ChangeKind.MovedData,
        _ => ChangeKind.BrokenVersion,
    };

    internal static UncertainFacts Facts(SeededRandom random) =>
        new(random.Chance(0.5), random.Chance(0.5), random.Chance(0.5), random.Chance(0.5), random.Chance(0.5));

    private static int PerZone(SeededRandom random, bool small)
    {
        var draw = random.NextDouble();
        if (!small && draw < LargeShare) return random.Next(MediumPerZone + 1, LargePerZone + 1);
        if (!small && draw < MediumShare) return random.Next(SmallPerZone + 1, MediumPerZone + 1);
        return random.Next(1, SmallPerZone + 1);
    }

    /// <summary>Zones a, b, c with <paramref name="perZone"/> slots each; the first of each zone is master-eligible.</summary>
    public static ImmutableArray<SlotPlan> Slots(int perZone, int tiers = 1, bool dedicated = false)
    {
        var slots = from zone in "abc"
                    from number in Enumerable.Range(1, perZone)
                    select new SlotPlan($"es-{zone}{number}", $"us-east-1{zone}", RolesOf(number, tiers, dedicated));
        return [.. slots.OrderBy(slot => slot.Name, StringComparer.Ordinal)];
    }

    private static SlotRoles RolesOf(int number, int tiers, bool dedicated)
    {
        if (number == 1 && dedicated) return SlotRoles.Master;
        var data = tiers == 1 ? SlotRoles.Data | SlotRoles.Content : ((number - (dedicated ? 2 : 1)) % tiers) switch
        {
            0 => SlotRoles.Hot | SlotRoles.Content,
            1 => SlotRoles.Warm,
            _ => SlotRoles.Cold,
        };
        return number == 1 ? data | SlotRoles.Master | SlotRoles.Other : data;
    }

    private static ImmutableArray<IndexPlan> Indices(SeededRandom random, int tiers, int slots) =>
    [
        .. Enumerable.Range(0, 1 + random.Next(3)).Select(number =>
        {
            var replicas = random.NextDouble() switch { < 0.05 => 0, < 0.78 => 1, _ => 2 };
            var shards = 1 + random.Next(slots > 2 * Zones * SmallPerZone ? slots : 5);
            var wait = replicas == 2 && random.Chance(0.2) ? 2 : 1;
            var tier = tiers == 1 || number == 0 ? "data_content" : Tiers[random.Next(tiers)];
            return new IndexPlan(
                $"logs-{number}", shards, replicas, (long)(random.NextDouble() * random.NextDouble() * (2L << 30)), tier, wait);
        }),
    ];
}
