using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Foundation;
using static Infra.Tests.Automation.Recorded;

namespace Infra.Tests.Automation;

/// <summary>Tests that Quorum refuses the wrong stack for a cluster. The fake stack exports use the format of Pulumi 3.259.</summary>
public sealed class StackGuardTests : PulumiTest
{
    [Theory]
    [InlineData("search", Account, Region)]
    [InlineData(Cluster, "210987654321", Region)]
    [InlineData(Cluster, Account, "us-east-1")]
    public async Task Open_StackOfAnotherCluster_IsRefusedWithBothNames(string cluster, string account, string region)
    {
        var other = Settings with { ClusterName = cluster, AccountId = account, Region = region };
        foreach (var scenario in (string[])["whole", "killed", "kept volumes", "kept bucket"])
        {
            StubStackExport(scenario);
            var output = await RefusalAsync(CreateStage("nothing"), other.WithInfraOptions("allow=ecs-cluster"));
            Assert.Contains($"{Cluster} (account {Account}, {Region}), not to {cluster} (account {account}, {region})", output);
            await Assert.ThrowsAsync<WrongStackException>(() => DestroyAsync(other));
        }
    }

    [Theory]
    [InlineData("missing", "services")]
    [InlineData("empty", "instances")]
    [InlineData("kept volumes", "services")]
    [InlineData("missing", "volumes")]
    [InlineData("second", "services")]
    public async Task Open_ClusterExistsWithoutTheStack_AdvisesCorrectingTheBackend(string scenario, string existingResources)
    {
        StubStackExport(scenario);
        var output = await RefusalAsync(CreateStage(existingResources), Settings);
        Assert.Contains("correct stateBackend", output);
        Assert.DoesNotContain("ProvisionInfra", output);
    }

    [Theory]
    [InlineData("missing", "nothing")]
    [InlineData("whole", "services")]
    [InlineData("killed", "instances")]
    [InlineData("kept volumes", "nothing")]
    public async Task RunAsync_OwnStackOrNewCluster_ReachesTheEngine(string scenario, string existingResources)
    {
        StubStackExport(scenario);
        pulumi.Plan("{}", "create aws:ec2/vpc:Vpc vpc");
        pulumi.Answer("refresh", FakePulumi.Fail(1));
        pulumi.Answer("up", FakePulumi.Fail(1));
        var error = await Assert.ThrowsAnyAsync<StageException>(() => CreateStage(existingResources).RunAsync(Settings, Progress, default));
        Assert.Matches("^Pulumi could not (update|refresh) the stack", error.Message);
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("whole")]
    public async Task Open_ClusterKnowsAnotherPlace_NamesIt(string scenario)
    {
        StubStackExport(scenario);
        await WriteRecordAsync(new(new("prod", "s3://state"), []));
        var output = await RefusalAsync(Stage, Settings.WithInfraOptions("stateBackend=s3://state/copy secretsProvider=awskms://alias/x"));
        Assert.Contains("has its state in the stack prod in s3://state, not in the stack prod in s3://state/copy", output);
    }

    [Fact]
    public async Task Open_ExportFailsHalfway_ShowsNothingOfIt()
    {
        pulumi.Answer("export", call =>
        {
            call.Print("a password");
            call.Fail(1, "error: cut off");
        });
        var error = await Assert.ThrowsAnyAsync<StageException>(() => CreateStage("nothing").FindOutputsAsync(Settings, default));
        Assert.Equal(("Pulumi could not read the stack prod: error: cut off", null), (error.Message, error.InnerException));
    }

    private async Task<string> RefusalAsync(ProvisionStage stage, QuorumSettings settings)
    {
        await Assert.ThrowsAsync<WrongStackException>(() => stage.RunAsync(settings, Progress, default));
        await Assert.ThrowsAsync<WrongStackException>(() => stage.PlanAsync(settings, Progress, default));
        await Assert.ThrowsAsync<WrongStackException>(() => stage.FindOutputsAsync(settings, default));
        var refusal = await Assert.ThrowsAsync<WrongStackException>(() => stage.ReadOutputsAsync(settings, default));
        Assert.All(pulumi.Calls, call => Assert.Matches("^(version|stack select|stack export)", call));
        return refusal.ToString();
    }

    private ProvisionStage CreateStage(string existingResources)
    {
        ExistingResources = existingResources;
        return Stage;
    }

    private void StubStackExport(string scenario)
    {
        if (scenario == "missing") pulumi.Answer("select", FakePulumi.Fail(6, "error: no stack named 'prod' found"));
        const string provider = $$"""
            { "urn": "aws", "id": "1", "inputs": { "allowedAccountIds": "[\"{{Account}}\"]", "region": "{{Region}}" } }
            """;
        var teamTopic = Resource("sns/topic:Topic", $"sns:us-west-2:{Account}:news");
        var cluster = Resource("ecs/cluster:Cluster", $"ecs:{Region}:{Account}:cluster/books");
        string[] resources = scenario switch
        {
            "whole" => [teamTopic, cluster, Resource("autoscaling/group:Group", "")],
            "second" => [cluster],
            "kept volumes" => [teamTopic, Resource("ebs/volume:Volume", $"ec2:{Region}:{Account}:volume/vol-1")],
            "kept bucket" => [provider, Resource("s3/bucket:Bucket", "s3:::books-snapshots")],
            _ => [provider],
        };
        var pending = scenario == "killed" ? $$"""{ "resource": {{Resource("ecs/cluster:Cluster", "")}} }""" : "";
        var deployment = $$"""{ "resources": [{{string.Join(',', resources)}}], "pending_operations": [{{pending}}] }""";
        pulumi.Answer("export", call => call.Print($$"""{ "version": 3, "deployment": {{deployment}} }"""));
    }

    private static string Resource(string type, string arn) => $$"""
        { "type": "aws:{{type}}", "urn": "urn:pulumi:prod::quorum::aws:{{type}}::it", "provider": "aws::1",
          "inputs": { "tags": { "quorum:cluster": "{{Cluster}}" } }, "outputs": { "arn": "arn:aws:{{arn}}" } }
        """;
}
