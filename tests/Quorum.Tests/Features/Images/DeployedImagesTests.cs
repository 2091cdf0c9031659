using System.Net;
using Amazon.ECS;
using Amazon.ECS.Model;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Versions;
using Quorum.Tests.Base.Clients.Access;
using Quorum.Tests.Base.Cluster;
using EcsTask = Amazon.ECS.Model.Task;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Tests.Features.Images;

/// <summary>Which images must stay and which version runs, read from a scripted ECS with three slots.</summary>
public sealed class DeployedImagesTests
{
    private const string Prefix = "arn:aws:ecs:us-east-1:000000000000:task-definition/";

    /// <summary>Revision → image and version; the services name the revision in <see cref="services"/>.</summary>
    private readonly Dictionary<string, (string Image, string Version)> revisions = [];
    private readonly Dictionary<string, string> services = [];
    private readonly List<string> running = [];
    private string? record;
    private TaskCompletionSource? allAsked;
    private int asked;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private DeployedImages Make(Exception? refused = null) =>
        new(
            Scripted.Client<IAmazonECS>(request => refused is not null && request is ListServicesRequest ? throw refused : Ecs(request)),
            Scripted.Client<IAmazonSimpleSystemsManagement>(Ssm),
            TaskDefinitionTests.Settings());

    private object Ssm(object request) => (request, record) switch
    {
        (GetParametersRequest batch, null) => new GetParametersResponse { InvalidParameters = batch.Names },
        (GetParametersRequest batch, _) => new GetParametersResponse
        {
            Parameters = [.. batch.Names.Select(name => new Parameter { Name = name, Value = record })],
        },
        (_, null) => throw new ParameterNotFoundException("none"),
        _ => new GetParameterResponse { Parameter = new Parameter { Value = record } },
    };

    private void Revision(string slot, int number, string digest, string version = "8.17.2") =>
        revisions[$"{Prefix}q-{slot}:{number}"] = ($"r.test/quorum/elasticsearch@{digest}", version);

    private void Run(string slot, int number) => services[slot] = $"{Prefix}q-{slot}:{number}";

    private static PreviousRevision Previous(string slot, int number) =>
        new($"{Prefix}q-{slot}:{number}", new ElasticsearchVersion(8, 17, 2));

    private void Record(params PreviousRevision?[] previous)
    {
        var goal = new Goal(
            "q",
            services.Keys.Select(name => new RollSlot(name, "", Roles.Parse([]), null, "", ElasticsearchVersion.Unknown)));
        record = RollRecordText.Write(
            goal,
            new RollRecord
            {
                RollId = "r",
                Fingerprint = "f",
                Previous = [.. previous],
            });
    }

