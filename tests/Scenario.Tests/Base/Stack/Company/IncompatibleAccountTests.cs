using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Base.Stack.Company;

[FromNothing]
[NeedsProcess("Pulumi's CLI")]
public sealed class IncompatibleAccountTests : CompanyScenario
{
    [Fact]
    public async Task Deploy_WithAKeyThatMayNotAllowAutoScaling_IsRefusedBeforeAnythingIsCreated()
    {
        await Lab.MustAsync("LocalUp");
        using var clients = new AwsClients(Lab.Settings, Lab.Clock);
        using var aws = new FakeAwsAccount(Lab);
        Set("kmsKey", Rules.Key!);

        foreach (var command in (string[])["Deploy", "ProvisionInfra", "ProvisionInfra --dry-run"])
        {
            var run = await Lab.RunAsync(command);

            Assert.False(run.Succeeded);
            Assert.Contains("--allow key-policy", run.Output);
        }

        Assert.All(aws.Pulumi.Calls, call => Assert.Matches("^(version|stack select|stack export)", call));
        Assert.Empty((await clients.Ecr.DescribeRepositoriesAsync(new())).Repositories ?? []);
        await Lab.MustAsync("ProvisionInfra --dry-run --allow key-policy");
    }
}
