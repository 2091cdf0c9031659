using System.Text.Json.Nodes;
using Build.Tests.Workflows;
using Quorum.Base.Stack.Pinning;

namespace Build.Tests.Aws;

/// <summary>Runs the weekly AMI refresh jobs with the real build, using the read-only roles of two stacks in one account.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class RefreshAmiTests
{
    private const string AmiLockFile = "infra/ami.lock.json", OldAmi = "ami-01234567";

    private static readonly (string Profile, string Environment, string Architecture, string Options)[] Clusters =
    [
        ("staging", "staging", "x86_64", "natGateways=one;gitHubEnvironment=staging"),
        ("prod", "nightly", "arm64", "createGitHubProvider=false"),
    ];

    [Fact]
    public async Task Refresh_WithOldPins_OpensAPullRequestForEachClusterAndBothMerge()
    {
        await using var account = await AwsAccount.StartAsync();
        using var repository = await PlayedRepository.CreateAsync(account);
        using var workstation = await repository.DeskAsync();
        var adminVariables = new JsonObject { ["GIT_AUTHOR_NAME"] = "o", ["GIT_COMMITTER_NAME"] = "o", ["EMAIL"] = "o@example.org" };
        foreach (var (name, value) in account.Administrator.Where(variable => variable.Value is not null)) adminVariables[name] = value;

        foreach (var (profile, environment, architecture, options) in Clusters)
        {
            workstation.Configure($".nuke/parameters.{profile}.json", $"""
                "DeployAccount": "{AwsAccount.Id}", "DeployRegion": "{AwsAccount.Region}",
                "InfraOptions": "{AwsAccount.InfraOptions}{AwsAccount.Quick};{options}"
                """);
            await RunAsync($"./build.sh ProvisionInfra --profile {profile}");
            AmiLock.Write(workstation.Workspace, profile, new(AwsAccount.Region, architecture, OldAmi, "2026-01-01"));

            var role = $"arn:aws:iam::{AwsAccount.Id}:role/quorum-{profile}-{AwsAccount.Region}-nightly";
            repository.Set(environment, "AWS_REGION", AwsAccount.Region);
            repository.Set(environment, "AWS_ACCOUNT_ID", AwsAccount.Id);
            repository.Set(environment, "NIGHTLY_ROLE_ARN", role);
        }

        // Disable the other jobs, because they query public registries. Commit the simulated runner's own build.sh, because it would
        // otherwise count as a change.
        await RunAsync("""
            sed -i -E 's/^  (base-image|patch|packages):$/&\n    if: ${{ false }}/' .github/workflows/refresh-pins.yml
            [ "$(grep -c ' false }' .github/workflows/refresh-pins.yml)" = 3 ]
            git add build.sh .github .nuke/parameters.*.json infra/ami.lock.json
            git commit -qm "Two clusters"
            git push -q origin main
            """);

        // Skip the "renew" job, because it needs running nodes and these stacks have none.
        var jobs = await repository.PlayAsync("refresh.yml", without: "renew");

        Assert.All(jobs, job => Assert.True(job.Result != "failure", $"{job.Name}: {string.Join('\n', job.Steps)}"));
        Assert.Equal(
            ["refresh/ami-staging", "refresh/ami-prod"],
            repository.Calls.Where(call => call.StartsWith("gh pr create", StringComparison.Ordinal)).Select(call => call.Split(' ')[6]));

        await RunAsync("git fetch -q origin 'refs/heads/refresh/*:refs/heads/*'");
        await RunAsync("git merge -q ami-staging\ngit merge -q --no-edit ami-prod");
        var pins = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(workstation.Workspace, AmiLockFile)))!;
        Assert.Equal(["ami-0a000000000000086", "ami-0a000000000000064"], Clusters.Select(cluster => $"{pins[cluster.Profile]!["ami"]}"));

        async Task RunAsync(string command)
        {
            var (outcome, _, output) = await workstation.RunAsync(command, adminVariables.DeepClone().AsObject());
            Assert.True(outcome == "success", $"{command}\n{output}");
        }
    }
}
