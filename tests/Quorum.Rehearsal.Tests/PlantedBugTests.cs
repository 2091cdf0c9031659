using System.Text;
using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Tests;

/// <summary>A check that cannot fail checks nothing: bugs are planted, and the rehearsal must find every one.</summary>
public sealed class PlantedBugTests
{
    private const int MostSeeds = 400;

    /// <summary>A broken promise says more than a roll that gets stuck, so this many more seeds are tried to find one.</summary>
    private const int MoreAfterStuck = 60;

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public void Rehearsal_EachPlantedBug_IsFoundAndTheTableIsTheOneInTheDocs()
    {
        var found = new (int Seed, string By)[PlantedBugs.All.Length];
        Parallel.For(0, found.Length, bug => found[bug] = Hunt(bug));
        var table = new StringBuilder("| planted bug | first seed that finds it | what it breaks |\n|---|---:|---|\n");
        foreach (var ((name, _), (seed, by)) in PlantedBugs.All.Zip(found)) table.Append($"| {name} | {seed} | {by} |\n");
        Docs.Planted.Write("planted bugs", table.ToString());
        // A bug that is found by a crash says nothing about the promises.
        Assert.All(found, find => Assert.True(find.Seed > 0 && find.By != "crashed", table.ToString()));
        Docs.Planted.AssertSame("planted bugs", table.ToString());
    }

    /// <summary>A node has not joined, and the others have run for longer than joining may take.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Outsider_TakenForTheCluster_CostsTheQuorumOnlyWithThePlantedBug()
    {
        const int seeds = 40;
        var only = new HashSet<FaultKind> { FaultKind.NotJoined };
        var scenarios = Enumerable.Range(1, seeds).Select(seed => ScenarioGenerator.Make((ulong)seed, small: true, only)).ToList();
        var plant = PlantedBugs.All.Single(bug => bug.Name == "mix answers").Plant;

        Assert.DoesNotContain(scenarios, scenario => Rehearse.Run(scenario).Failed);
        Assert.Contains(scenarios, scenario => Rehearse.Run(scenario, trace: false, runner => runner.Hooks = plant(runner))
            .Violations.Any(violation => violation.Invariant == "voters"));
    }

    /// <summary>A missing file leaves the cluster yellow for good, and another attribute may leave it green.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public void Slot_JoinsButCannotTakeItsShards_GoesBackUnlessTheBugIsPlanted()
    {
        const int seeds = 80;
        var only = new HashSet<FaultKind> { FaultKind.CannotTakeShards };
        var scenarios = Enumerable.Range(1, seeds).Select(seed => ScenarioGenerator.Make((ulong)seed, small: true, only)).ToList();
        var plant = PlantedBugs.All.Single(bug => bug.Name == "green is recovered").Plant;

        var sound = scenarios.ConvertAll(scenario => Rehearse.Run(scenario));
        var planted = scenarios.ConvertAll(scenario => Rehearse.Run(scenario, trace: false, runner => runner.Hooks = plant(runner)));

        Assert.Empty(sound.Where(result => result.Failed).Select(result => $"{result.Scenario.Seed}: {result.Failure}"));
        Assert.Contains(sound, result => !result.Scenario.IsBroken && result.Ends.Contains("RolledBack"));
        Assert.Contains(sound, result => result.Scenario.IsVersionChange && result.Ends.Contains("Halted: keeps-shards"));
        Assert.Contains(planted, result => result.Failure == "keeps-shards");
        Assert.Contains(planted, result => result.Failure == "no-vain-wait");
    }

    /// <summary>The first seed that breaks a promise; only when there is none, the first that got stuck.</summary>
    private static (int Seed, string By) Hunt(int bug)
    {
        var stuck = (Seed: 0, By: "");
        for (var seed = 1; seed <= MostSeeds && (stuck.Seed == 0 || seed <= stuck.Seed + MoreAfterStuck); seed++)
        {
            var scenario = ScenarioGenerator.Make((ulong)seed, small: true);
            var result = Rehearse.Run(scenario, trace: false, runner => runner.Hooks = PlantedBugs.All[bug].Plant(runner));
            if (!result.Violations.IsEmpty) return (seed, result.Failure);
            if (result.Failed && stuck.Seed == 0) stuck = (seed, result.Failure);
        }
        return stuck;
    }
}
