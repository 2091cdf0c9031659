using Amazon.ECS;
using Amazon.ECS.Model;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Images;

/// <summary>
/// What the cluster runs now, and what it could be taken back to. Reads only ECS and the roll record, because it is asked before a new
/// image is pushed, when the infrastructure's outputs are not known yet.
/// </summary>
internal sealed class DeployedImages(IAmazonECS ecs, IAmazonSimpleSystemsManagement ssm, QuorumSettings settings)
{
    /// <summary>
    /// Newest revisions of a slot that count as a way back, even when the roll record does not name them: the record holds one roll only.
    /// </summary>
    public const int RevisionsKept = 3;

    private const string Rights = "ecs:ListServices, ecs:DescribeServices, ecs:DescribeTaskDefinition";

    private readonly EcsClusterReader _cluster = new(ecs, settings.EcsClusterName);

    /// <summary>Elasticsearch versions of the slots' present revisions, each once; empty when no cluster runs.</summary>
    /// <exception cref="StageException">ECS cannot be read.</exception>
    public Task<IReadOnlyList<string>> VersionsAsync(CancellationToken cancellation) => AwsFailures.Explain<IReadOnlyList<string>>(
        "The running Elasticsearch version cannot be read from ECS", Rights, async () =>
    {
        var versions = (await PresentContainersAsync(cancellation)).Select(VersionOf).Where(version => version.Length > 0);
        return [.. versions.Distinct().Order(StringComparer.Ordinal)];
    });

    /// <summary>The one image and version that every slot has now; for a roll that changes something else.</summary>
    /// <exception cref="StageException">There is none, or slots have different ones.</exception>
    public Task<(PushedImage Image, string Version)> SingleAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The image that the slots run cannot be read from ECS", Rights, async () =>
    {
        var containers = await PresentContainersAsync(cancellation);
        var found = containers.Select(container => (container.Image, Version: VersionOf(container))).Distinct().ToList();
        if (found.Count == 0) throw new StageException("No slot is running yet.", Advice.Deploy);
        if (found.Count > 1)
            throw new StageException(
                $"The slots have {found.Count} different images or versions, because a roll has not finished.",
                $"finish the roll with {Advice.Deploy}, or revert it with {Advice.Rollback}; then run this command again");
        var (image, version) = found[0];
        return image.Split('@') is [var repository, var digest]
            ? (new PushedImage(repository, "", digest) { HeapMiB = containers.Min(Revision.ImageHeapLimitOf) }, version)
            : throw new StageException(
                $"This command needs the image's digest, but the slots' task definitions specify the image without one: {image}",
                Advice.Deploy);
    });

    /// <summary>
    /// Digests of every image that a task runs, a service names, a rollback needs, or one of a slot's newest revisions names.
    /// Null when they cannot all be read: then no image may be deleted.
    /// </summary>
    public Task<IReadOnlyCollection<string>?> DigestsAsync(CancellationToken cancellation) =>
        AwsFailures.OrElse<IReadOnlyCollection<string>?>(_ => null, async () =>
    {
        var services = await ServicesAsync(cancellation);
        if (services.Count == 0) return [];

        var revisions = new HashSet<string>(services.SelectMany(Revisions), StringComparer.Ordinal);
        foreach (var newest in await Concurrently.SelectAsync(
            services,
            service => _cluster.NewestRevisionsAsync(Family(service.TaskDefinition), RevisionsKept, cancellation),
            cancellation))
            revisions.UnionWith(newest);
        revisions.UnionWith(await RecordedAsync(services, cancellation));
        if (await OfRollbackPointAsync(cancellation) is not { } former) return null;

        revisions.UnionWith(former);
        var named = (await ContainersAsync(revisions, cancellation)).Select(container => DigestOf(container.Image)).ToList();
        if (named.Contains(null)) return null;
        var tasks = await _cluster.TasksAsync([DesiredStatus.RUNNING], cancellation);
        var running = tasks.SelectMany(task => task.Containers ?? []).Select(container => container.ImageDigest);
        return [.. named.Concat(running).OfType<string>().Where(digest => digest.Length > 0).Distinct()];
    });

    private static string? DigestOf(string? image) =>
        image?.IndexOf('@', StringComparison.Ordinal) is >= 0 and var at ? image[(at + 1)..] : null;

    private static string VersionOf(ContainerDefinition container) =>
        container.DockerLabels?.GetValueOrDefault(TaskDefinitionSpec.VersionLabel) ?? "";

    // arn:aws:ecs:region:account:task-definition/family:3 → family
    private static string Family(string revision) => revision[(revision.LastIndexOf('/') + 1)..].Split(':')[0];

    private static IEnumerable<string> Revisions(Service service) =>
        (service.Deployments ?? []).Select(deployment => deployment.TaskDefinition).OfType<string>().Append(service.TaskDefinition);

    private async Task<List<Service>> ServicesAsync(CancellationToken cancellation) =>
        [
            .. (await _cluster.ServicesAsync(cancellation)).Where(service =>
                service.Status != "INACTIVE" && service.TaskDefinition is { Length: > 0 }),
        ];

    /// <returns>Null when the history cannot be read.</returns>
    private async Task<IEnumerable<string>?> OfRollbackPointAsync(CancellationToken cancellation)
    {
        var stored = await new DeploymentRecords(new(ssm, settings.ParameterPath)).ReadAsync(cancellation);
        var (deployed, history) = stored.Record;
        return history.Damage is null ? deployed.LastChange?.Revisions?.Values ?? [] : null;
    }

    private async Task<IEnumerable<string>> RecordedAsync(List<Service> services, CancellationToken cancellation)
    {
        var slots = services.Select(service => new RollSlot(
            service.ServiceName, "", Roles.Parse([]), null, "", ElasticsearchVersion.Unknown));
        var record = await new SsmRollStore(ssm, settings.ParameterPath).ReadRecordAsync(
            new Goal(settings.ClusterName, slots), cancellation);
        return record is null
            ? []
            : record.Previous.SelectMany(previous => new[] { previous?.TaskDefinition, previous?.Found }).OfType<string>();
    }

    private async Task<IReadOnlyList<ContainerDefinition>> PresentContainersAsync(CancellationToken cancellation) =>
        await ContainersAsync((await ServicesAsync(cancellation)).Select(service => service.TaskDefinition), cancellation);

    /// <summary>Elasticsearch's containers of these revisions. A deleted revision is left out: nothing can go back to it.</summary>
    private async Task<IReadOnlyList<ContainerDefinition>> ContainersAsync(IEnumerable<string> revisions, CancellationToken cancellation)
    {
        var definitions = await _cluster.DefinitionsAsync(revisions, cancellation);
        return [.. definitions.Select(TaskDefinitionSpec.ContainerOf).OfType<ContainerDefinition>()];
    }
}
