using System.Text.Json.Nodes;
using Build.Tests.Workflows;

namespace Build.Tests.Aws;

/// <summary>
/// The whole way: a person deploys into an empty account, pushes, and GitHub deploys, looks at it in the night, and plans for a pull
/// request. The workflows are the real ones, each run is of the real build, and each call has the rights that its caller really has.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
[Trait("Weight", "100")]
public sealed class AwsProfileTests
{
    private const string Profile = ".nuke/parameters.staging.json", Role = $"quorum-staging-{AwsAccount.Region}";
    private const string Second = ".nuke/parameters.prod.json";

    [Fact]
    public async Task Staging_FromAnEmptyAccount_IsDeployedByAPersonThenByAPushAndLookedAtByTheOtherWorkflows()
    {
        await using var account = await AwsAccount.StartAsync();
        using var repository = await PlayedRepository.CreateAsync(account);
        using var desk = await repository.DeskAsync();
        var person = new JsonObject(account.Administrator.Where(variable => variable.Value is not null)
            .Select(variable => KeyValuePair.Create(variable.Key, (JsonNode?)variable.Value)))
        {
            ["GIT_AUTHOR_NAME"] = "o",
            ["GIT_COMMITTER_NAME"] = "o",
            ["EMAIL"] = "o@example.org",
        };
        desk.Configure(Profile, $"\"DeployAccount\": \"{AwsAccount.Id}\", \"DeployRegion\": \"{AwsAccount.Region}\"");
        desk.Configure(Profile, $"\"InfraOptions\": \"{AwsAccount.InfraOptions}{AwsAccount.Quick};gitHubEnvironment=staging;gitHubPlans=true\"");
        await RunAsync(
            "sed -i 's/\"digest\": null/\"digest\": \"sha256:" + new string('a', 64) + "\"/' images/elasticsearch/base.lock.json");
        await RunAsync("git commit -qm staging .nuke images");
        desk.Configure(Profile, """ "NodeGroups": { "data": { "PerZone": 1 }, "extra": { "Roles": "data", "Count": 1 } }""");
        await RunAsync("git commit -qm extra .nuke\n./build.sh Deploy --profile staging");

        // A second cluster with a NAT gateway in each zone does not fit the account.
        desk.Configure(Second, $"\"DeployAccount\": \"{AwsAccount.Id}\", \"DeployRegion\": \"{AwsAccount.Region}\"");
        desk.Configure(Second, $"\"InfraOptions\": \"{AwsAccount.InfraOptions};createGitHubProvider=false\"");
        desk.Configure(Second, "\"RepositoryName\": \"quorum-prod/elasticsearch\"");
        await RunAsync($"./build.sh ProvisionInfra --profile prod >said 2>&1 || true\ncat said\ngit checkout -q {Second}\n"
            + "grep -q 'need 3 Elastic IPs, but the account already uses 3 of its quota of 5' said");

        // A change of the image and one of the infrastructure. The profile loses the extra slot.
        await RunAsync($"git checkout -q HEAD~1 {Profile}");
        desk.Configure(Profile, "\"VolumeSize\": \"120\"");
        await RunAsync("echo 'logger.a.changed.line: info' >>images/elasticsearch/config/elasticsearch.yml");
        await RunAsync("git commit -qm change .nuke images\ngit push -q origin main");
        foreach (var (environment, role) in new[] { ("staging", "deploy"), ("staging", "nightly"), ("plan", "nightly") })
        {
            repository.Set(environment, "AWS_REGION", AwsAccount.Region);
            repository.Set(environment, "AWS_ACCOUNT_ID", AwsAccount.Id);
            repository.Set(environment, $"{role.ToUpperInvariant()}_ROLE_ARN", $"arn:aws:iam::{AwsAccount.Id}:role/{Role}-{role}");
        }

        Assert.Matches(
            "3 slots rolled in 3 sets, 1 slot drained", await PlayAsync("deploy.yml", "staging / deploy", "bash build.sh Deploy"));
        var called = await account.ActionsAsync($"{Role}-deploy");
        foreach (var action in (string[])["ecs:UpdateService", "ecr:DescribeImages", "ssm:SendCommand", "s3:PutObject", "kms:Decrypt"])
            Assert.Contains(action, called);

        Assert.Contains(
            "nothing to restore",
            await PlayAsync("nightly.yml", "nightly / restore", "bash build.sh RestoreDrill"),
            StringComparison.Ordinal);

        var week = await repository.PlayAsync("refresh.yml", without: "refresh");
        var saidInTheWeek = string.Join('\n', week.SelectMany(job => job.Steps).Select(step => step.Said));
        Assert.True(week.All(job => job.Result != "failure"), saidInTheWeek);
        Assert.Contains("No deployment is due in staging.", saidInTheWeek, StringComparison.Ordinal);
        Assert.DoesNotContain("could not be checked", saidInTheWeek, StringComparison.Ordinal);

        repository.EventName = "pull_request";
        repository.Event["pull_request"] = JsonNode.Parse(
            """{ "head": { "repo": { "full_name": "octo/quorum" } }, "user": { "login": "octo" } }""");
        var plan = await PlayAsync("plan.yml", "plan / staging", "bash build.sh Plan");
        foreach (var said in (string[])["nothing to build or push", "Deploy would change nothing", "GetProducts) is not modelled"])
            Assert.Contains(said, plan, StringComparison.Ordinal);
        Assert.DoesNotMatch("not known yet|cannot be predicted", plan);
        Assert.DoesNotContain("s3:PutObject", await account.ActionsAsync($"{Role}-nightly"));

        // A CLI that cannot keep the volumes is refused while the cluster still runs.
        await RunAsync("PULUMI_DOUBLE_VERSION=3.157.0 ./build.sh Destroy --profile staging --confirm quorum-staging >said 2>&1 || true\n"
            + "cat said\ngrep -q 'Destroy needs 3.158' said");
        await RunAsync("./build.sh Smoke --profile staging");

        async Task RunAsync(string command)
        {
            var (outcome, _, said) = await desk.RunAsync(command, person.DeepClone().AsObject());
            Assert.True(outcome == "success", $"{command}\n{said}");
        }

        async Task<string> PlayAsync(string workflow, string name, string command)
        {
            var job = (await repository.PlayAsync(workflow, without: "change")).Single(job => job.Name == name);
            Assert.True(job.Result == "success", $"{name}: {string.Join('\n', job.Steps)}");
            return job.Steps.Single(step => step.What.Contains(command, StringComparison.Ordinal)).Said;
        }
    }
}
