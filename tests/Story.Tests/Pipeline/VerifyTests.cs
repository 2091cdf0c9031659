using Amazon.ECS.Model;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Aws;
using Quorum.Commands.Deploy;
using Quorum.Commands.Inspect;
using Quorum.Foundation;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Verification;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Pipeline.Tests;

/// <summary>The preflight with the execution role's rights.</summary>
[Collection<MortalCluster>]
[Trait("Kind", "Scenario")]
public sealed class VerifyTests(DeployedCluster cluster)
{
    private readonly Deployment _deployment = cluster.Deployment;

    [Fact]
    public async Task Verify_OneFaultAfterTheOther_FailsExactlyItsCheck()
    {
        // Another test may have taken the bastion with the whole cluster.
        await _deployment.DeployAsync();
        using var aws = new AwsClients(_deployment.Settings);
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

        Assert.Equal(["account"], Failed(await VerifyAsync(_deployment.Settings with { AccountId = "111111111111" })));
        Assert.Equal(["version-step"], Failed(await VerifyAsync(_deployment.Settings with { ElasticsearchVersion = "8.16.6" })));

        await _deployment.OpenAsync(false, "abc");
        await _deployment.TerminateAsync([(await _deployment.BastionAsync())!]);
        Assert.Equal(Verdict.Skip, (await VerifyAsync()).Checks.Single(check => check.Name == "bastion").Verdict);
        var ssm = _deployment.Settings with { Access = "ssm" };
        Assert.Contains("in the bastion's place", (await VerifyAsync(ssm)).Checks.Single(check => check.Name == "bastion").Evidence);
        await _deployment.TerminateAsync(await _deployment.InstancesAsync("running"));
        Assert.Contains("bastion", Failed(await VerifyAsync(ssm)));
        await SilentClusterKeepsItsSlotsAsync();
        await _deployment.OpenAsync(true, "abc");
        await _deployment.BringBackAsync();
    }

    private async Task SilentClusterKeepsItsSlotsAsync()
    {
        using var context = new StageContext(
            _deployment.Settings.WithInfraOptions("zoneLetters=a,b,d;allow=es-c1-data"), SystemClock.Instance);
        var refused = await Assert.ThrowsAsync<StageException>(() => new ProvisionInfraCommand().RunOnAsync(context));
        Assert.Contains("volumes of es-c1, and the cluster cannot say whether that is safe", refused.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Failed(VerifyResult result) => result.Names(Verdict.Fail);

    private async Task<VerifyResult> VerifyAsync(QuorumSettings? settings = null)
    {
        try
        {
            var verified = await _deployment.OnClusterAsync(
                (context, cluster) => new VerifyCommand().RunOnAsync(context, cluster), settings);
            return verified.Value;
        }
        catch (StageException failed) when (failed.Evidence is VerifyResult result)
        {
            return result;
        }
    }
}
