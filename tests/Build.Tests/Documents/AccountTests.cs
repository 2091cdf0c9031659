using System.Text.Json;

namespace Build.Tests.Documents;

/// <summary>
/// A profile for an AWS account, as far as a machine without one can tell: the embedded AWS answers in the account's place
/// (AWS_ENDPOINT_URL), the profile is no local one, and a <c>pulumi</c> that has no stack yet writes down what it is asked.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class AccountTests : IClassFixture<EmptyAccount>
{
    private readonly EmptyAccount _account;
    private readonly RepositoryCopy _copy;

    public AccountTests(EmptyAccount account)
    {
        (_account, _copy) = (account, account.Copy);
        account.ForgetPulumiCalls();
    }

    [Fact]
    [Trait("Weight", "12")]
    public async Task DryRun_OnAnEmptyAccount_CreatesNothing()
    {
        var before = await ThingsAsync();
        string[] clusters =
        [
            "Curl", "Export", "RefreshInstances", "Rollback", "RotateSecrets", "Smoke", "RestoreData", "WipeSlot",
            "StartSlots", "MoveIn", "RenewCertificates", "RenewDue", "Restart", "Keystore",
        ];
        var others = DryRunTests.Changing().Except(["Bootstrap", "LocalUp", "LocalDown", .. clusters, .. DryRunTests.Pinning]).ToArray();
        // What needs a cluster says that there is none yet.
        foreach (var target in clusters)
        {
            string[] options = target switch
            {
                "WipeSlot" => ["--slot-to-wipe", "es-a1"],
                "MoveIn" => ["--move-from", "old/"],
                "Keystore" => DryRunTests.ASecret,
                _ => [],
            };
            Assert.Contains("There is no stack staging yet", (await TellAsync([target, .. options])).All, StringComparison.Ordinal);
        }

        Assert.Equal(0, (await TellAsync(DryRunTests.Pinning)).ExitCode);
        var deploy = await TellAsync([.. others.Prepend("Deploy").Distinct(), "--drill-kind", "node"]);
        Assert.True(deploy.ExitCode == 0, deploy.All);
        string[] told = ["would create", "would build quorum/elasticsearch:", "would push quorum/elasticsearch:", "there is no stack yet"];
        Assert.All(told, said => Assert.Contains(said, deploy.Output, StringComparison.Ordinal));
        Assert.All(_account.PulumiCalls, call => Assert.Matches("^(version|--non-interactive stack select --stack staging)$", call));
        Assert.Contains("--non-interactive stack select --stack staging", _account.PulumiCalls);
        Assert.False(File.Exists(_copy.At("infra/Pulumi.staging.yaml")));

        async Task<ProcessResult> TellAsync(string[] arguments)
        {
            var run = await _account.RunAsync([.. arguments, "--dry-run", "--skip-rules", "account"]);
            Assert.Equal(before, await ThingsAsync());
            return run;
        }
    }

    [Fact]
    public async Task Deploy_CredentialsOfAnotherAccount_IsRefusedBeforeAnythingElse()
    {
        var before = await ThingsAsync();
        foreach (var target in (string[])
        [
            "Deploy", "ProvisionInfra", "PinAmi", "Destroy", "Snapshot", "RotateSecrets", "RefreshInstances", "Rollback", "RestoreDrill",
            "Drill",
        ])
        {
            var run = await _account.RunAsync(target switch
            {
                "Destroy" => [target, "--confirm", "quorum-staging"],
                "Drill" => [target, "--drill-kind", "node"],
                _ => [target],
            });
            Assert.NotEqual(0, run.ExitCode);
            Assert.Contains(
                "account: the credentials belong to account 000000000000, but DeployAccount is 111111111111",
                run.All,
                StringComparison.Ordinal);
            Assert.Contains("aws sts get-caller-identity", run.All, StringComparison.Ordinal);
            Assert.DoesNotContain("--skip-rules", run.All, StringComparison.Ordinal);
        }

        Assert.Empty(_account.PulumiCalls);
        Assert.Equal(before, await ThingsAsync());
    }

    [Fact]
    public async Task Deploy_WithoutCredentials_SaysSoBeforeAnythingElse()
    {
        var run = await _account.RunAsync(["Deploy"], credentials: false);
        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains("Nothing was changed yet: account: there are no AWS credentials", run.All, StringComparison.Ordinal);
        Assert.Contains("aws sts get-caller-identity", run.All, StringComparison.Ordinal);
        Assert.Empty(_account.PulumiCalls);
    }

    /// <summary>As plan.yml does it for a pull request.</summary>
    [Fact]
    public async Task Plan_SinceAnEarlierOne_TellsOnlyWhatDiffersAndAsksNoAccount()
    {
        var before = await _account.RunAsync(["Plan"], credentials: false);
        Assert.True(before.ExitCode == 0, before.All);
        Assert.Contains("not known yet: there are no AWS credentials", before.Output, StringComparison.Ordinal);
        Assert.Matches(
            @"A month costs \d+ USD in us-east-1:(?s).*Quorum's built-in table for us-east-1 as of .*no AWS account is reachable",
            before.Output);
        File.Move(_copy.At("artifacts/plan.json"), _copy.At("base.json"), overwrite: true);

        var same = await _account.RunAsync(["Plan", "--since", "base.json"], credentials: false);
        Assert.Contains("Deploy would change nothing", same.Output, StringComparison.Ordinal);

        var changed = await _account.RunAsync(["Plan", "--since", "base.json", "--volume-size", "200"], credentials: false);
        Assert.Contains("0 to add, 6 to change, 0 to remove.\n  ~ ebs Volume es-a1-data: size\n", changed.Output, StringComparison.Ordinal);
        Assert.Contains("\n+ 48 USD a month: 600 GiB of gp3 volumes\n", changed.Output, StringComparison.Ordinal);
        Assert.Empty(_account.PulumiCalls);
    }

    [Fact]
    public async Task PinAmi_OfAProfileForAnAccount_WritesItsEntry()
    {
        var run = await _account.RunAsync(["PinAmi", "--skip-rules", "account"]);

        Assert.True(run.ExitCode == 0, run.All);
        using var file = JsonDocument.Parse(await File.ReadAllTextAsync(_copy.At("infra/ami.lock.json")));
        Assert.Equal("ami-0a000000000000086", file.RootElement.GetProperty("staging").GetProperty("ami").GetString());
        File.Delete(_copy.At("infra/ami.lock.json"));
        Assert.Empty(_account.PulumiCalls);
    }

    // What an account would have to pay for, or to clean up.
    private async Task<string> ThingsAsync()
    {
        var repositories = await CallAsync("AmazonEC2ContainerRegistry_V20150921.DescribeRepositories", "{}");
        var parameters = await CallAsync("AmazonSSM.GetParametersByPath", """{ "Path": "/", "Recursive": true }""");
        var clusters = await CallAsync("AmazonEC2ContainerServiceV20141113.ListClusters", "{}");
        var definitions = await CallAsync("AmazonEC2ContainerServiceV20141113.ListTaskDefinitions", "{}");
        return $"{repositories}\n{parameters}\n{clusters}\n{definitions}\n{_copy.Inputs()}";

        async Task<string> CallAsync(string target, string body) => (await _copy.AwsAsync(target, body)).ToJsonString();
    }
}
