using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>On AWS, a taken name is refused before the push, which would tag an image for a cluster that can never exist.</summary>
[FromNothing]
[NeedsProcess("Pulumi's CLI")]
public sealed class TakenNameOnAwsTests : LabScenario
{
    [Fact]
    public async Task Deploy_WhileAnotherTeamHasTheEcsCluster_IsRefusedBeforeThePush()
    {
        await Lab.MustAsync("LocalUp");
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        using var http = aws.SigningClient("ecs");
        var ecs = new JsonService("ECS", "AmazonEC2ContainerServiceV20141113", "1.1");
        await JsonCall.PostAsync(http, ecs, "CreateCluster", new() { ["clusterName"] = Lab.ClusterName }, default);
        using var account = new FakeAwsAccount(Lab);
        account.UsePulumiDouble();

        foreach (var command in (string[])["Plan", "Deploy"])
        {
            var run = await Lab.RunAsync(command);

            Assert.True(!run.Succeeded && run.Output.Contains("another ClusterName"), run.Output);
        }

        Assert.Empty((await aws.Ecr.DescribeRepositoriesAsync(new())).Repositories ?? []);
        await Lab.MustAsync(StackChange.Destroy);
        Assert.Single((await aws.Ecs.ListClustersAsync(new())).ClusterArns);
        await Lab.MustAsync("PushToEcr --cluster-name quorum-other");
    }
}
