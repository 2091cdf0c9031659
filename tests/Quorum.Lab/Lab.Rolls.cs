using System.Diagnostics;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Settings;
using Quorum.Smoke;

namespace Quorum.Testing;

/// <summary>The result of one deployment.</summary>
/// <param name="Failure">The error that stopped the deployment, or null if it succeeded.</param>
internal sealed record DeployRun(IReadOnlyList<StageOutcome> Outcomes, RollReport? Roll, ProofResult? Proof, StageException? Failure);

// Helpers for scenarios that inspect a roll, whether it succeeds or fails.
internal sealed partial class Lab
{
    /// <summary>Runs the stages of Deploy. If the deployment halts or is refused, the error is returned instead of thrown.</summary>
    public async Task<DeployRun> TryDeployAsync(
        QuorumSettings? settings = null, Action<StageProgress>? onProgress = null, CancellationToken ctrlC = default)
    {
        ProgressMessages.Clear();
        var progress = new SynchronousProgress<StageProgress>(step =>
        {
            lock (ProgressMessages) ProgressMessages.Add($"{step.Item}: {step.State}");
            onProgress?.Invoke(step);
        });
        var outcomes = new List<StageOutcome>();
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation, ctrlC);
        try
        {
            var rolled = await CommandCalls.DeployAsync(settings ?? Settings, Clock, outcomes.Add, progress, linkedSource.Token);
            return new(outcomes, rolled.Report, rolled.Proof, null);
        }
        catch (StageException failure)
        {
            var rolled = failure.Evidence as RolledCluster;
            return new(outcomes, rolled?.Report, rolled?.Proof, failure);
        }
    }

    public async Task<DeployRun> MustDeployAsync(QuorumSettings? settings = null)
    {
        var run = await TryDeployAsync(settings);
        GuaranteeViolatedException.Require(run.Failure is null, $"{run.Failure}");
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
