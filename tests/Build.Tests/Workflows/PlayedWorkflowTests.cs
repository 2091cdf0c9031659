using System.Text.Json.Nodes;

namespace Build.Tests.Workflows;

/// <summary>The workflows as GitHub plays them, by its own parser and expressions.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class PlayedWorkflowTests : IAsyncLifetime
{
    private PlayedRepository _repository = null!;

    public async ValueTask InitializeAsync() => _repository = await PlayedRepository.CreateAsync();

    public ValueTask DisposeAsync()
    {
        _repository?.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task PushToMain_WithBothEnvironments_TestsThenDeploysStagingThenProduction()
    {
        SetUp("staging", "production");

        var jobs = await _repository.PlayAsync("deploy.yml");

        Assert.All(jobs, job => job.AssertEndedWell());
        var afterTheTests = jobs.Where(job => job.IsOfAPlainPush && !job.Name.StartsWith("test / ", StringComparison.Ordinal)).ToList();
        Assert.Equal(["staging / deploy", "make-way / cancel", "production / deploy"], afterTheTests.Select(job => job.Name));
        Assert.Contains("test / containers", jobs.Select(job => job.Name).TakeWhile(name => name != "staging / deploy"));
        Assert.Equal(
            [
                "Deploy --profile staging as=arn:aws:iam::123456789012:role/staging-deploy account=123456789012 token=",
                "Deploy --profile prod as=arn:aws:iam::123456789012:role/production-deploy account=123456789012 token=",
            ], _repository.Calls.Where(line => line.StartsWith("Deploy", StringComparison.Ordinal)));
        var deployments = afterTheTests.Where(job => job.Name.EndsWith(" / deploy", StringComparison.Ordinal));
        foreach (var (job, profile) in deployments.Zip(["staging", "prod"]))
            Assert.True(
                Fits(job.Runner, profile),
                $"{profile}'s ImagePlatform is not the one of {job.Runner}: with a RUN in the Dockerfile, its image cannot be built there (deploy.yml, runner)");
    }

    [Theory]
    [InlineData("echo more >>README.md; echo more >>docs/README.md", false)]
    [InlineData("true", false)]
    [InlineData("echo more >>docs/README.md; echo notes >images/elasticsearch/README.md", true)]
    public async Task PushToMain_OfOnlyDocumentation_StartsNoJobButAManualRunDeploys(string edit, bool starts)
    {
        SetUp("staging");
        await _repository.PlayAsync("deploy.yml", without: "test");
        using var desk = await _repository.DeskAsync();
        const string commit = "git add -A -- ':!build.sh'\ngit -c user.name=t -c user.email=t@example.org commit -qm edit --allow-empty";
        await desk.RunAsync($"{edit}\n{commit}\ngit push -q", []);

        var jobs = await _repository.PlayAsync("deploy.yml", without: "test");
        _repository.EventName = "workflow_dispatch";
        await _repository.PlayAsync("deploy.yml");

        Assert.Equal(starts, jobs.Count > 0);
        Assert.Contains(_repository.Calls, call => call.StartsWith("Deploy --profile staging", StringComparison.Ordinal));
    }

    private static bool Fits(string runner, string profile) => TestInput.Read($"--profile {profile}").Items("ImagePlatform")
        .Contains(runner.EndsWith("-arm", StringComparison.Ordinal) ? "linux/arm64" : "linux/amd64");

    [Theory]
    [InlineData("Test", "")]
    [InlineData("Deploy --profile staging", "staging")]
    [InlineData("Deploy --profile prod", "staging prod")]
    public async Task PushToMain_WithAFailure_GoesNoFurther(string failing, string reached)
    {
        SetUp("staging", "production");
        _repository.Failing.Add(failing);

        var jobs = await _repository.PlayAsync("deploy.yml");

        Assert.Contains(jobs, job => job.Result == "failure");
        Assert.Equal(
            reached,
            string.Join(
                ' ',
                _repository.Calls.Where(line => line.StartsWith("Deploy", StringComparison.Ordinal)).Select(line => line.Split(' ')[2])));
    }

    [Theory]
    [InlineData("held-back", "", null, true)]
    [InlineData("failed", "", null, true)]
    [InlineData("go-on", "", null, false)]
    [InlineData("go-on", "true", "both", true)]
    [InlineData("failed", "true", null, false)]
    [InlineData("held-back", "true", "both", true)]
    [InlineData("failed", "", "staging", false)]
    public async Task Production_AfterStagingHasFailed_OnlyRenewsBehindItsGates(string ending, string byHand, string? only, bool renews)
    {
        SetUp("staging", "production");
        _repository.Set("", "PRODUCTION_BY_HAND", byHand);
        _repository.Failing.Add("Deploy --profile staging");
        if (only is not null) _repository.EventName = "workflow_dispatch";
        await File.WriteAllTextAsync(Path.Combine(_repository.Outside, $"{ending}-staging"), "");

        await _repository.PlayAsync("deploy.yml", only is null ? null : new() { ["only"] = only });

        var calls = _repository.Calls.Where(call => call.Contains("as=arn:aws:iam::123456789012:role/production-deploy"));
        Assert.Equal(renews ? ["RenewDue --profile prod"] : [], calls.Select(call => call.Split(" as=")[0]));
        Assert.Equal(renews, File.Exists(Path.Combine(_repository.Outside, "disables-people-prod")));
        Assert.Equal(renews, _repository.Calls.Any(call => call.Contains("--status waiting", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task MergeQueue_OfAPullRequest_ReportsEachRequiredCheck()
    {
        using var desk = await _repository.DeskAsync();

        // The base commit gets the double of build.sh too, or its plan would compile and run the real build.
        const string commit = "git -c user.name=t -c user.email=t@example.org commit -qam next --allow-empty";
        await desk.RunAsync($"{commit}\n{commit}\ngit push -q", []);
        _repository.EventName = "merge_group";

        var jobs = await _repository.PlayAsync("plan.yml");

        Assert.Equal(["success", "success", "skipped"], jobs.Select(job => job.Result));
    }

    /// <summary>One line, and no failure: the next environment may be set up.</summary>
    [Theory]
    [InlineData(
        "deploy.yml",
        "production",
        "staging / deploy",
        "Deployment of staging skipped::The environment 'staging' has no variable DEPLOY_ROLE_ARN")]
    [InlineData(
        "deploy.yml",
        "staging",
        "production / deploy",
        "Deployment of prod skipped::The environment 'production' has no variable DEPLOY_ROLE_ARN")]
    [InlineData(
        "nightly.yml", "staging", "nightly / smoke",
        "Smoke test of prod skipped::The environment 'nightly' has no variable NIGHTLY_ROLE_ARN")]
    [InlineData(
        "nightly.yml", "nightly", "nightly / restore",
        "Restore drill of staging skipped::The environment 'staging' has no variable DEPLOY_ROLE_ARN")]
    [InlineData(
        "refresh.yml", "nightly", "refresh / ami", "AMI of staging skipped::The environment 'staging' has no variable NIGHTLY_ROLE_ARN")]
    public async Task Environment_NotSetUpYet_IsSkippedWithOneLine(string workflow, string setUp, string job, string said)
    {
        SetUp(setUp);

        var jobs = await _repository.PlayAsync(workflow);

        Assert.All(jobs, each => each.AssertEndedWell());
        var skipped = jobs.First(each => each.Name == job);
        Assert.StartsWith(
            $"::notice title={said}",
            skipped.Steps.Single(step => step.What.EndsWith("/skip.sh", StringComparison.Ordinal)).Said,
            StringComparison.Ordinal);
        Assert.DoesNotContain(skipped.Steps, step => step.What.Contains("build.sh", StringComparison.Ordinal));
        Assert.Contains(_repository.Calls, line => line.Contains($"role/{setUp}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "success", "gh issue list")]
    [InlineData("Smoke --profile prod", "failure", "gh issue create")]
    [InlineData("RestoreDrill --profile staging", "failure", "gh issue create")]
    public async Task Nightly_OfBothClusters_KeepsTheIssue(string failing, string result, string call)
    {
        SetUp("staging", "nightly");
        _repository.Failing.Add(failing);

        var jobs = await _repository.PlayAsync("nightly.yml");

        Assert.Equal(result, jobs.Take(2).Select(job => job.Result).Min());
        Assert.Equal("success", jobs.Single(job => job.Name == "nightly / issue").Result);
        Assert.StartsWith(call, _repository.Calls.Last(line => line.StartsWith("gh", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nightly_WithDisksThatFillUp_PassesAndOpensTheirIssue()
    {
        SetUp("staging", "nightly");
        await File.WriteAllTextAsync(Path.Combine(_repository.Outside, "room"), "room<<end\nhot: 75 % used\nwarm: 9 % used\nend\n");

        var jobs = await _repository.PlayAsync("nightly.yml");

        Assert.All(jobs, job => Assert.Equal("success", job.Result));
        Assert.Matches("gh issue create.*The disks of prod.* hot: 75 % used\n    warm: 9 % used\n", string.Join('\n', _repository.Calls));
    }

    [Fact]
    public async Task Nightly_ThatRunsOutOfTime_OpensTheIssue()
    {
        _repository.TimingOut = "nightly / restore";

        await _repository.PlayAsync("nightly.yml");

        Assert.Contains(_repository.Calls, call => call.StartsWith("gh issue create", StringComparison.Ordinal)
            && call.Contains("restore drill of staging ended with: cancelled", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("push", false)]
    [InlineData("workflow_dispatch", true)]
    public async Task Production_GatedByHand_IsDeployedOnlyByAManualStart(string started, bool deploys)
    {
        SetUp("production");
        _repository.Set("", "PRODUCTION_BY_HAND", "true");
        _repository.EventName = started;

        await _repository.PlayAsync("deploy.yml");

        Assert.Equal(deploys, _repository.Calls.Any(call => call.StartsWith("Deploy --profile prod", StringComparison.Ordinal)));
    }

    /// <summary>Whoever proposes a change runs code of his own: only the repository's own people get a role for it.</summary>
    [Theory]
    [InlineData("octo/quorum", "somebody", "success")]
    [InlineData("stranger/quorum", "stranger", "skipped")]
    [InlineData("octo/quorum", "dependabot[bot]", "skipped")]
    public async Task PullRequest_OfAForkOrOfDependabot_GetsNoRole(string from, string author, string expected)
    {
        _repository.Set("plan", "AWS_REGION", "eu-central-1");
        _repository.Set("plan", "AWS_ACCOUNT_ID", "123456789012");
        _repository.Set("plan", "NIGHTLY_ROLE_ARN", "arn:aws:iam::123456789012:role/staging-nightly");
        _repository.EventName = "pull_request";
        _repository.Event = new()
        {
            ["pull_request"] = new JsonObject
            {
                ["head"] = new JsonObject { ["repo"] = new JsonObject { ["full_name"] = from } },
                ["user"] = new JsonObject { ["login"] = author },
            }
        };

        var jobs = await _repository.PlayAsync("plan.yml");

        Assert.Equal(expected, jobs.Single(job => job.Name == "plan / staging").Result);
        Assert.Equal(
            expected == "success" ? 1 : 0,
            _repository.Calls.Count(call => call.Contains("role/staging-nightly", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("", "", 1)]
    [InlineData("https://feed.example", "", 2)]
    [InlineData("https://feed.example", "Test", 0)]
    [InlineData("https://feed.example", "TestScheduled --test-part 2/10", 0)]
    [InlineData("https://feed.example", "TestContainers --trials scheduled --test-part 3/29 --trials-complete true", 0)]
    public async Task Tag_Pushed_IsPublishedAfterTheTestsAndToAFeedIfOneIsNamed(string feed, string failing, int places)
    {
        using var desk = await _repository.DeskAsync();
        await desk.RunAsync(
            @"printf '## 1.10.0\nNew.\n## 1.9.0\n## 1.2.0\n' >CHANGELOG.md"
            + "\ngit -c user.name=t -c user.email=t@example.org commit -qm notes CHANGELOG.md\ngit push -q", []);
        _repository.Ref = "refs/tags/v1.10.0";
        _repository.Set("", "PACKAGE_FEED", feed);
        _repository.Secrets["PACKAGE_FEED_KEY"] = "k";
        _repository.Failing.Add(failing);

        var jobs = await _repository.PlayAsync("release.yml");

        var failed = jobs.SelectMany(job => job.Steps).Where(step => step.Outcome == "failure");
        Assert.All(failed, step => Assert.StartsWith($"exec ./build.sh {failing.Split(' ')[0]}", step.What));
        const string package = "artifacts/packages/Quorum.Build.1.10.0.nupkg";
        string[] published =
        [
            $"gh release create v1.10.0 --verify-tag --title Quorum 1.10.0 --notes New. {package}",
            $"dotnet nuget push {package} --source {feed} --skip-duplicate key=k",
        ];
        Assert.Equal(published.Take(places), _repository.Calls.Where(call => call.Contains(package, StringComparison.Ordinal)));
        Assert.Equal(places > 0, _repository.Calls.Contains("gh release download v1.9.0 --pattern *.nupkg --dir artifacts/last"));
    }

    private void SetUp(params string[] environments)
    {
        foreach (var environment in environments)
        {
            var role = environment == "nightly" ? "nightly" : "deploy";
            _repository.Set(environment, "AWS_REGION", "eu-central-1");
            _repository.Set(environment, "AWS_ACCOUNT_ID", "123456789012");
            _repository.Set(environment, $"{role.ToUpperInvariant()}_ROLE_ARN", $"arn:aws:iam::123456789012:role/{environment}-{role}");
        }
    }
}
