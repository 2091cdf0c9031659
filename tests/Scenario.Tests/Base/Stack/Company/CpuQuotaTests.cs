using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>Pulumi succeeds even if no instance can start, and the NAT gateways would then be billed for nothing.</summary>
[FromNothing]
[NeedsProcess("Pulumi's CLI", Tier.EveryCommit)]
public sealed class CpuQuotaTests : LabScenario
{
    [Fact]
    public async Task Deploy_InANewAccount_IsRefusedBeforeAnythingIsCreatedUntilTheQuotaIsRaised()
    {
        await Lab.MustAsync("LocalUp");
        using var clients = new AwsClients(Lab.Settings, Lab.Clock);
        using var aws = new FakeAwsAccount(Lab);
        await SetQuotaAsync(5);

        foreach (var command in (string[])["Plan", "Deploy", "ProvisionInfra"])
        {
            var run = await Lab.RunAsync(command);

            Assert.True(!run.Succeeded && run.Output.Contains("needs 8 vCPUs"), run.Output);
            Assert.Contains("--quota-code L-1216C47A --desired-value 8", run.Output);
        }

        Assert.All(aws.Pulumi.Calls, call => Assert.Matches("^(version|stack select|stack export)", call));
        Assert.Empty((await clients.Ecr.DescribeRepositoriesAsync(new())).Repositories ?? []);

        await SetQuotaAsync(8);
        aws.UsePulumiDouble();
        await Lab.MustAsync("ProvisionInfra");

        // A cluster that runs needs no room for itself, whatever the quota says.
        await SetQuotaAsync(5);
        await Lab.MustAsync("ProvisionInfra --dry-run");
    }

    private async Task SetQuotaAsync(int count)
    {
        using var http = new LocalAccessKey(Lab.Copy.KeyFile).Client();
        using var answer = await http.PutAsync($"{Lab.Settings.LocalEndpoint}/_quorum/vcpu-quota/{count}", content: null);
        answer.EnsureSuccessStatusCode();
    }
}
