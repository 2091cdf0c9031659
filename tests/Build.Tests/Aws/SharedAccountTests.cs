
namespace Build.Tests.Aws;

/// <summary>
/// Deploys staging and prod into one account, with profiles that Bootstrap fills in. Each run has only its caller's permissions.
/// </summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class SharedAccountTests
{
    private static readonly (string Profile, string Environment, int Slots)[] Clusters =
        [("staging", "staging", 3), ("prod", "production", 6)];

    [Fact]
    public async Task StagingAndProd_InOneAccount_AreDeployedByTheirOwnRolesAndOneOutlivesTheOther()
    {
        await using var account = await AwsAccount.StartAsync();
        await using var copy = new RepositoryCopy();
        AwsAccount.PinBaseImage(copy);
        copy.Configure(("InfraOptions", $"gitHubRepository={AwsAccount.Repository};natGateways=one{AwsAccount.Quick}"));
        foreach (var (profile, _, _) in Clusters)
        {
            await RunSuccessfullyAsync(
                account.Administrator, "Bootstrap", profile, "--deploy-region", AwsAccount.Region, "--confirm", $"quorum-{profile}");
            await RunSuccessfullyAsync(account.Administrator, "Deploy", profile);
        }

        File.AppendAllText(copy.At("images/elasticsearch/config/elasticsearch.yml"), "logger.a.changed.line: info\n");
        foreach (var (profile, environment, slots) in Clusters)
        {
            var deployed = await RunSuccessfullyAsync(await account.JobAsync(environment, RoleOf(profile, "deploy")), "Deploy", profile);
            Assert.Contains($"{slots} slots rolled", deployed, StringComparison.Ordinal);
        }

        var stagingCredentials = await account.JobAsync("staging", RoleOf("staging", "deploy"));
        await RunSuccessfullyAsync(stagingCredentials, "Smoke", "staging");
        var crossClusterRun = await copy.RunWithAsync(stagingCredentials, ["Smoke", "--profile", "prod"]);
        Assert.True(
            crossClusterRun.ExitCode != 0 && crossClusterRun.All.Contains("not authorized", StringComparison.Ordinal), crossClusterRun.All);

        await RunSuccessfullyAsync(account.Administrator, "Destroy", "staging", "--confirm", "quorum-staging");

        await RunSuccessfullyAsync(await account.JobAsync("nightly", RoleOf("prod", "nightly")), "Smoke", "prod");
        var redeployOutput = await RunSuccessfullyAsync(await account.JobAsync("production", RoleOf("prod", "deploy")), "Deploy", "prod");
        Assert.DoesNotContain("slots rolled", redeployOutput, StringComparison.Ordinal);

        async Task<string> RunSuccessfullyAsync(Dictionary<string, string?> caller, string target, string profile, params string[] options)
        {
            var run = await copy.RunWithAsync(caller, [target, "--profile", profile, .. options]);
            Assert.True(run.ExitCode == 0, $"{target} --profile {profile}\n{run.All}");
            return run.All;
        }
    }

    private static string RoleOf(string profile, string job) => $"quorum-{profile}-{AwsAccount.Region}-{job}";
}
