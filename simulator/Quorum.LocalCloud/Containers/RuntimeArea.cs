using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Docker.DotNet;
using Quorum.Base.Clients.Docker;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Faults;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Containers;

/// <summary>The runtime that was selected to run the ECS tasks.</summary>
/// <param name="Name"><c>containers</c> or <c>simulated</c>.</param>
/// <param name="Reason">A one-line reason for the selection, which Deploy prints.</param>
/// <param name="BaseImage">The base image found in the Docker engine, or an empty string for simulated nodes.</param>
internal sealed record RuntimeChoice(string Name, string Reason, string BaseImage = "")
{
    /// <summary>A function that returns the first of the given base images that the engine has. Null for simulated nodes.</summary>
    public Func<IReadOnlyList<string>, Task<string?>>? FirstOfAsync { get; init; }

    /// <summary>The Docker engine's platform, such as <c>linux/arm64</c>, or null for simulated nodes.</summary>
    public string? Platform { get; init; }

    /// <summary>Set when the engine is Podman.</summary>
    public Podman? Podman { get; init; }

    /// <summary>Whether the engine is Ubuntu's snap, whose AppArmor profile starts no container with <c>no-new-privileges</c>.</summary>
    internal bool IsSnap { get; init; }
}

/// <summary>
/// Selects the task runtime once, before the first task starts or resumes. Tasks run in containers if a Docker engine is usable, and as
/// simulated nodes otherwise. Startup fails if containers were explicitly requested but are unavailable. An existing cluster keeps the
/// runtime that wrote its data.
/// </summary>
internal static class RuntimeArea
{
    private const string Simulated = "simulated", Containers = "containers", SimulatedReasonPrefix = "simulated nodes: ";
    private const string ChooseContextHint = "choose another with docker context use, or with DOCKER_HOST";
    private const string DeleteClusterHint = "delete the cluster with its data: ./build.sh LocalDown --forget";
    private const int IdBytes = 6;

    /// <summary>
    /// The timeout for reaching the Docker engine. Without an engine, the connection fails immediately, but an engine in a sleeping virtual
    /// machine needs several seconds to respond.
    /// </summary>
    private static readonly TimeSpan EngineTimeout = TimeSpan.FromSeconds(10);

    public static void Map(World world)
    {
        var existingRuntime = ExistingRuntime(world.Folder);
        var wanted = existingRuntime ?? world.Options.Runtime;
        var choice = wanted == Simulated
            ? SimulatedChoice("it was created that way")
            : TryContainersAsync(world, isRequired: wanted == Containers).GetAwaiter().GetResult();
        world.Set(choice);
        world.Log.Write($"runtime: {choice.Reason}");
        if (choice.Name == Containers) return;
        if (wanted == Containers)
            throw new HostStartException(
                ExitCodes.BadInput,
                $"{(existingRuntime is null ? "LocalRuntime = containers" : "This cluster has real nodes")}, but "
                    + $"{choice.Reason[SimulatedReasonPrefix.Length..]}. Start a Docker engine and pull or build "
                    + $"{string.Join(" or ", world.Options.BaseImages)}, or "
                    + (existingRuntime is null ? "use LocalRuntime = simulated" : DeleteClusterHint));
        var nodes = world.Get<SimulatedNodes>();
        world.Set<ITaskRuntime>(nodes);
        world.Set<INodeFaults>(new SimulatedFaults(world, nodes));
    }

    /// <summary>
    /// The engine looks for a bind mount's folder on its own machine, which is the host if only its socket is in a container.
    /// </summary>
    private static string SharingHint => IsInContainer
        ? "it runs outside this container, so mount the checkout at the path that it has on the host, or use Docker-in-Docker"
        : "share that folder with its virtual machine";

