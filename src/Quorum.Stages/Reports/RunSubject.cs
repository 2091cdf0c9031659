namespace Quorum.Reports;

/// <summary>What a run was started for and how it stopped. The outcomes of its stages do not tell that.</summary>
internal sealed record RunSubject
{
    private static readonly string[] DeploymentStages =
        ["BuildImage", "PushToEcr", "ProvisionInfra", "RollService", "SmokeTestCluster"];

    /// <summary>The target for which the stages of a deployment ran. It is null in a run that deploys nothing.</summary>
    public string? Deployment { get; init; }

    public bool IsDryRun { get; init; }

    public RunStop Stop { get; init; }

    /// <summary>The checkout's commit as people read it. It is null without git.</summary>
    public string? Commit { get; init; }

    /// <summary>The commit that the cluster has. Only commands that look at the cluster read it.</summary>
    public string? DeployedCommit { get; init; }

    /// <summary>What a smoke test has found besides its checks. Each follows the word "found".</summary>
    public IReadOnlyList<string> Findings { get; init; } = [];

    /// <summary>The warnings behind those findings. A test that fails has no outcome to carry them.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Facts { get; init; } = [];

    /// <summary>
    /// Says what became of the work, where the stage that happened to stop it would mislead. Otherwise it is null.
    /// </summary>
    public string? Refusal => Stop switch
    {
        RunStop.BeforeAnyChange => "stopped before it changed the cluster",
        RunStop.OutOfTime => "ran out of time, and is not finished",
        RunStop.Locked => "was blocked by another run",
        _ => null,
    };

    public bool IsOfTheDeployment(string stage) => Deployment is not null && DeploymentStages.Contains(stage);

    /// <summary>Says whether a stage is one of a deployment, and comes before its smoke test.</summary>
    public bool LeadsToTheCluster(string stage) => IsOfTheDeployment(stage) && stage != DeploymentStages[^1];

    /// <summary>Returns the name under which people know the work that a stage is part of.</summary>
    public string WorkOf(string stage) => IsOfTheDeployment(stage) ? Deployment! : stage;
}
