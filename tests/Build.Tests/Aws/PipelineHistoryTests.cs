using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Build.Tests.Workflows;

namespace Build.Tests.Aws;

/// <summary>
/// Runs the real workflows and the real build over several commits, including cancelled runs and deployments of older commits.
/// </summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed partial class PipelineHistoryTests : IAsyncLifetime
{
    private const string ProfileFile = ".nuke/parameters.staging.json";

    private AwsAccount _account = null!;
    private PlayedRepository _repository = null!;
    private PlayedRunner _workstation = null!;

    /// <summary>Deploys staging as an administrator, and sets up its GitHub environment.</summary>
    public async ValueTask InitializeAsync()
    {
        _account = await AwsAccount.StartAsync();
        _repository = await PlayedRepository.CreateAsync(_account);
        _workstation = await _repository.DeskAsync();
        _workstation.Configure(ProfileFile, $"\"DeployAccount\": \"{AwsAccount.Id}\", \"DeployRegion\": \"{AwsAccount.Region}\"");
        _workstation.Configure(ProfileFile, $"\"InfraOptions\": \"{AwsAccount.InfraOptions}{AwsAccount.Quick};gitHubEnvironment=staging\"");
        await PushAsync($"""sed -i 's/"digest": null/"digest": "sha256:{new string('a', 64)}"/' images/elasticsearch/base.lock.json""");
        await OnWorkstationAsync("./build.sh Deploy --profile staging");

        _repository.Set("staging", "AWS_REGION", AwsAccount.Region);
        _repository.Set("staging", "AWS_ACCOUNT_ID", AwsAccount.Id);
        _repository.Set("staging", "DEPLOY_ROLE_ARN", $"arn:aws:iam::{AwsAccount.Id}:role/quorum-staging-{AwsAccount.Region}-deploy");
    }

    public async ValueTask DisposeAsync()
    {
        _workstation?.Dispose();
        _repository?.Dispose();
        if (_account is not null) await _account.DisposeAsync();
    }

    [Fact]
    public async Task Deploy_CancelledByTheRunnersSignals_StopsReportsAndLetsTheNextRunFinish()
    {
        Assert.SkipUnless(ProcessRun.CanInterrupt, "This process ignores SIGINT, and so would the build.");
        string[] cancelPoints = ["stop es-", "PushToEcr"];
        foreach (var (number, point) in cancelPoints.Index())
        {
            await PushAsync($"echo 'logger.line{number}: info' >>images/elasticsearch/config/elasticsearch.yml");
            _repository.CancelAt = point;
            var cancelled = await DeployAsync("cancelled");
            _repository.CancelAt = null;
            var next = await DeployAsync("success");

            TestContext.Current.TestOutputHelper!.WriteLine($"{StepOutput(cancelled)}\n{StepOutput(next)}");
            Assert.Contains("Interrupted", StepOutput(cancelled), StringComparison.Ordinal);
            Assert.Matches("^## ❌ [\\s\\S]*(interrupted|cancelled)", cancelled.Summary);
            Assert.Matches("[23] slots rolled", StepOutput(next)); // If the cancelled build had continued, no slots would be left to roll.
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {cancelPoints.Length} workflow runs cancelled by signals");
    }

    [Fact]
    public async Task OlderCommit_ThatWouldRemoveSomething_IsRefusedUntilItsSummarysCommandIsRun()
    {
        var olderCommit = (await OnWorkstationAsync("git rev-parse HEAD")).Trim();
        await PushAsync("mkdir -p cluster/index-templates\necho 'index_patterns: [events-*]' >cluster/index-templates/events.yml");
        await DeployAsync("success");

        var refused = await DeployAsync("failure", new() { ["commit"] = olderCommit[..8] });
        var advisedInputs = InputPattern.Matches(refused.Summary)
            .ToDictionary(input => input.Groups[1].Value, input => input.Groups[2].Value);
        var inputs = new JsonObject(advisedInputs.Select(input => KeyValuePair.Create(input.Key, (JsonNode?)input.Value)));
        _repository.Attempt = 2;
        await DeployAsync("failure", inputs);
        _repository.Attempt = 1;
        var confirmed = await DeployAsync("success", inputs);

        Assert.Equal(new() { ["options-for"] = "staging", ["confirm"] = "quorum-staging", ["commit"] = olderCommit }, advisedInputs);
        Assert.Contains("events", refused.Summary, StringComparison.Ordinal);
        Assert.Contains($"to the older commit {olderCommit[..8]}", confirmed.Summary, StringComparison.Ordinal);
    }

    private static string StepOutput(PlayedJob job) =>
        job.Steps.Single(step => step.What.Contains("build.sh Deploy", StringComparison.Ordinal)).Said;

    private async Task<PlayedJob> DeployAsync(string expected, JsonObject? inputs = null)
    {
        _repository.EventName = inputs is null ? "push" : "workflow_dispatch";
        var jobs = await _repository.PlayAsync("deploy.yml", inputs);
        var job = jobs.Single(each => each.Name == "staging / deploy");
        Assert.True(job.Result == expected, $"{job.Result}: {string.Join('\n', job.Steps)}");
        return job;
    }

    private Task<string> PushAsync(string edit) => OnWorkstationAsync($"""
        {edit}
        git add -A -- ':!build.sh'
        git -c user.name=t -c user.email=t@example.org commit -qm change
        git push -q origin main
        """);

    private async Task<string> OnWorkstationAsync(string command)
    {
        var variables = _account.Administrator.Where(variable => variable.Value is not null)
            .Select(variable => KeyValuePair.Create(variable.Key, (JsonNode?)variable.Value));
        var (outcome, _, output) = await _workstation.RunAsync(command, new(variables));
        Assert.True(outcome == "success", $"{command}\n{output}");
        return output;
    }

    [GeneratedRegex(@" -f ([a-z-]+)=([^\s`]+)")]
    private static partial Regex InputPattern { get; }
}
