using System.Text.RegularExpressions;
using Build.Tests.Workflows;
using Quorum.Workshop.Packing;

namespace Build.Tests.Documents;

/// <summary>Tests the section of docs/getting-started/your-repository.md that explains how to put a new repository on GitHub.</summary>
public sealed partial class GitHubSetUpTests
{
    private static readonly string Section = new Page("docs/getting-started/your-repository.md").Text
        .Split("\n## ")
        .Single(section => section.StartsWith("Put it on GitHub", StringComparison.Ordinal));

    /// <summary>If a ruleset requires a status check that no job reports, every pull request is blocked forever.</summary>
    [Fact]
    public void Checks_ThatTheGuideNames_AreThoseOfATeamsPullRequest()
    {
        var template = Template.Files(ProcessRun.Repository, new("packed/from", "abc"));
        var workflows = template.Where(file => file.Key.StartsWith(".github/workflows/", StringComparison.Ordinal))
            .Select(file => new WorkflowFile(file.Key, Placeholder().Replace(file.Value, "filled-in")));

        var checks = workflows.Where(workflow => workflow.Triggers.Contains("pull_request"))
            .SelectMany(workflow => workflow.Jobs)
            .SelectMany(caller => CalledWorkflow(caller).Jobs
                .SelectMany(CheckNamesOf)
                .Select(name => $"{CheckNamesOf(caller).Single()} / {name}"));

        Assert.Equal(checks.Order(), CheckNamePattern().Matches(Section).Select(match => match.Groups[1].Value).Distinct().Order());
    }

    [Fact]
    public void Commands_InANewFolder_CommitTheWorkflowsOnMain()
    {
        using var folder = new TemporaryFolder();
        foreach (var (path, text) in Template.Files(ProcessRun.Repository, new("packed/from", "abc"))) folder.Write(path, text);
        string[] git = ["-C", folder.Path, "-c", "user.name=o", "-c", "user.email=o@example.org", "-c", "commit.gpgsign=false"];

        foreach (Match line in GitCommand().Matches(Section))
            ProcessRun.Must("git", [.. git, .. PrintedAdvice.SplitArguments(line.Groups[1].Value)]);

        ProcessRun.Must("git", [.. git, "cat-file", "-e", "main:.github/workflows/deploy.yml"]);
    }

    private static WorkflowFile CalledWorkflow(Job caller)
    {
        var name = Path.GetFileName(caller.Body["uses"].Text!.Split('@')[0]);
        return new(name, File.ReadAllText(Path.Combine(ProcessRun.Repository, ".github", "workflows", name)));
    }

    /// <summary>
    /// Returns the names of a job's status checks. GitHub uses the job's name, followed by the matrix value in parentheses.
    /// </summary>
    private static IEnumerable<string> CheckNamesOf(Job job)
    {
        var name = job.Body["name"].Text ?? job.Name;
        var matrix = job.Body["strategy"]["matrix"];
        return matrix.Exists ? matrix.Entries.Single().Value.Items.Select(value => $"{name} ({value.Text})") : [name];
    }

    [GeneratedRegex(@"\{\{[\w-]+\}\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"`([\w-]+ / [^`]+)`")]
    private static partial Regex CheckNamePattern();

    [GeneratedRegex(@"(?m)^ {4}git (.+)$")]
    private static partial Regex GitCommand();
}