    [Fact]
    public async Task Digests_OfACluster_AreThoseOfTasksServicesTheRecordAndTheNewestRevisions()
    {
        foreach (var slot in new[] { "es-a1", "es-b1", "es-c1" })
        {
            for (var number = 1; number <= 9; number++) Revision(slot, number, $"sha256:{number}");
            Run(slot, slot == "es-c1" ? 5 : 6);
        }

        running.Add("sha256:still-stopping");
        Record(Previous("es-a1", 2), null, Previous("es-c1", 3) with { Found = $"{Prefix}q-es-c1:4" });

        var digests = await Make().DigestsAsync(Cancellation);

        // Running 5 and 6, the way back 2, 3 and 4, the newest three 7, 8 and 9; nobody needs 1.
        Assert.Equal(
            ["sha256:2", "sha256:3", "sha256:4", "sha256:5", "sha256:6", "sha256:7", "sha256:8", "sha256:9", "sha256:still-stopping"],
            digests!.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Digests_ARevisionNamesItsImageByTag_AreNotKnown()
    {
        Revision("es-a1", 1, "sha256:1");
        revisions[$"{Prefix}q-es-a1:2"] = ("r.test/quorum/elasticsearch:latest", "8.17.2");
        Run("es-a1", 1);

        Assert.Null(await Make().DigestsAsync(Cancellation));
    }

    [Fact]
    public async Task Digests_EcsRefuses_AreNotKnown() =>
        Assert.Null(await Make(Refusal("AccessDeniedException")).DigestsAsync(Cancellation));

    [Fact]
    public async Task Digests_RevisionOfTheRecordIsGone_IsNoWayBack()
    {
        Revision("es-a1", 2, "sha256:2");
        Run("es-a1", 2);
        Record(Previous("es-a1", 1));

        Assert.Equal("sha256:2", Assert.Single((await Make().DigestsAsync(Cancellation))!));
    }

    [Fact]
    public async Task Both_NoClusterYet_AreEmpty()
    {
        var deployed = Make(
            new ClusterNotFoundException("Cluster not found.")
            {
                ErrorCode = "ClusterNotFoundException",
                StatusCode = HttpStatusCode.BadRequest,
            });

        Assert.Empty((await deployed.DigestsAsync(Cancellation))!);
        Assert.Empty(await deployed.VersionsAsync(Cancellation));
    }

    [Fact]
    public async Task Versions_HalfUpgraded_AreBothAndTheOlderDecides()
    {
        Revision("es-a1", 1, "sha256:1", "8.17.2");
        Revision("es-b1", 1, "sha256:2", "8.19.15");
        Run("es-a1", 1);
        Run("es-b1", 1);

        var versions = await Make().VersionsAsync(Cancellation);

        Assert.Equal(["8.17.2", "8.19.15"], versions);
        Assert.Contains(
            "to-9-needs-8.18",
            KnownVersions.Default.Refusal(versions, "9.3.6")!.What);
        Assert.Contains("downgrade", KnownVersions.Default.Refusal(versions, "8.17.2")!.What);
    }

    [Fact]
    public async Task Versions_EcsRefuses_IsNotTakenForNone() =>
        Assert.Contains(
            "cannot be read",
            (await Assert.ThrowsAsync<StageException>(() => Make(Refusal("AccessDeniedException")).VersionsAsync(Cancellation))).Message);

    [Fact]
    public async Task Versions_OfSeveralSlots_AreReadAtOnce()
    {
        foreach (var slot in (string[])["es-a1", "es-b1", "es-c1"])
        {
            Revision(slot, 1, "sha256:1");
            Run(slot, 1);
        }

        // No definition is told before all have been asked for; the bound only ends a broken test.
        allAsked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.Equal(["8.17.2"], await Make().VersionsAsync(Cancellation).WaitAsync(TimeSpan.FromSeconds(60), Cancellation));
    }

    private static AmazonECSException Refusal(string code) =>
        new("not authorized") { ErrorCode = code, StatusCode = HttpStatusCode.BadRequest };

    private object Ecs(object asked) => asked switch
    {
        ListServicesRequest => new ListServicesResponse { ServiceArns = [.. services.Keys] },
        DescribeServicesRequest request => new DescribeServicesResponse
        {
            Services =
            [
                .. request.Services.Select(name => new Service { ServiceName = name, Status = "ACTIVE", TaskDefinition = services[name] }),
            ],
        },
        ListTasksRequest => new ListTasksResponse { TaskArns = [.. running] },
        DescribeTasksRequest request => new DescribeTasksResponse
        {
            Tasks = [.. request.Tasks.Select(digest => new EcsTask { Containers = [new Container { ImageDigest = digest }] })],
        },
        ListTaskDefinitionsRequest request => new ListTaskDefinitionsResponse
        {
            TaskDefinitionArns =
            [
                .. revisions.Keys.Where(arn => arn.StartsWith($"{Prefix}{request.FamilyPrefix}:", StringComparison.Ordinal))
                    .OrderDescending(StringComparer.Ordinal),
            ],
        },
        DescribeTaskDefinitionRequest request => DefinitionAsync(request.TaskDefinition),
        _ => throw new NotSupportedException($"{asked}"),
    };

    private async Task<DescribeTaskDefinitionResponse> DefinitionAsync(string name)
    {
        if (allAsked is { } all)
        {
            if (Interlocked.Increment(ref asked) == services.Count) all.SetResult();
            await all.Task;
        }
        if (!revisions.TryGetValue(name, out var found))
            throw new ClientException(
                "Unable to describe task definition.")
            { ErrorCode = "ClientException", StatusCode = HttpStatusCode.BadRequest };
        var container = new ContainerDefinition
        {
            Name = TaskDefinitionSpec.ContainerName,
            Image = found.Image,
            DockerLabels = new() { [TaskDefinitionSpec.VersionLabel] = found.Version },
        };
        return new() { TaskDefinition = new TaskDefinition { TaskDefinitionArn = name, ContainerDefinitions = [container] } };
    }
}
