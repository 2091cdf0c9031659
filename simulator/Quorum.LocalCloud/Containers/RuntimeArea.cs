using System.Security.Cryptography;
using System.Text;
using Docker.DotNet;
using Docker.DotNet.Models;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Faults;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Oci;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Containers;

/// <summary>What runs the tasks.</summary>
/// <param name="Name"><c>containers</c> or <c>simulated</c>.</param>
/// <param name="Reason">Why, in one line, for Deploy to say.</param>
/// <param name="BaseImage">The base image that the engine has; empty when simulated.</param>
public sealed record RuntimeChoice(string Name, string Reason, string BaseImage = "")
{
    /// <summary>Which of some base images the engine has; null when simulated.</summary>
    public Func<IReadOnlyList<string>, Task<string?>>? FirstOfAsync { get; init; }

    /// <summary>Set when the engine is Podman.</summary>
    public Podman? Podman { get; init; }
}

/// <summary>
/// Chooses what runs the tasks, once, before the first task is started or taken up again: containers when an engine answers and has a base
/// image; simulated nodes otherwise. Containers that were asked for by name must be had.
/// </summary>
internal static class RuntimeArea
{
    private const int IdBytes = 6;
    private static readonly TimeSpan EngineLimit = TimeSpan.FromSeconds(3);

    public static void Map(World world)
    {
        var engine = world.Options.Runtime == "simulated" ? null : new DockerClientBuilder().Build();
        var choice = engine is null
            ? new("simulated", "simulated nodes: as asked for (LocalRuntime = simulated)")
            : FindAsync(world.Options.BaseImages, engine).GetAwaiter().GetResult();
        world.Set(choice);
        world.Log.Write($"runtime: {choice.Reason}");
        if (choice.FirstOfAsync is null)
        {
            engine?.Dispose();
            if (world.Options.Runtime == "containers")
                throw new HostStartException(
                    ExitCodes.BadInput,
                    $"LocalRuntime = containers, but {choice.Reason["simulated nodes: ".Length..]}. Start a Docker engine and pull or make "
                        + $"{string.Join(" or ", world.Options.BaseImages)}, or use LocalRuntime = simulated");
            var nodes = world.Get<SimulatedNodes>();
            world.Set<ITaskRuntime>(nodes);
            world.Set<INodeFaults>(new SimulatedFaults(world, nodes));
            return;
        }
        // A process that was killed before its folder was moved has left its containers on these volumes.
        foreach (var former in (world.State.Relocation?.FormerFolders ?? []).Where(folder => !Directory.Exists(folder)))
            RuntimeOf(IdOf(former)).ReconcileAsync(() => new HashSet<string>()).GetAwaiter().GetResult();
        var id = IdOf(world.Folder);
        var runtime = RuntimeOf(id);
        runtime.ReconcileAsync(() => LiveTasks(world)).GetAwaiter().GetResult();
        world.Set(runtime);
        world.Set<ITaskRuntime>(runtime);
        world.Set<INodeFaults>(new ContainerFaults(world, engine!, id));

        ContainerRuntime RuntimeOf(string worldId) =>
            new(world, engine!, choice.Podman, worldId, () => PrivateNames(world), () => Login(world), volume => VolumeGiB(world, volume));
    }

    // The folder tells two checkouts and two profiles apart; the hash keeps its path out of labels.
    private static string IdOf(string folder) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder)).AsSpan(0, IdBytes));

    private static async Task<RuntimeChoice> FindAsync(IReadOnlyList<string> baseImages, DockerClient engine)
    {
        string why;
        try
        {
            using var limit = new CancellationTokenSource(EngineLimit);
            var version = await engine.System.GetVersionAsync(limit.Token);
            if (await FirstAsync(baseImages) is { } image)
            {
                var podman = Podman.Of(version, engine.Options.Endpoint);
                var reason = podman is null
                    ? $"the Docker engine {version.Version} has {image}"
                    : $"Podman {version.Version} has {image} ({Podman.Note})";
                return new("containers", $"containers: {reason}", image) { FirstOfAsync = FirstAsync, Podman = podman };
            }
            why = baseImages.Count == 0 ? "no base image was named" : $"the Docker engine has none of {string.Join(", ", baseImages)}";
        }
        catch (Exception gone)
            when (gone is HttpRequestException or IOException or OperationCanceledException or TimeoutException or DockerApiException)
        {
            why = "no Docker engine answers";
        }
        return new("simulated", $"simulated nodes: {why}");

        async Task<string?> FirstAsync(IReadOnlyList<string> images)
        {
            using var limit = new CancellationTokenSource(EngineLimit);
            foreach (var image in images)
            {
                try
                {
                    await engine.Images.InspectImageAsync(image, limit.Token);
                    return image;
                }
                catch (DockerImageNotFoundException)
                {
                    // the next one
                }
            }
            return null;
        }
    }

    // What each instance's user data upserts into the private zone at boot.
    private static Dictionary<string, string> PrivateNames(World world) => world.Do(() => world.Get<EcsModel>().Clusters
        .SelectMany(cluster => cluster.Instances)
        .Where(instance => instance.Slot.Length > 0)
        .DistinctBy(instance => (instance.Slot, instance.Cluster.Name))
        .ToDictionary(instance => $"{instance.Slot}.{instance.Cluster.Name}.internal", instance => instance.Spec.Address));

    private static HashSet<string> LiveTasks(World world) => world.Do(() => world.Get<EcsModel>().Clusters
        .SelectMany(cluster => cluster.Tasks.Values)
        .Where(task => task.LastStatus != EcsTaskStatus.Stopped)
        .Select(task => task.Arn)
        .ToHashSet());

    private static int VolumeGiB(World world, string volume) =>
        world.Do(() => world.Get<Inventory>().Volumes.Find(each => each.Id == volume)?.SizeGiB ?? 0);

    private static AuthConfig Login(World world) => new()
    {
        Username = RegistryTokens.UserName,
        Password = world.Get<RegistryTokens>().Issue().Password,
        ServerAddress = $"127.0.0.1:{world.Port}",
    };
}
