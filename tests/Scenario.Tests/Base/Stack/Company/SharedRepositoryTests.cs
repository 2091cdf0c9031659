using System.Text.RegularExpressions;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>Two profiles in one AWS account name the same ECR repository.</summary>
[FromNothing]
[NeedsProcess("Pulumi's CLI")]
public sealed class SharedRepositoryTests : LabScenario
{
    [Fact]
    public async Task FirstDeployment_IntoTheRepositoryOfAnotherCluster_IsRefusedWithTheLineToAdd()
    {
        await Lab.MustAsync("LocalUp");
        using var account = new FakeAwsAccount(Lab);
        account.UsePulumiDouble();
        Lab.AddProfile("second", ("ClusterName", "quorum-second"));
        await Lab.MustAsync("PushToEcr");
        await Lab.MustAsync("PushToEcr");

        var refusal = "";
        foreach (var command in (string[])["Plan", "ProvisionInfra", "PushToEcr", "Deploy"])
        {
            var run = await Lab.RunAsync($"{command} --profile second");
            refusal = run.Output;

            Assert.True(!run.Succeeded && refusal.Contains($"has images of {Lab.ClusterName}"), refusal);
        }

        var line = Regex.Match(refusal, @"to (?<file>\S+json): ""RepositoryName"": ""(?<name>[^""]+)""");
        Lab.Set("RepositoryName", line.Groups["name"].Value, line.Groups["file"].Value);
        await Lab.MustAsync("PushToEcr --profile second");
    }
}
