using System.Runtime.Versioning;
using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Features.Provisioning;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Settings;
using Quorum.Tests.Access;
using Task = System.Threading.Tasks.Task;

namespace Infra.Tests.Automation;

/// <summary>The exports have the form that Pulumi 3.259 gives them.</summary>
[UnsupportedOSPlatform("windows")]
[Collection("PATH")]
public sealed class StackGuardTests : IDisposable
{
    private const string Account = "123456789012", Region = "eu-central-1";

    private static readonly Progress<StageProgress> Quiet = new();

    private readonly FakePulumi pulumi = new();

    private QuorumSettings Settings => Configs.Local(pulumi.Root) with
    {
        Cloud = CloudKind.Aws,
        Profile = "prod",
        ClusterName = "books",
        AccountId = Account,
        Region = Region,
    };

    public void Dispose() => pulumi.Dispose();

    [Theory]
    [InlineData("search", Account, Region)]
    [InlineData("books", "210987654321", Region)]
    [InlineData("books", Account, "us-east-1")]
    public async Task Open_StackOfAnotherCluster_IsRefusedWithBothNames(string cluster, string account, string region)
    {
        var other = Settings with { ClusterName = cluster, AccountId = account, Region = region };
        foreach (var stack in (string[])["whole", "killed", "kept volumes", "kept bucket"])
        {
            Answer(stack);
            var said = await RefusalAsync(Stage("nothing"), other.WithInfraOptions("allow=ecs-cluster"));
            Assert.Contains($"books (account {Account}, {Region}), not to {cluster} (account {account}, {region})", said);
            await Assert.ThrowsAsync<WrongStackException>(() => new DestroyStage().RunAsync(other, [], Quiet, default));
        }
    }

    [Theory]
    [InlineData("missing", "services")]
    [InlineData("empty", "instances")]
    [InlineData("kept volumes", "services")]
    public async Task Open_ClusterExistsWithoutTheStack_SaysToCorrectTheBackend(string stack, string inEcs)
    {
        Answer(stack);
        var said = await RefusalAsync(Stage(inEcs), Settings);
        Assert.Contains("correct stateBackend", said);
        Assert.DoesNotContain("ProvisionInfra", said);
    }

    [Theory]
    [InlineData("missing", "nothing")]
    [InlineData("whole", "services")]
    [InlineData("killed", "instances")]
    [InlineData("kept volumes", "nothing")]
    public async Task RunAsync_OwnStackOrNewCluster_Updates(string stack, string inEcs)
    {
        Answer(stack);
        var graph = await Settings.Infra.GraphAsync();
        pulumi.Answer("output", $"cat <<'END'\n{graph.Outputs}\nEND");
        await Stage(inEcs).RunAsync(Settings, Quiet, default);
        Assert.True(pulumi.Called("up"));
    }

    [Fact]
    public async Task Open_ExportFailsHalfway_ShowsNothingOfIt()
    {
        pulumi.Answer("export", "echo 'a password'; echo 'error: cut off' >&2; exit 1");
        var error = await Assert.ThrowsAsync<StageException>(() => Stage("nothing").FindOutputsAsync(Settings, default));
        Assert.Equal(("Pulumi could not read the stack prod: error: cut off", null), (error.Message, error.InnerException));
    }

    private async Task<string> RefusalAsync(ProvisionStage stage, QuorumSettings settings)
    {
        await Assert.ThrowsAsync<WrongStackException>(() => stage.RunAsync(settings, Quiet, default));
        await Assert.ThrowsAsync<WrongStackException>(() => stage.PreviewAsync(settings, Quiet, default));
        await Assert.ThrowsAsync<WrongStackException>(() => stage.FindOutputsAsync(settings, default));
        var refusal = await Assert.ThrowsAsync<WrongStackException>(() => stage.ReadOutputsAsync(settings, default));
        Assert.All(pulumi.Calls, call => Assert.Matches("^(version|stack select|stack export)", call));
        return refusal.ToString();
    }

    private static ProvisionStage Stage(string inEcs)
    {
        var client = Scripted.Client<IAmazonECS>(request => request switch
        {
            ListServicesRequest => new ListServicesResponse { ServiceArns = inEcs == "services" ? ["es-a1"] : [] },
            DescribeServicesRequest => new DescribeServicesResponse { Services = [new() { Status = "ACTIVE" }] },
            ListContainerInstancesRequest =>
                new ListContainerInstancesResponse { ContainerInstanceArns = inEcs == "instances" ? ["one"] : [] },
            _ => new DescribeContainerInstancesResponse { ContainerInstances = [new()] },
        });
        return new() { Ecs = new(client, "books") };
    }

    private void Answer(string stack)
    {
        if (stack == "missing") pulumi.Answer("select", "echo \"error: no stack named 'prod' found\" >&2; exit 6");
        const string provider = $$"""
            { "urn": "aws", "id": "1", "inputs": { "allowedAccountIds": "[\"{{Account}}\"]", "region": "{{Region}}" } }
            """;
        var ofTheTeam = Resource("sns/topic:Topic", $"sns:us-west-2:{Account}:news");
        string[] resources = stack switch
        {
            "whole" => [ofTheTeam, Resource("ecs/cluster:Cluster", $"ecs:{Region}:{Account}:cluster/books")],
            "kept volumes" => [ofTheTeam, Resource("ebs/volume:Volume", $"ec2:{Region}:{Account}:volume/vol-1")],
            "kept bucket" => [provider, Resource("s3/bucket:Bucket", "s3:::books-snapshots")],
            _ => [provider],
        };
        var pending = stack == "killed" ? $$"""{ "resource": {{Resource("ecs/cluster:Cluster", "")}} }""" : "";
        var deployment = $$"""{ "resources": [{{string.Join(',', resources)}}], "pending_operations": [{{pending}}] }""";
        pulumi.Answer("export", $$"""echo '{ "version": 3, "deployment": {{deployment}} }'""");
    }

    private static string Resource(string type, string arn) => $$"""
        { "type": "aws:{{type}}", "provider": "aws::1",
          "inputs": { "tags": { "quorum:cluster": "books" } }, "outputs": { "arn": "arn:aws:{{arn}}" } }
        """;
}
