using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Tests;

/// <summary>Rehearses each setting that a person can forget, on a busy cluster, before and during a roll.</summary>
public sealed class LeftoverTests
{
    private const int Settings = 6;

    [Theory]
    [InlineData("LeftoverPersistentSetting")]
    [InlineData("LeftoverTransientSetting")]
    [InlineData("LeftoverIndexSetting")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Roll_UnderAForgottenSetting_FinishesAfterTheAdvice(string kind)
    {
        var results =
            from setting in Enumerable.Range(0, Settings)
            from at in (int[])[0, 20, 90]
            select Rehearse.Run(With(new(Enum.Parse<FaultKind>(kind), at, For: 1, Slot: 0, (setting + 0.5) / Settings)));

        var all = results.ToList();
        Assert.All(all, result => Assert.False(result.Failed, $"{result.Scenario.Faults[0]}: {result.Failure} {result.Problem}"));
        Assert.Contains(all, result => result.Runs > 1);
    }

    [Fact]
    public void Roll_ThatWaitsForACopyThatNoNodeMayTake_BreaksAPromise()
    {
        var tooManyReplicas = With(new(FaultKind.LeftoverIndexSetting, At: 0, For: 1, Slot: 0, Amount: 0.99));
        var neverAsks = new Hooks { Policy = policy => policy with { SkipRules = ["copies-return"] } };

        Assert.False(Rehearse.Run(tooManyReplicas).Failed);
        Assert.Equal("no-vain-wait", Rehearse.Run(tooManyReplicas, trace: false, runner => runner.Hooks = neverAsks).Failure);
    }

    /// <summary>In this seed an index's allocation is switched off during a rollback, so each further restart would cost a copy.</summary>
    [Fact]
    public void Rollback_UnderAnIndexWhoseAllocationIsOff_FinishesAfterTheAdvice() =>
        Assert.False(Rehearse.Run(ScenarioGenerator.Make(7532)).Failed);

    private static Scenario With(Fault fault) => ScenarioGenerator.Make(1, small: true) with
    {
        Slots = ScenarioGenerator.Slots(perZone: 2),
        Indices = [new("logs-0", 4, 1, 64 << 20, "data_content", 1)],
        Change = ChangeKind.SameVersion,
        SettingMode = fault.Kind == FaultKind.LeftoverTransientSetting,
        Weather = Enumerable.Range(1, 50).Select(seed => BackgroundLoad.Generate(new((ulong)seed))).First(load => load is not null),
        Faults = [fault],
        SafetySeconds = 120,
    };
}
