using Infra.Tests.Automation;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack;
using Quorum.Build;
using Quorum.Scenarios.Interruptions;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>
/// A command must refuse a stack that does not belong to the configured cluster. Every build target is tested, with and without --dry-run.
/// </summary>
[FromNothing]
[NeedsProcess("Pulumi's CLI")]
public sealed class WrongStackTests : LabScenario
{
    /// <summary>Targets that use neither the stack nor the cluster.</summary>
    private static readonly string[] LocalOnlyTargets =
        ["Bootstrap", "BuildImage", "Docs", "LocalDown", "LocalUp", "NextPatch", "PinAmi", "PinBaseImage", "Update"];

    /// <summary>Targets whose dry run does not query AWS, and therefore needs no credentials.</summary>
    private static readonly string[] OfflineDryRunTargets =
        ["Application", "Connect", "Drill", "Kibana", "Monitoring", "Reader", "RestoreDrill", "Shipper", "Snapshot", "TestAlarm"];

    private static IEnumerable<string> Commands =>
        from type in typeof(QuorumBuild).GetInterfaces().Append(typeof(QuorumBuild))
        from target in type.GetProperties()
        where target.PropertyType.Name == "Target" && !LocalOnlyTargets.Contains(target.Name)
        let command = Situations.All.FirstOrDefault(situation => situation.Command.Split(' ')[0] == target.Name)?.Command ?? target.Name
        from suffix in (string[])["", " --dry-run"]
        where suffix == "" || !OfflineDryRunTargets.Contains(target.Name)
        select command + suffix;

    [Theory]
    [InlineData("another's", "belongs to the cluster quorum-staging (account 123456789012, eu-central-1), not to quorum-test")]
    [InlineData("new", "has its state in the stack local in s3://former, not in the stack local in s3://state")]
    public async Task Target_OnTheWrongStack_IsRefusedWithBothNames(string stack, string expectedText)
    {
        await Lab.MustAsync("LocalUp");
        using var clients = new AwsClients(Lab.Settings, Lab.Clock);
        using var aws = new FakeAwsAccount(Lab);
        Lab.Set("InfraOptions", $"{FakeAwsAccount.BackendOptions};alarmEmails=ops@example.org;allow=ecs-cluster+vpc");
        if (stack == "new") await new StackRecord(new("local", "s3://former"), []).WriteAsync(clients.Ssm, Lab.Settings);
        else aws.Pulumi.State = Recorded.Text(9, "state");

        var notRefused = new List<string>();
        foreach (var command in Commands)
        {
            var run = await Lab.RunAsync(command);
            if (run.Succeeded || !run.Output.Contains(expectedText)) notRefused.Add($"{command}\n{run.Output}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {Commands.Count()} commands on the wrong stack");
        Assert.Contains("Deploy", Commands);
        Assert.True(notRefused is [], string.Join('\n', notRefused));
        Assert.All(aws.Pulumi.Calls, call => Assert.Matches("^(version|stack select|stack export)", call));
        Assert.Empty((await clients.Ecr.DescribeRepositoriesAsync(new())).Repositories ?? []);
        var parameters = await clients.Ssm.GetParametersByPathAsync(new() { Path = "/quorum", Recursive = true });
        Assert.All(parameters.Parameters, parameter => Assert.Matches("/roll/(lock|stack)$", parameter.Name));
    }
}
