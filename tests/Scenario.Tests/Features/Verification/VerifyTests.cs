using Amazon.ECS.Model;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Features.Verification;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Scenarios.Features.Verification;

/// <summary>The preflight with the execution role's rights.</summary>
[NeedsProcess("the bastion's shell")]
public sealed class VerifyTests : LabScenario
{
    [Fact]
    public async Task Verify_OneFaultAfterTheOther_FailsExactlyItsCheck()
    {
        // Another test may have taken the bastion with the whole cluster.
        await Lab.MustAsync("Deploy");
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var whole = await VerifyAsync();
        Assert.Empty(Failed(whole));
        var skipped = whole.Checks.Where(check => check.Verdict == Verdict.Skip).Select(check => $"{check.Name}: {check.Evidence}");
        Assert.True(whole.Checks.Count(check => check.Verdict == Verdict.Pass) >= 10, string.Join(", ", skipped));

        var slot = await aws.Ecs.DescribeTaskDefinitionAsync(new DescribeTaskDefinitionRequest { TaskDefinition = "quorum-test-es-a1" });
        var secret = slot.TaskDefinition.ContainerDefinitions[0].Secrets
            .Single(each => each.ValueFrom.EndsWith("/bootstrapped", StringComparison.Ordinal)).ValueFrom;
        const string parameter = ":parameter";
        var name = secret[(secret.IndexOf(parameter, StringComparison.Ordinal) + parameter.Length)..];
        var kept = (await aws.Ssm.GetParameterAsync(new GetParameterRequest { Name = name, WithDecryption = true })).Parameter;
        await aws.Ssm.DeleteParameterAsync(new DeleteParameterRequest { Name = name });
        Assert.Equal(["secrets"], Failed(await VerifyAsync()));
        await aws.Ssm.PutParameterAsync(
            new PutParameterRequest { Name = name, Value = kept.Value, Type = kept.Type, Tier = ParameterTier.IntelligentTiering });

        Assert.Equal(["account"], Failed(await VerifyAsync("--deploy-account 111111111111")));
        Assert.Equal(["version-step"], Failed(await VerifyAsync("--elasticsearch-version 8.16.6")));

        await Lab.SetZonesAvailableAsync(false, "abc");
        await Lab.TerminateAsync([(await Lab.BastionAsync())!]);
        Assert.Equal(Verdict.Skip, (await VerifyAsync()).Checks.Single(check => check.Name == "bastion").Verdict);
        const string ssm = "--cluster-access ssm";
        Assert.Contains("(acting as the bastion)", (await VerifyAsync(ssm)).Checks.Single(check => check.Name == "bastion").Evidence);
        await Lab.TerminateAsync(await Lab.InstancesAsync("running"));
        Assert.Contains("bastion", Failed(await VerifyAsync(ssm)));
        await SilentClusterKeepsItsSlotsAsync();
        await Lab.SetZonesAvailableAsync(true, "abc");
        await Lab.RecoverAllSlotsAsync();
    }

    private async Task SilentClusterKeepsItsSlotsAsync()
    {
        var refused = await Lab.FailureOfAsync("ProvisionInfra --infra-options zoneLetters=a,d,e --allow es-b1-data+es-c1-data");
        Assert.Contains("volumes of es-b1, es-c1, and the cluster could not be queried to check whether that is safe", refused.Summary);
    }

    private static IEnumerable<string> Failed(VerifyResult result) => result.Names(Verdict.Fail);

    private async Task<VerifyResult> VerifyAsync(string options = "")
    {
        var run = await Lab.RunAsync($"Verify {options}");
        return Lab.LastResults.Verify.Checks ?? throw new GuaranteeViolatedException($"Verify has no result: {run.Output}");
    }
}
