using System.Text.RegularExpressions;
using Quorum.Base.Running.Display;
using Quorum.Foundation;

namespace Quorum.Hosting.Reports;

/// <summary>
/// Rewrites a CI job's advice as <c>gh workflow run</c> commands, because the reader may have no AWS permissions on their workstation.
/// </summary>
/// <param name="readVariable">Reads an environment variable of the run.</param>
/// <param name="readCommit">Returns the commit of the run's checkout.</param>
internal sealed partial class WorkflowInputs(Func<string, string?> readVariable, Func<string?> readCommit)
{
    /// <summary>
    /// The variable with the name of the job's GitHub environment. It is set only by jobs that accept the workflow inputs.
    /// </summary>
    public const string EnvironmentVariable = "QUORUM_WORKFLOW_ENVIRONMENT";

    /// <summary>
    /// The environment variable that says which environments the workflow run deploys, such as <c>staging</c> or <c>both</c>. It is empty
    /// in older workflows, which have no input named <c>only</c>.
    /// </summary>
    public const string OnlyInputVariable = "QUORUM_WORKFLOW_ONLY";

    /// <summary>The file name of the running workflow, which GitHub reports as <c>owner/name/.github/workflows/file@ref</c>.</summary>
    private string WorkflowFile =>
        readVariable("GITHUB_WORKFLOW_REF") is { Length: > 0 } workflowRef ? Path.GetFileName(workflowRef.Split('@')[0]) : "deploy.yml";

    /// <returns>
    /// A section for GitHub's step summary that lists the suggested <c>gh workflow run</c> commands. It is empty if there are none.
    /// </returns>
    public string Render(RunReport report)
    {
        if (readVariable(EnvironmentVariable) is not { Length: > 0 } environment) return "";

        var commands = report.Stages
            .SelectMany(stage => stage.Next.Steps)
            .SelectMany(step => MessageParts.Of(step.Text))
            .Where(CanRunInWorkflow)
            .Select(part => WorkflowRunCommand(part, environment, report.Succeeded))
            .ToList();
        if (report.Subject.Stop == StopReason.OutOfTime)
            commands = [WorkflowRunCommand(new(""), environment, hasSucceeded: false).With(OnlyInputArguments(environment))];

        if (commands is []) return "";

        var lines = string.Concat(commands.Select(command => $"- `{command}`\n").Distinct());
        return $"\n### How to follow this advice with this workflow\n\n{lines}";
    }

    /// <summary>
    /// Returns the <c>gh workflow run</c> arguments that rerun only this job's environment, such as <c>-f only=staging</c>. Returns
    /// nothing if production was to follow this staging job, because the rerun must then deploy both.
    /// </summary>
    private string[] OnlyInputArguments(string environment) => readVariable(OnlyInputVariable) switch
    {
        null or "" => [],
        "both" when environment == "staging" => [],
        _ => ["-f", $"only={environment}"],
    };

    private static bool CanRunInWorkflow(MessagePart advice)
    {
        var isDeployOrProse = advice.Command is null or { Words: [Invocation.Script, nameof(Advice.Deploy), ..] };
        return IsRefresh(advice) || (isDeployOrProse && InputOptionPattern.IsMatch(advice.Text));
    }

    private static bool IsRefresh(MessagePart advice) =>
        advice.Command is { Words: [Invocation.Script, nameof(Advice.RefreshInstances), ..] };

    private ShellCommand WorkflowRunCommand(MessagePart advice, string environment, bool hasSucceeded)
    {
        // Copy the failed run's overrides, such as --allow, into the suggested "gh workflow run" command. The retry needs them too.
        var rerunCommand = hasSucceeded ? "" : $"{Advice.Rerun}";
        var inputs = InputsIn($"{rerunCommand} {advice.Text}");
        if (inputs.Count > 0) inputs.Insert(0, $"options-for={environment}");
        if (IsRefresh(advice) || MessageParts.Of(rerunCommand).Any(IsRefresh)) inputs.Add("refresh-instances=true");

        // Make the suggested retry deploy the same commit as the failed run. By default, the workflow deploys the newest commit.
        if (!hasSucceeded && readCommit() is { } failedCommit) inputs.Add($"commit={failedCommit}");

        // Without --ref, gh would choose the default branch. AWS has given this job its role, so the job's branch is the trusted one.
        string[] branch = readVariable("GITHUB_REF_NAME") is { Length: > 0 } name ? ["--ref", name] : [];
        return ShellCommand.Of($"gh workflow run {WorkflowFile}").With(branch).With(inputs.SelectMany(input => new[] { "-f", input }));
    }

    /// <summary>Returns the options in a text that override a refusal, each as <c>name=value</c>.</summary>
    public static List<string> InputsIn(string text)
    {
        var options = InputOptionPattern.Matches(text).GroupBy(option => option.Groups["name"].Value, option => option.Groups["value"]);
        return [.. options.Select(option => $"{option.Key}={JoinValues(option)}")];

        static string JoinValues(IEnumerable<Group> values) =>
            string.Join('+', values.SelectMany(value => value.Success ? value.Value.Split('+') : ["true"]).Distinct());
    }

    // Finds the options in a line of advice that are also inputs of the GitHub workflow, such as "--skip-rules green". Values may contain
    // only the characters that the workflow's read-options.sh accepts.
    [GeneratedRegex(
        @"--(?<name>clients-restarted)"
        + @"|--(?<name>confirm|allow|allow-versions|skip-rules) (?<value>[A-Za-z0-9/]([A-Za-z0-9+,._:/-]*[A-Za-z0-9/])?)")]
    private static partial Regex InputOptionPattern { get; }
}
