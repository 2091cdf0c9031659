namespace Quorum.Hosting.Reports;

/// <summary>Report data that describes a run as a whole, such as its command, its commit and why it stopped.</summary>
internal sealed record RunSubject
{
    private static readonly string[] DeploymentStages =
        ["BuildImage", "PushToEcr", "ProvisionInfra", "RollService", "SmokeTestCluster"];

    /// <summary>The build target that ran the deployment stages, or null if the run deploys nothing.</summary>
    public string? DeployTarget { get; init; }

    public bool IsDryRun { get; init; }

    public StopReason Stop { get; init; }

    public FailureKind FailureKind { get; init; }

    /// <summary>The slots that the run has restarted. They are also known if no roll got as far as its report.</summary>
    public IReadOnlyList<string> RestartedSlots { get; init; } = [];

    /// <summary>The checkout's short commit hash for display, or null without git.</summary>
    public string? Commit { get; init; }

    /// <summary>The commit that is deployed to the cluster. It is set only by commands that inspect the cluster.</summary>
    public string? DeployedCommit { get; init; }

    /// <summary>Problems that the smoke test found in addition to its checks, such as "2 manual changes".</summary>
    public IReadOnlyList<string> Findings { get; init; } = [];

    /// <summary>
    /// The smoke test's warnings about manual changes, disk space and expiry dates. They are kept separately from the test's result, so
    /// that the report shows them even when the test fails.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> Facts { get; init; } = [];

    /// <summary>The phrase to print instead of "failed", such as "was blocked by another run". Null for an ordinary failure.</summary>
    public string? StopPhrase => Stop switch
    {
        StopReason.BeforeAnyChange => "stopped before it changed the cluster",
        StopReason.OutOfTime => "ran out of time, and is not finished",
        StopReason.Locked => "was blocked by another run",
        _ => null,
    };

    public bool IsDeploymentStage(string stage) => DeployTarget is not null && DeploymentStages.Contains(stage);

    /// <summary>Returns whether the stage is a deployment stage that runs before the smoke test.</summary>
    public bool IsBeforeSmokeTest(string stage) => IsDeploymentStage(stage) && stage != DeploymentStages[^1];

    /// <summary>
    /// Returns the name to show for a stage. A stage of a deployment is shown as the command that the user ran, for example Deploy instead
    /// of PushToEcr. Any other stage keeps its own name.
    /// </summary>
    public string CommandNameOf(string stage) => IsDeploymentStage(stage) ? DeployTarget! : stage;
}
