using System.Diagnostics;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Settings;
using Quorum.Smoke;

namespace Quorum.Testing;

/// <summary>What one deployment did.</summary>
/// <param name="Ended">Why it did not end well; null when it did.</param>
internal sealed record DeployRun(IReadOnlyList<StageOutcome> Outcomes, RollReport? Roll, ProofResult? Proof, StageException? Ended);

// This part is for stories that look at a roll whichever way it ends.
internal sealed partial class Lab
{
    /// <summary>Does what Deploy does. A halt or a refusal is part of the answer.</summary>
    public async Task<DeployRun> TryDeployAsync(
        QuorumSettings? settings = null, Action<StageProgress>? watch = null, CancellationToken ctrlC = default)
    {
        Said.Clear();
        var progress = new SynchronousProgress<StageProgress>(step =>
        {
            lock (Said) Said.Add($"{step.Item}: {step.State}");
            watch?.Invoke(step);
        });
        var outcomes = new List<StageOutcome>();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Cancellation, ctrlC);
        try
        {
            var rolled = await CommandCalls.DeployAsync(settings ?? Settings, Clock, outcomes.Add, progress, end.Token);
            return new(outcomes, rolled.Report, rolled.Proof, null);
        }
        catch (StageException ended)
        {
            var rolled = ended.Evidence as RolledCluster;
            return new(outcomes, rolled?.Report, rolled?.Proof, ended);
        }
    }

    public async Task<DeployRun> MustDeployAsync(QuorumSettings? settings = null)
    {
        var run = await TryDeployAsync(settings);
        PromiseBrokenException.Require(run.Ended is null, $"{run.Ended}");
        if (IsReal) await RequireRealNodesAsync();
        return run;
    }

    /// <summary>Deploy as a process that can be killed. On real nodes, it reaches this machine's engine.</summary>
    public ProcessStartInfo DeployProcess()
    {
        var engine = new Dictionary<string, string?> { ["DOCKER_HOST"] = Environment.GetEnvironmentVariable("DOCKER_HOST") };
        return Copy.StartOf(IsReal ? engine : null, ["Deploy"]);
    }

    /// <summary>Slot → ARN and revision of its running task.</summary>
    public async Task<IReadOnlyDictionary<string, string>> TasksBySlotAsync() =>
        (await TasksAsync()).Select(task => task["service:".Length..].Split(' ', 2)).ToDictionary(words => words[0], words => words[1]);

    /// <summary>A client of the load balancer; null without one.</summary>
    public async Task<ElasticsearchClient?> EndpointClientAsync()
    {
        var cluster = await OpenClusterAsync(Settings);
        return await cluster.EndpointClientAsync(Cancellation);
    }
}
