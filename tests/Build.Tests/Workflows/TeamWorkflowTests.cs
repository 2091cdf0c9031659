using System.Text.Json.Nodes;
using Quorum.Features.Updates;
using Quorum.Workshop.Packing;

namespace Build.Tests.Workflows;

/// <summary>Runs the workflows that <c>dotnet new quorum</c> generates, in a repository that has none of Quorum's code.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class TeamWorkflowTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    /// <summary>In both cases, build.sh has no execute bit, as if it had been committed on Windows.</summary>
    [Theory]
    [InlineData("", "")]
    [InlineData("ops/search/", "ops-search-")]
    public async Task Workflows_OfTheTemplate_RunTheTeamsBuildWithQuorumsScripts(string folder, string prefix)
    {
        await DotnetNewAsync(new(PlayedRepository.Makers, await QuorumCommitAsync()), "--output", $"search/{folder}");
        File.Delete(_folder.At($"search/{folder}build.sh"));
        _folder.Write($"search/{folder}build.sh", PlayedRunner.BuildScript);
        await SharedCheckout.GitAsync(_folder.At("search"), "init", "-q");
        foreach (var edit in new CallerWorkflows(_folder.At($"search/{folder}")).Edits(newTemplate: null)) edit.Apply();
        using var team = await PushAsync();
        team.Secrets["PULUMI_ACCESS_TOKEN"] = "secret";

        Assert.Equal(["Deploy --profile staging", "Deploy --profile prod"], await RunAsync(team, $"{prefix}deploy.yml", "search"));
        Assert.Equal(2, team.Calls.Count(call => call.EndsWith("token=secret", StringComparison.Ordinal)));
        Assert.Contains(team.Calls, call => call.StartsWith($"gh run list --workflow {prefix}deploy.yml ", StringComparison.Ordinal));

        Assert.Equal(["Smoke --profile prod", "RestoreDrill --profile staging"], await RunAsync(team, $"{prefix}nightly.yml", "search"));
        Assert.All(team.Calls[..2], call => Assert.EndsWith("token=secret", call, StringComparison.Ordinal));

        team.MakeDeployDue("prod");
        Assert.Equal(
            [
                "PinBaseImage", "NextPatch", "PinAmi --profile staging", "PinAmi --profile prod",
                "Smoke --profile staging --write-probe false", "Smoke --profile prod --write-probe false",
            ],
            await RunAsync(team, $"{prefix}refresh.yml", "search"));
        Assert.Equal($"gh workflow run {prefix}deploy.yml --ref main", team.Calls[^1]);
        var branches = await team.BranchesAsync();
        Assert.Contains($"refresh/packages\n\n{folder}build/packages.lock.json\n{folder}infra/packages.lock.json\n", branches);
        Assert.Contains($"refresh/base-image\n\n{folder}images/elasticsearch/base.lock.json\n", branches);
        Assert.DoesNotContain("refresh/elasticsearch", branches, StringComparison.Ordinal);

        team.EventName = "pull_request";
        team.Event["pull_request"] = JsonNode.Parse($$"""{ "head": { "repo": { "full_name": "{{SimulatedCheckout.OwnRepository}}" } } }""");
        Assert.Contains(
            $"Plan --profile prod --since base/{folder}artifacts/plan.json", await RunAsync(team, $"{prefix}plan.yml", "search"));
        Assert.EndsWith("role/plan account=123456789012 token=secret", team.Calls[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("staging", "one")]
    [InlineData("prod", null)]
    public void Template_EachCluster_HasItsOwnRepositoryAndBothFitTheQuotaOfElasticIps(string profile, string? natGateways)
    {
        var files = Template.Files(ProcessRun.Repository, new("packed/from", "abc"));
        var parameters = JsonNode.Parse(files[$".nuke/parameters.{profile}.json"])!;
        Assert.Equal("{{name}}/" + profile, (string?)parameters["RepositoryName"]);
        Assert.Equal(natGateways, (string?)parameters["InfraOptions"]!["natGateways"]);
    }

    [Fact]
    public async Task New_WithAnotherSource_CallsThatOne()
    {
        await DotnetNewAsync(new("packed/from", "abc"), "--workflows-repository", "our/fork", "--workflows-commit", "def");

        var files = Directory.GetFiles(_folder.At("search/.github"), "*", SearchOption.AllDirectories);
        Assert.Equal(["deploy.yml", "nightly.yml", "plan.yml", "refresh.yml"], files.Select(Path.GetFileName).Order());
        Assert.All(
            files.SelectMany(file => new WorkflowFile(file, File.ReadAllText(file)).Jobs),
            job => Assert.Matches(@"^our/fork/\.github/workflows/[a-z-]+\.yml@def$", job.Body["uses"].Text));
    }

    /// <summary>A calling repository does not count as having a cluster just because it has an unrelated Nuke build or image.</summary>
    [Theory]
    [InlineData(".nuke/parameters.prod.json")]
    [InlineData("images/elasticsearch/Dockerfile")]
    public async Task DeployEnvironment_CallerWithoutACluster_DeploysTheCommitThatWasNamed(string file)
    {
        _folder.Write($"search/{file}", "");
        using var caller = await PushCallerAsync("");

        Assert.Equal(["Deploy --profile prod"], await RunAsync(caller, "ship.yml", "quorum"));
    }

    [Theory]
    [InlineData("ops/search", "", "This repository has: 'folder: ops/search'")]
    [InlineData(".", ", folder: ops", "This repository has: 'folder: .'")]
    [InlineData(null, ", folder: ops", "correct 'folder:'")]
    public async Task DeployEnvironment_ClusterNotInTheFolder_NeverDeploysTheSample(string? cluster, string input, string expectedText)
    {
        string[] files = cluster is null ? [] : [".nuke/parameters.json", "images/elasticsearch/Dockerfile"];
        foreach (var file in files) _folder.Write($"search/{cluster}/{file}", "");
        using var caller = await PushCallerAsync(input);

        var job = Assert.Single(await caller.PlayAsync("ship.yml"), each => each.Result != "skipped");

        Assert.Empty(caller.Calls);
        Assert.Contains(expectedText, Assert.Single(job.Steps, step => step.Outcome == "failure").Said);
        Assert.DoesNotContain(job.Steps, step => step.What.StartsWith("aws-actions/", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("repository", "nobody/quorum")]
    [InlineData("ref", "0123456789012345678901234567890123456789")]
    [InlineData("path", "../beside")]
    public async Task Checkout_OfWhatGitHubRefuses_Fails(string input, string value)
    {
        using var repository = await PlayedRepository.CreateAsync();
        using var runner = await repository.DeskAsync();

        Assert.Equal("failure", (await runner.UseAsync("actions/checkout", new() { [input] = value })).Outcome);
    }

    public void Dispose() => _folder.Dispose();

    private static async Task<string> QuorumCommitAsync()
    {
        var shared = (await TestContext.Current.GetFixture<SharedCheckout>())!;
        return (await SharedCheckout.GitAsync(await shared.Origin, "rev-parse", "main")).Trim();
    }

    /// <returns>The build commands that the workflow ran.</returns>
    private static async Task<IEnumerable<string>> RunAsync(PlayedRepository repository, string workflow, string cluster)
    {
        var jobs = await repository.PlayAsync(workflow);
        Assert.All(jobs, job => job.AssertEndedWell());
        Assert.All(
            jobs.SelectMany(job => job.Steps).Where(step => step.What.Contains("build.sh", StringComparison.Ordinal)),
            step => Assert.Contains($"\"{cluster}-local\"", step.Said, StringComparison.Ordinal));
        return repository.Calls.Select(call => call.Split(" as=")).Where(parts => parts.Length > 1).Select(parts => parts[0]);
    }

    private async Task DotnetNewAsync(WorkflowSource source, params string[] options)
    {
        foreach (var (path, text) in Template.Files(ProcessRun.Repository, source)) _folder.Write($"template/{path}", text);

        // The update check rewrites the list of installed templates while the same process reads it.
        string[] create = ["quorum", "-n", "search", "--no-update-check", .. options];
        foreach (var command in (string[][])[["install", _folder.At("template")], create])
        {
            string[] arguments = ["new", .. command, "--debug:custom-hive", _folder.At("hive")];
            var start = ProcessRun.Start(ProcessRun.OnPath("dotnet")!, _folder.Path, arguments, null);
            // On a busy machine, dotnet new can fail because its own packages.json is locked. Disabling file locking is safe, because only
            // this test uses this template folder.
            start.Environment["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1";
            var run = await ProcessRun.RunAsync(start);
            Assert.True(run.ExitCode == 0, run.All);
        }
    }

    private async Task<PlayedRepository> PushCallerAsync(string moreInputs)
    {
        _folder.Write("search/.github/workflows/ship.yml", $$"""
            on: push
            jobs:
              deploy:
                uses: {{PlayedRepository.Makers}}/.github/workflows/deploy-environment.yml@{{await QuorumCommitAsync()}}
                permissions: { contents: read, id-token: write }
                with: { environment: production, profile: prod{{moreInputs}} }
            """);
        return await PushAsync();
    }

    private async Task<PlayedRepository> PushAsync()
    {
        var team = await PlayedRepository.OfATeamAsync(_folder.At("search"));
        team.Set("", "AWS_REGION", "eu-central-1");
        team.Set("", "AWS_ACCOUNT_ID", "123456789012");
        foreach (var environment in (string[])["staging", "production", "nightly", "plan"])
            foreach (var variable in (string[])["DEPLOY_ROLE_ARN", "NIGHTLY_ROLE_ARN"])
                team.Set(environment, variable, $"arn:aws:iam::123456789012:role/{environment}");
        return team;
    }
}
