using System.Text.Json.Nodes;
using Quorum.Workshop.Packing;

namespace Build.Tests.Workflows;

/// <summary>
/// Checks every job that a team's workflows call. GitHub's own expression evaluator determines which runner each job uses.
/// </summary>
public sealed class CompanyWorkflowTests
{
    private const string Secret = "DOCKER_AUTH_CONFIG", SecretExpression = "${{ secrets.DOCKER_AUTH_CONFIG }}";

    private static readonly string[] RegistryTargets = ["Deploy", "PinBaseImage", "NextPatch"];

    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData(null, null, null, "ubuntu-24.04", "ubuntu-24.04-arm")]
    [InlineData("ours", null, null, "ours", "ours")]
    [InlineData("ours", "our-arm", null, "ours", "our-arm")]
    [InlineData("ours", "our-arm", "edited", "ours", "edited")]
    public async Task EveryJob_UsesTheRunnerThatTheVariablesSpecify(
        string? runner, string? armRunner, string? editedRunner, string expectedRunner, string productionRunner)
    {
        var syntax = await (await TestContext.Current.GetFixture<SharedCheckout>())!.Syntax;
        var calls = Calls().ToList();
        var parsed = calls.Select(call => call.Job.File.Path).Distinct().ToDictionary(path => path, syntax.Read);

        Assert.Contains(calls, call => call.Caller.Name == "production");
        foreach (var (caller, job) in calls)
        {
            var defaultRunner = job.File.Root["on"]["workflow_call"]["inputs"]["runner"]["default"].Text;
            var input = caller.Body["with"]["runner"].Text is { } callerRunner ? editedRunner ?? callerRunner : defaultRunner;
            var context = new JsonObject
            {
                ["inputs"] = new JsonObject { ["runner"] = input },
                ["vars"] = new JsonObject { ["QUORUM_RUNNER"] = runner, ["QUORUM_RUNNER_ARM"] = armRunner },
            };
            var text = GitHubSyntax.Get(GitHubSyntax.Get(parsed[job.File.Path]["text"], "jobs"), job.Name);

            var label = syntax.Value(GitHubSyntax.Get(text, "runs-on"), context);

            Assert.Equal((job.At, caller.Name == "production" ? productionRunner : expectedRunner), (job.At, $"{label}"));
        }
    }

    [Fact]
    public void MirrorLogin_ReachesOnlyTheStepsThatQueryTheRegistry()
    {
        var steps = Calls().SelectMany(call => call.Job.Steps.Select(step => (call.Caller, Step: step))).ToLookup(
            each => WorkflowFile.TargetsOf(each.Step["run"].Text ?? "").Intersect(RegistryTargets).Any());

        Assert.NotEmpty(steps[true]);
        Assert.All(steps[true], each => Assert.Equal(SecretExpression, each.Caller.Body["secrets"][Secret].Text));
        Assert.All(steps[true], each => Assert.Equal(SecretExpression, each.Step["env"][Secret].Text));
        Assert.DoesNotContain(steps[false], each => each.Step["env"][Secret].Exists);
    }

    private static IEnumerable<(Job Caller, Job Job)> Calls() =>
        from file in Template.Files(ProcessRun.Repository, new("makers/quorum", "abc"))
        where file.Key.StartsWith(".github/workflows/", StringComparison.Ordinal)
        from caller in new WorkflowFile(file.Key, file.Value.Replace("uses: {{", "uses: ")).Jobs
        let path = Path.Combine(ProcessRun.Repository, ".github", "workflows", Path.GetFileName(caller.Body["uses"].Text!.Split('@')[0]))
        from job in new WorkflowFile(path, File.ReadAllText(path)).Jobs
        select (caller, job);
}