    private static bool IsInContainer => bool.TryParse(Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER"), out var isSaid)
        ? isSaid
        : File.Exists("/.dockerenv") || File.Exists("/run/.containerenv");

    private static RuntimeChoice SimulatedChoice(string why) => new(Simulated, SimulatedReasonPrefix + why);

    /// <returns>The runtime that wrote the existing data, or null if no node has written data yet.</returns>
    private static string? ExistingRuntime(string folder)
    {
        var volumes = new DirectoryInfo(Path.Combine(folder, "volumes"));
        if (!volumes.Exists) return null;
        var slots = volumes.GetDirectories();
        return slots.Any(slot => SlotVolume.WasUsed(slot.FullName)) ? Containers
            : slots.Any(slot => slot.EnumerateFileSystemInfos().Any()) ? Simulated
            : null;
    }

    /// <param name="isRequired">Whether to try the Docker engine even if the caller reported a reason not to use containers.</param>
    private static async Task<RuntimeChoice> TryContainersAsync(World world, bool isRequired)
    {
        if (!isRequired && world.Options.Obstacle is { } obstacle) return SimulatedChoice(obstacle);

        DockerEndpoint endpoint;
        DockerClient engine;
        try
        {
            endpoint = DockerEndpoint.Read(Environment.GetEnvironmentVariable("DOCKER_HOST"), Environment.GetEnvironmentVariable);
            engine = new DockerClientBuilder().WithEndpoint(endpoint.Address).WithAuthProvider(endpoint.Tls).Build();
        }
        catch (Exception endpointError)
        {
            // Catch all exceptions: this block only reads Docker's configuration, and the library throws a different type for each error.
            return SimulatedChoice($"Docker's endpoint cannot be used ({endpointError.Message.TrimEnd('.')}); {ChooseContextHint}");
        }

        var choice = await DetectRuntimeAsync(world.Options.BaseImages, engine, endpoint);
        try
        {
            if (choice.Name == Containers) await StartAsync(world, engine, choice);
        }
        catch (Exception engineError) when (ContainerRuntime.IsEngineFailure(engineError))
        {
            var engineMessage = ((engineError as DockerApiException)?.ResponseBody ?? engineError.Message)
                .Split("\"message\":")[^1]
                .Trim('"', '}', ' ', '\n');
            choice = SimulatedChoice(engineMessage.Contains("bind source path does not exist", StringComparison.Ordinal)
                ? $"the Docker engine cannot access {world.Folder}; {SharingHint}"
                : $"the Docker engine cannot run {choice.BaseImage}: {engineMessage}");
        }
        if (choice.Name != Containers) engine.Dispose();
        return choice;
    }

    private static async Task StartAsync(World world, DockerClient engine, RuntimeChoice choice)
    {
        var id = IdOf(world.Folder);
        var network = new ContainerNetwork(engine, id, world.Folder, choice.BaseImage);
        // If an earlier process was killed and its folder was then moved, its containers still use these volumes.
        foreach (var former in (world.State.Relocation?.FormerFolders ?? []).Where(folder => !Directory.Exists(folder)))
            await RuntimeOf(IdOf(former)).RemoveStraysAsync(keep: null);
        var runtime = RuntimeOf(id);
        var cut = new NetworkCut(network);
        await cut.HealAllAsync();
        await runtime.RemoveStraysAsync(() => LiveTasks(world));
        try
        {
            await runtime.EnsureNetworkAsync();
        }
        catch (DockerApiException)
        {
            await runtime.RemoveStraysAsync(keep: null);
            throw;
        }
        world.Set(network);
        world.Set(runtime);
        world.Set<ITaskRuntime>(runtime);
        world.Set<INodeFaults>(new ContainerFaults(world, engine, id, cut));

        ContainerRuntime RuntimeOf(string worldId) =>
            new(world, engine, choice.Podman, worldId, network, () => PrivateNames(world), volume => VolumeGiB(world, volume))
            {
                OmitsSecurityOptions = choice.IsSnap,
            };
    }

    // The folder is unique to a checkout and profile. It is hashed so that the path does not appear in container labels.
    private static string IdOf(string folder) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder)).AsSpan(0, IdBytes));

    private static async Task<RuntimeChoice> DetectRuntimeAsync(
        IReadOnlyList<string> baseImages, DockerClient engine, DockerEndpoint endpoint)
    {
        string why;
        try
        {
            using var limit = new CancellationTokenSource(EngineTimeout);
            endpoint.RequirePipe();
            var version = await engine.System.GetVersionAsync(limit.Token);
            if (await FirstLocalImageAsync(baseImages) is { } image)
            {
                var podman = Podman.Of(version, engine.Options.Endpoint);
                var reason = podman is null
                    ? $"the Docker engine {version.Version} has {image}"
                    : $"Podman {version.Version} has {image} ({Podman.HealthCheckNote})";
                var info = await engine.System.GetSystemInfoAsync(limit.Token);
                var isSnap = info.DockerRootDir?.StartsWith("/var/snap/", StringComparison.Ordinal) == true
                    || info.OperatingSystem?.StartsWith("Ubuntu Core", StringComparison.Ordinal) == true;
                if (isSnap) reason += " (local nodes run without no-new-privileges, which Docker's snap does not support)";
                return new(Containers, $"containers: {reason}", image)
                {
                    FirstOfAsync = FirstLocalImageAsync,
                    Podman = podman,
                    IsSnap = isSnap,
                    Platform = version.Arch is "amd64" or "arm64" ? $"linux/{version.Arch}" : null,
                };
            }
            why = baseImages.Count == 0 ? "no base image was specified" : $"the Docker engine has none of {string.Join(", ", baseImages)}";
        }
        catch (Exception failure)
        {
            // Any program could be listening at the Docker endpoint, so the exception can be of any type.
            why = WhyUnusable(endpoint, failure.GetBaseException());
        }
        return SimulatedChoice(why);

        async Task<string?> FirstLocalImageAsync(IReadOnlyList<string> images)
        {
            using var limit = new CancellationTokenSource(EngineTimeout);
            endpoint.RequirePipe();
            foreach (var image in images)
            {
                try
                {
                    await engine.Images.InspectImageAsync(image, limit.Token);
                    return image;
                }
                catch (DockerImageNotFoundException)
                {
                    // Try the next image.
                }
            }
            return null;
        }
    }

    private static string WhyUnusable(DockerEndpoint endpoint, Exception cause) => cause switch
    {
        SocketException { SocketErrorCode: SocketError.AccessDenied } => $"this user may not use the Docker engine at {endpoint}",
        not (SocketException or TimeoutException or OperationCanceledException) =>
            $"the Docker engine at {endpoint} cannot be used ({cause.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ')}); "
                + $"fix that, or {ChooseContextHint}",
        _ when endpoint is { Context: null, Address.Scheme: "unix" or "npipe" } => "no Docker engine answers",
        _ => $"no Docker engine answers at {endpoint}; start it, or {ChooseContextHint}",
    };

    // Returns the DNS records that the instances' user data writes to the private hosted zone at boot.
    private static Dictionary<string, string> PrivateNames(World world) => world.Do(() => world.Get<EcsModel>().Clusters
        .SelectMany(cluster => cluster.Instances)
        .Where(instance => instance.Slot.Length > 0)
        .DistinctBy(instance => (instance.Slot, instance.Cluster.Name))
        .ToDictionary(instance => $"{instance.Slot}.{instance.Cluster.Name}.internal", instance => instance.Spec.Address));

    private static HashSet<string> LiveTasks(World world) => world.Do(() => world.Get<EcsModel>().Clusters
        .SelectMany(cluster => cluster.Tasks.Values)
        .Where(task => task.LastStatus != EcsTaskStatus.Stopped)
        .Select(task => task.Arn)
        .Append(ContainerNetwork.NetworkTaskLabel)
        .ToHashSet());

    private static int VolumeGiB(World world, string volume) =>
        world.Do(() => world.Get<Inventory>().Volumes.Find(each => each.Id == volume)?.SizeGiB ?? 0);
}
