using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Build.Tests.Aws;
using Build.Tests.Workflows;

namespace Build.Tests.Documents;

/// <summary>
/// Follows docs/getting-started/getting-to-aws.md word for word, with the real build and the real workflows. The account is an embedded
/// AWS. Pulumi, gh, GitHub and the browser's part of <c>aws login</c> are doubles.
/// </summary>
public sealed partial class GuideTests
{
    private const string Guide = "docs/getting-started/getting-to-aws.md", PushToMain = "git push origin main";

    [Theory]
    [InlineData("Staging", 12)]
    [InlineData("Production", 6)]
    public void Section_HasFewStepsOfOneBlockEach(string section, int limit)
    {
        var steps = StepsOf(section);

        Assert.InRange(steps.Count, 1, limit);
        Assert.All(steps, step => Assert.InRange(Block().Count(step), 0, 1));
        Assert.Equal(Block().Count(new Page($"{Guide}#{section}").Text), steps.Sum(step => Block().Count(step)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "40")]
    public async Task Guide_FollowedToTheEnd_DeploysStagingThenProductionByPushes()
    {
        Assert.SkipWhen(ProcessRun.OnPath("aws") is null, "The AWS CLI is not on PATH.");
        await using var account = await AwsAccount.StartAsync();
        await using var registry = new BaseRegistry();
        using var repository = await PlayedRepository.CreateAsync(account);
        using var desk = await repository.DeskAsync();
        var person = await PrepareAsync(desk, account, registry);
        var (printed, isProtected, pushes) = ("", false, new List<string>());
        var environments = repository.Environments;

        foreach (var (section, cluster) in new[] { ("Staging", "quorum-staging"), ("Production", "quorum-prod") })
        {
            // The variable stands for the reply to Bootstrap's question.
            person["CONFIRM"] = cluster;
            foreach (var step in StepsOf(section)) await FollowAsync(step);
        }

        Assert.Equal(["", "staging", "staging production"], pushes);
        Assert.True(isProtected);

        async Task FollowAsync(string step)
        {
            var block = step.Contains("Paste the block") ? string.Join('\n', Variables().Matches(printed)) : Block().Match(step).Value;
            isProtected |= step.Contains("→ Rulesets");
            if (step.Contains("Put your repository on GitHub")) pushes.Add(await DeployedByAsync(repository));
            foreach (Match created in NewEnvironment().Matches(step))
                Assert.True(environments.Add(created.Groups[1].Value), $"GitHub already has this environment: {step}");

            if (block == "") return;

            Assert.False(isProtected && block.Contains(PushToMain), "the ruleset demands a pull request");
            Assert.Empty(Regex.Matches(block, @"--env (\S+)").Select(match => match.Groups[1].Value).Except(environments));
            printed = await RunAsync(desk, $". ~/shell\n{block}\nexport -p | grep AWS_PROFILE >~/shell", person);

            // GitHub merges what was pushed to the branch, and not what the desk has.
            var merges = block.Contains("gh pr merge");
            if (merges) await RunAsync(desk, "git push origin '@{upstream}:refs/heads/main'", person);
            if (merges || block.Contains(PushToMain)) pushes.Add(await DeployedByAsync(repository));
        }
    }

    private static List<string> StepsOf(string section) =>
        [.. Step().Matches(new Page($"{Guide}#{section}").Text).Select(step => step.Value)];

    /// <summary>Gives the desk what the guide's reader has, and returns that person's variables. They hold no credentials.</summary>
    /// <remarks>The reader's AWS profile <c>default</c> has the keys of another account.</remarks>
    private static async Task<JsonObject> PrepareAsync(PlayedRunner desk, AwsAccount account, BaseRegistry registry)
    {
        var administrator = account.Administrator;
        var session = new JsonObject
        {
            ["Version"] = 1,
            ["AccessKeyId"] = administrator["AWS_ACCESS_KEY_ID"],
            ["SecretAccessKey"] = administrator["AWS_SECRET_ACCESS_KEY"],
        };
        var person = new JsonObject
        {
            ["AWS_ENDPOINT_URL"] = account.Endpoint,
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["LOCAL_RUNTIME"] = "simulated",
            ["NO_PROXY"] = "127.0.0.1",
            ["PATH"] = $"{desk.Programs}{Path.PathSeparator}{administrator["PATH"]}",
            ["PLAYED_SESSION"] = session.ToJsonString(),
            ["GITHUB_ACTIONS"] = "",
            ["GIT_AUTHOR_NAME"] = "o",
            ["GIT_COMMITTER_NAME"] = "o",
            ["EMAIL"] = "o@example.org",
        };

        // A new repository has one NAT gateway in staging. The base image is on loopback, and a load balancer would only add waits.
        const string common = ".nuke/parameters.json";
        desk.Configure(".nuke/parameters.staging.json", """ "InfraOptions": { "natGateways": "one" }""");
        desk.Configure(common, """ "InfraOptions": { "loadBalancer": false }""");
        desk.Configure(common, $"\"ElasticsearchVersion\": \"{registry.Arguments[1]}\", \"BaseImage\": \"{registry.Arguments[3]}\"");
        await RunAsync(desk, """
            git commit -qm 'Start the cluster' .nuke
            git config "url.$(git config remote.origin.url).insteadOf" https://github.com/octo-org/octo-repo
            git remote set-url origin https://github.com/octo-org/octo-repo
            touch ~/shell
            mkdir -p ~/.aws
            printf '[default]\naws_access_key_id = AKIAOFANOLDACCOUNT\naws_secret_access_key = old\n' >~/.aws/credentials
            """, person);
        return person;
    }

    /// <summary>Plays the workflow of a push, and returns the environments that it has deployed.</summary>
    private static async Task<string> DeployedByAsync(PlayedRepository repository)
    {
        var jobs = await repository.PlayAsync("deploy.yml");
        Assert.All(jobs, job => Assert.True(job.Result != "failure", $"{job.Name}: {string.Join('\n', job.Steps)}"));
        var deployments = jobs.Where(job => job.Steps.Any(step => step.What.Contains("build.sh Deploy") && step.Outcome == "success"));
        return string.Join(' ', deployments.Select(job => job.Name.Split(' ')[0]));
    }

    private static async Task<string> RunAsync(PlayedRunner desk, string commands, JsonObject variables)
    {
        var (outcome, _, said) = await desk.RunAsync(commands, variables.DeepClone().AsObject());
        TestContext.Current.TestOutputHelper!.WriteLine($"$ {commands}\n{said}");
        Assert.True(outcome == "success", $"{commands}\n{said}");
        return said;
    }

    [GeneratedRegex(@"(?m)^\d+\. .*\n(( .*)?\n)*")]
    private static partial Regex Step();

    [GeneratedRegex(@"(?<=\n\n)( {4,}\S.*\n)+")]
    private static partial Regex Block();

    [GeneratedRegex("(?m)^gh variable set .*$")]
    private static partial Regex Variables();

    [GeneratedRegex(@"[Cc]reate the environment `(\w+)`")]
    private static partial Regex NewEnvironment();
}
