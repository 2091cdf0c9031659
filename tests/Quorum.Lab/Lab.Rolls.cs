using System.Diagnostics;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Operations.Roll.Proof;
using Quorum.Rollout.Reporting;

namespace Quorum.Testing;

/// <summary>The result of one deployment.</summary>
/// <param name="Rolled">The result of the roll, or null if the deployment ended before it.</param>
internal sealed record DeployRun(IReadOnlyList<StageOutcome> Outcomes, RolledCluster? Rolled, string Output)
{
    public RollReport? Roll => Rolled?.Report;

    public ProofResult? Proof => Rolled?.Proof;

    /// <summary>The stage that stopped the deployment, or null if it succeeded.</summary>
    public StageOutcome? Failure => Outcomes.FirstOrDefault(outcome => outcome.Result == StageResult.Failed);

    public StageOutcome this[string stage] => Outcomes.Single(outcome => outcome.Stage == stage);
}

// Helpers for scenarios that inspect a roll, whether it succeeds or fails.
internal sealed partial class Lab
{
    /// <summary>Runs <c>Deploy</c> with the options. The deployment may halt or be refused.</summary>
    public async Task<DeployRun> TryDeployAsync(string[]? options = null, RunHooks? hooks = null)
    {
        var run = await RunAsync(["Deploy", .. options ?? []], hooks);
        return new(LastReport().Stages, _results.Roll.Last, run.Output);
    }

    public async Task<DeployRun> MustDeployAsync(params string[] options)
    {
        var run = await TryDeployAsync(options);
        GuaranteeViolatedException.Require(run.Failure is null, $"Deploy failed: {run.Output}");
        if (IsReal) await RequireRealNodesAsync();
        return run;
    }

    /// <summary>
    /// Returns the start info to run Deploy as a process that can be killed. With real nodes, the process uses this machine's Docker
    /// engine.
    /// </summary>
    public ProcessStartInfo DeployStartInfo()
    {
        var dockerVariables = new Dictionary<string, string?> { ["DOCKER_HOST"] = Environment.GetEnvironmentVariable("DOCKER_HOST") };
        return Copy.StartOf(IsReal ? dockerVariables : null, ["Deploy"]);
    }

    /// <summary>Returns the ARN and revision of each slot's running task.</summary>
    public async Task<IReadOnlyDictionary<string, string>> TasksBySlotAsync() =>
        (await TasksAsync()).Select(task => task["service:".Length..].Split(' ', 2)).ToDictionary(words => words[0], words => words[1]);

    /// <summary>Returns a client that connects through the load balancer, or null if the cluster has no load balancer.</summary>
    public async Task<ElasticsearchClient?> EndpointClientAsync()
    {
        var cluster = await OpenClusterAsync(Settings);
        return await cluster.EndpointClientAsync(Cancellation);
    }
}
