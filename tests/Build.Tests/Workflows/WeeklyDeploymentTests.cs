namespace Build.Tests.Workflows;

/// <summary>Tests that the weekly workflow starts the deployments that are due in a repository that nobody pushes to.</summary>
public sealed class WeeklyDeploymentTests
{
    private const string StartCommand = "gh workflow run deploy.yml --ref main";

    [Theory]
    [InlineData("false", "false", "", 0, "", "No deployment is due in staging and prod.")]
    [InlineData("", "", "", 0, "", "")]
    [InlineData("true", "false", "", 0, "[ops-deploy.yml] [--ref] [main]", "A deployment is due in staging::")]
    [InlineData("", "true", "DEPLOY_WORKFLOW=ship.yml", 0, "[ship.yml] [--ref] [main]", "ship.yml was started")]
    [InlineData("true", "true", "PRODUCTION_BY_HAND=True", 1, "", "a person must start the deployment: `gh workflow run ops-deploy.yml")]
    [InlineData("false", "false", "PRODUCTION_BY_HAND=true", 0, "", "No deployment is due")]
    [InlineData("", "", """DUE={"prod":"true","prod-branch":"live"}""", 0, "[ops-deploy.yml] [--ref] [live]", "is due in prod::")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Script_AfterTheChecks_StartsOnlyWhatIsDueAndNeverBypassesAGate(
        string staging, string prod, string variable, int exitCode, string expectedCalls, string expectedText)
    {
        Assert.SkipWhen(ProcessRun.OnPath("jq") is null, "jq is not on PATH.");
        using var folder = ScriptTests.Folder();
        var calls = folder.Write("bin/calls", "");
        var variables = new Dictionary<string, string?>
        {
            ["DUE"] = $$"""{ "staging": "{{staging}}", "prod": "{{prod}}" }""",
            ["CALLER"] = "octo/search/.github/workflows/ops-refresh.yml@refs/heads/main",
            ["BRANCH"] = "main",
            ["PRODUCTION_BY_HAND"] = "",
        };
        if (variable.Split('=') is [var name, var value]) variables[name] = value;

        var run = await ScriptTests.RunAsync(folder, "deploy-if-due.sh", folder.Path, variables);

        Assert.Equal((exitCode, expectedCalls), (run.ExitCode, (await File.ReadAllTextAsync(calls)).Replace("workflow run", "").Trim()));
        Assert.Contains(expectedText, run.Output);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("staging", false)]
    [InlineData("prod", true)]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Week_WithARenewalDue_DeploysStagingThenProduction(string dueProfile, bool smokeFails)
    {
        using var repository = await RepositoryAsync(dueProfile);
        if (smokeFails) repository.Failing.Add($"Smoke --profile {dueProfile} --write-probe false");

        var jobs = await repository.PlayAsync("refresh.yml", without: "refresh");

        Assert.Equal("success", jobs.Single(job => job.Name == "renew / start").Result);
        Assert.Equal(2, repository.Calls.Count(call => call.Contains("role/NIGHTLY", StringComparison.Ordinal)));
        Assert.Equal(dueProfile != "", repository.Calls.Contains(StartCommand));
        if (dueProfile == "") return;

        repository.EventName = "workflow_dispatch";
        await repository.PlayAsync("deploy.yml");
        var deployments = repository.Calls.Where(call => call.StartsWith("Deploy", StringComparison.Ordinal));
        Assert.Equal(["staging", "prod"], deployments.Select(call => call.Split(' ')[2]));
    }

    [Theory]
    [InlineData("release/1", "release/1", "staging prod", "release/1")]
    [InlineData("develop", "true", "prod", "true")]
    [InlineData("develop", "release", "staging prod", "develop release")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Week_WithATrustedBranchThatIsNotTheDefault_StartsTheDeploymentThere(
        string stagingBranch, string prodBranch, string dueProfiles, string expectedBranches)
    {
        using var repository = await RepositoryAsync(dueProfile: "");
        foreach (var profile in dueProfiles.Split(' ')) repository.MakeDeployDue(profile);
        repository.TrustBranch("staging", stagingBranch);
        repository.TrustBranch("prod", prodBranch);

        await repository.PlayAsync("refresh.yml", without: "refresh");

        var starts = repository.Calls.Where(call => call.StartsWith("gh workflow run", StringComparison.Ordinal));
        Assert.Equal(expectedBranches.Split(' ').Select(branch => $"gh workflow run deploy.yml --ref {branch}"), starts);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Week_WithProductionGatedByHand_FailsAndStartsNothing()
    {
        using var repository = await RepositoryAsync(dueProfile: "prod");
        repository.Set("", "PRODUCTION_BY_HAND", "true");
        repository.TrustBranch("prod", "live");

        var jobs = await repository.PlayAsync("refresh.yml", without: "refresh");

        var refusal = jobs[^1].Steps.Single(step => step.Outcome == "failure").Said;
        Assert.Contains("a person must start the deployment: `gh workflow run deploy.yml --ref live`", refusal);
        Assert.DoesNotContain(repository.Calls, call => call.StartsWith("gh workflow run", StringComparison.Ordinal));
    }

    private static async Task<PlayedRepository> RepositoryAsync(string dueProfile)
    {
        var repository = await PlayedRepository.CreateAsync();
        repository.EventName = "schedule";
        repository.Set("", "AWS_REGION", "eu-central-1");
        repository.Set("", "AWS_ACCOUNT_ID", "123456789012");
        foreach (var role in (string[])["DEPLOY", "NIGHTLY"])
            repository.Set("", $"{role}_ROLE_ARN", $"arn:aws:iam::123456789012:role/{role}");

        repository.MakeDeployDue(dueProfile);
        return repository;
    }
}
