using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>The steps that the tests of wrong deployments share.</summary>
public abstract class IncidentScenario : LabScenario
{
    internal const string Confirm = $"--confirm {Lab.ClusterName}";

    /// <summary>
    /// The cluster of <see cref="SimulatedTeam.StartShape"/> after deployment 4, which has set the recovery speed to 70mb.
    /// </summary>
    internal static readonly Shape WithChangedSetting = SimulatedTeam.StartShape.Then("with a changed setting", async lab =>
    {
        await new SimulatedTeam(lab).PushAsync(() => lab.ConfigureRecovery("70mb"));
        Assert.True((await lab.RunInJobAsync("Deploy")).Succeeded);
    });

    internal static readonly Shape RolledBack = WithChangedSetting.Then("rolled back", lab => lab.MustAsync("Rollback"));

    internal override Shape Shape => WithChangedSetting;

    internal SimulatedTeam Team => new(Lab);

    internal void LengthenTheQueue() => Lab.SetNodeSetting($"{Aspect.Queue}: 20000");

    /// <summary>Pushes the edits as one commit, and returns the run of its job.</summary>
    internal async Task<LabRun> PushAsync(params Action[] edits)
    {
        await Team.PushAsync(() => Array.ForEach(edits, edit => edit()));
        return await Team.RunInJobAsync("Deploy");
    }

    internal async Task<string> DeployAsync(params Action[] edits)
    {
        var run = await PushAsync(edits);
        Assert.True(run.Succeeded, run.Output);
        return run.Output;
    }

    internal async Task<string> ActualValueAsync(Aspect aspect) => (await ActualCluster.ReadAsync(Lab))[aspect];

    internal async Task<string> OutputOfAsync(string command) => (await Lab.MustAsync(command)).Output;
}
