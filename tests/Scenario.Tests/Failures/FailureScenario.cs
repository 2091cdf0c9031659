using System.Reflection;
using System.Text.RegularExpressions;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>
/// A failure scenario. <paramref name="SetUp"/> breaks a healthy cluster,
/// and a <see cref="SimulatedOperator"/> then follows the printed advice.
/// Afterwards the cluster must be green, have all its documents and have no leftovers.
/// </summary>
/// <remarks>Every public static <c>FailureScenario[]</c> field in this project is found by reflection, so new scenarios need no
/// registration.</remarks>
/// <param name="Description">A short description of what went wrong.</param>
internal sealed record FailureScenario(string Name, string Description, Func<Lab, Task> SetUp)
{
    /// <summary>A time limit far above what any scenario needs. A scenario that hangs fails and reports its output.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    public static IReadOnlyList<FailureScenario> All => field ??=
    [
        .. typeof(FailureScenario).Assembly.GetTypes().OrderBy(type => type.Name, StringComparer.Ordinal)
            .SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.Static))
            .Where(fieldInfo => fieldInfo.FieldType == typeof(FailureScenario[]))
            .SelectMany(fieldInfo => (FailureScenario[])fieldInfo.GetValue(null)!),
    ];

    /// <summary>
    /// The name of the scenario's page in <c>docs/runbooks</c>, without the extension. The set-up must cause the problem that the page
    /// describes.
    /// </summary>
    public string? Runbook { get; init; }

    /// <summary>Whether <c>TestContainers</c> also runs the scenario on real nodes, under the name <c>day-NAME</c>.</summary>
    public bool OnRealNodes { get; init; }

    /// <summary>The values to set in the parameters file before the first deployment. By default, the cluster has three slots.</summary>
    public (string Name, string Value)[] Parameters { get; init; } = [];

    public Shape Shape => Shape.WithBooks.With(Parameters);

    /// <summary>Whether the scenario runs an entire property test. <c>Test</c> leaves such slow scenarios to CI.</summary>
    public bool IsSlow { get; init; }

    /// <summary>The reason why the scenario needs real processes, or null if it can run in memory.</summary>
    public string? WhyNeedsProcess { get; init; }

    /// <summary>The operator's first command.</summary>
    public string FirstCommand { get; init; } = "Status";

    /// <summary>Manual steps. Each step runs once, when the advice being followed contains its words.</summary>
    public (string AdvicePhrase, Func<Lab, Task> Run)[] ManualSteps { get; init; } = [];

    /// <summary>Phrases that mark advice which does not apply to this scenario. The operator skips lines that contain them.</summary>
    public string[] SkippedAdvice { get; init; } = [];

    /// <summary>Whether the operator runs only the first command in each line of advice before running <c>Status</c> again.</summary>
    public bool RunsOnlyFirstCommand { get; init; }

    /// <summary>A callback that runs before each of the operator's commands, e.g. to check the cluster before a confirmation.</summary>
    public Func<Lab, string, Task>? BeforeEachCommand { get; init; }

    /// <summary>Regular expressions that must all match the output, which includes the output of the set-up.</summary>
    public string[] ExpectedOutput { get; init; } = [];

    /// <summary>Regular expressions that must not match the output.</summary>
    public string[] ForbiddenOutput { get; init; } = [];

    /// <summary>The number of documents that each index must have at the end.</summary>
    public (string Index, int Count)[] ExpectedDocuments { get; init; } = [(Lab.Books, Lab.BookCount)];

    /// <summary>Additional checks of the final state.</summary>
    public Func<Lab, Task>? FinalChecks { get; init; }

    /// <returns>The commands that the operator ran, and the cluster's final state.</returns>
    /// <exception cref="GuaranteeViolatedException">The scenario failed. The message includes all output.</exception>
    /// <remarks>The output is saved in <c>artifacts/bad-days</c>.</remarks>
    public async Task<string> RunAsync(Lab lab)
    {
        lab.BeginScenario(TimeLimit);
        try
        {
            await SetUp(lab);
            await RequireSymptomAsync(lab, isExpected: true);
            var followedCommands = await new SimulatedOperator(lab, this).FollowAdviceAsync();
            await RequireRecoveredAsync(lab);
            await RequireSymptomAsync(lab, isExpected: false);
            return $"{string.Join(" → ", followedCommands)}: green, {ExpectedDocuments.Sum(index => index.Count)} documents";
        }
        catch (Exception failure)
        {
            throw new GuaranteeViolatedException(
                $"{(failure is GuaranteeViolatedException ? failure.Message : failure)}\n{lab.Transcript}");
        }
        finally
        {
            var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "bad-days"));
            File.WriteAllText(Path.Combine(folder.FullName, $"{Name}.txt"), lab.Transcript);
        }
    }

    private async Task RequireSymptomAsync(Lab lab, bool isExpected)
    {
        if (Runbook is null) return;

        var hasSymptom = RunbookSymptoms.ByRunbook[Runbook];
        var failureText = isExpected ? "the set-up did not cause" : "the advice did not fix";
        Require(await hasSymptom(lab) == isExpected, $"{failureText} the problem of the runbook {Runbook}");
    }

    private async Task RequireRecoveredAsync(Lab lab)
    {
        foreach (var pattern in ExpectedOutput) Require(Regex.IsMatch(lab.Transcript, pattern), $"nothing printed matches: {pattern}");
        foreach (var pattern in ForbiddenOutput)
            Require(!Regex.IsMatch(lab.Transcript, pattern), $"it printed: {Regex.Match(lab.Transcript, pattern)}");
        // ECS completes a deployment only at the node's next health check, which runs every 30 seconds on a real node.
        var status = lab.IsReal ? await lab.UntilAsync(current => current.Deployments is []) : await lab.StatusAsync();
        var statusText = string.Join("; ", [$"{status.Health}", .. status.Deployments, .. status.Errors]);
        Require(Lab.IsGreenAndComplete(status), $"the cluster is not green with all its slots: {statusText}");
        Require(status is { Leftovers: [], Reshaping: [], Errors: [], IsBeingChanged: false }, "something is left behind");
        var client = await lab.ClientAsync();
        var quorumIndices = (await client.IndexSettingsAsync(lab.Cancellation)).Select(index => index.Name)
            .Where(name => name.StartsWith("quorum-", StringComparison.Ordinal)).ToList();
        Require(quorumIndices is [], $"indices are left behind: {string.Join(", ", quorumIndices)}");
        foreach (var (index, count) in ExpectedDocuments)
        {
            await client.RefreshAsync(index, lab.Cancellation);
            var found = await client.CountAsync(index, lab.Cancellation);
            Require(found == count, $"{index} has {found} documents, and should have {count}");
        }
        if (FinalChecks is not null) await FinalChecks(lab);
    }
}
