using Quorum.Scenarios.Operations.Rollback;

namespace Quorum.Scenarios.Pipeline.Plan;

/// <summary>Tests how a plan shortens the value of a changed setting.</summary>
public sealed class LongValueTests : IncidentScenario
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_InAJobWithAnEmojiAtTheLimit_CutsBeforeTheEmoji()
    {
        var start = new string('a', 59);
        await Team.PushAsync(() => Lab.SetNodeSetting($"cluster.metadata.note: \"{start}😀 and more\""));

        var plan = await Team.RunInJobAsync("Plan");

        Assert.True(plan.Succeeded, plan.Output);
        Assert.Contains($": {start}…", plan.Output);
    }
}
