using Quorum.Base.Input.Settings;
using Quorum.Pipeline.Plan;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Helpers for tests that change a cluster's slots.</summary>
internal static class Reshaping
{
    public static Task<DeploymentPlan> PlanAsync(this Lab lab, QuorumSettings? settings = null) =>
        lab.OnClusterAsync((context, _) => new DeploymentPlanner(context).CreateAsync(null, default), settings);

    /// <summary>Starts a deployment, and simulates Ctrl+C when a progress message contains the given words.</summary>
    public static async Task InterruptRollAsync(this Lab lab, string[] command, string phrase, string item = "reshape")
    {
        var failure = await lab.InterruptAsync(
            command, step => step.Item.StartsWith(item, StringComparison.Ordinal) && step.State.Contains(phrase, StringComparison.Ordinal));
        Assert.Contains("run the same command again: the roll continues where it stopped", failure.Next);
    }

    public static async Task PutAsync(this Lab lab, string path, string json)
    {
        using var http = await lab.HttpAsync();
        using var answer = await http.PutAsync(path, new StringContent(json, null, "application/json"));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }
}
