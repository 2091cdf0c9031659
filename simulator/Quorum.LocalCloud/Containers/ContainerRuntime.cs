using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Docker.DotNet;
using Docker.DotNet.Models;
using Quorum.LocalCloud.Faults;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Network;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// Runs tasks as containers on a real Docker engine, as the ECS agent would: pull by digest, create, start, watch, stop, remove. The
/// engine is asked outside the world's lock; what it answers is told inside it. After a restart of this process a launch finds its
/// container again by label and goes on with it.
/// </summary>
internal sealed class ContainerRuntime(
    World world,
    IDockerClient engine,
    Podman? podman,
    string worldId,
    ContainerNetwork network,
    Func<IReadOnlyDictionary<string, string>> privateNames,
    Func<string, int> volumeGiB
) : ITaskRuntime, IAsyncDisposable
{
    private static readonly TimeSpan HealthPoll = TimeSpan.FromSeconds(1),
        EngineLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan EndStop = TimeSpan.FromSeconds(20),
        LastWords = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, RunningContainer> _running = new();
    private readonly ConcurrentDictionary<string, bool> _forbidden = new();
    // Docker is unreliable when it disconnects and removes containers in parallel. Starting two at a time is enough for two processors.
    private readonly SemaphoreSlim _starts = new(2);
    private readonly SemaphoreSlim _networkStart = new(1);
    private readonly ImageLoader _images = new(world, engine);
    private readonly Dictionary<IPEndPoint, IDisposable> _routes = [];
    private readonly CancellationTokenSource _ending = new();
    private volatile bool _closing;

    public bool OmitsSecurityOptions { get; init; }

    public void Start(TaskLaunch launch, ITaskEvents events)
    {
        if (_closing) return;
        var container = new RunningContainer(launch, events);
        if (_running.TryAdd(launch.TaskArn, container)) container.Work = Task.Run(() => RunAsync(container));
        ArrangeRoutes();
    }

    public void Stop(string taskArn, TimeSpan stopTimeout)
    {
        if (_running.TryGetValue(taskArn, out var container)) _ = Task.Run(() => StopAsync(container, stopTimeout));
    }

    public void Kill(string taskArn)
    {
        if (_running.TryGetValue(taskArn, out var container)) _ = Task.Run(() => StopAsync(container, null));
    }

    /// <summary>A normal end takes the containers along; killed, this process finds them again at its next start.</summary>
    public async ValueTask DisposeAsync()
    {
        // From here on the model gets no events: it would start another task for each container that ends. The next process starts them
        // again.
        _closing = true;
        await Task.WhenAll(_running.Values.Select(container => StopAsync(container, EndStop)));
        await Task.WhenAll(_running.Values.Select(container => container.Work));
        await RemoveStraysAsync(keep: null);
        await SlotVolume.UnmountAllAsync(VolumesFolder, world.Log.Write);
        await _ending.CancelAsync();
        engine.Dispose();
    }

    private string VolumesFolder => Path.Combine(world.Folder, "volumes");

    public static bool IsEngineFailure(Exception e) =>
        e is DockerApiException or HttpRequestException or IOException or TimeoutException or OperationCanceledException
            or AggregateException { InnerException: SocketException };

    /// <summary>Starts the containers' network unless it runs. Containers of an earlier one could reach nobody, so they go.</summary>
    public async Task EnsureNetworkAsync()
    {
        await _networkStart.WaitAsync(_ending.Token);
        try
        {
            if (await network.FindContainerAsync(Limited()) is not null) return;
            await RemoveStraysAsync(keep: null);
            await network.StartAsync(Limited());
        }
        finally
        {
            _networkStart.Release();
        }
    }

    /// <summary>Opens the way to each node that has a task. A slot may have two for a while: one that ends, and one that waits.</summary>
    private void ArrangeRoutes() => world.Do(() =>
    {
        var wanted = _running.Values.Select(container => HttpAddressOf(container.Launch)).OfType<IPEndPoint>().ToHashSet();
        foreach (var address in _routes.Keys.Except(wanted).ToList())
            if (_routes.Remove(address, out var route)) route.Dispose();
        foreach (var address in wanted.Except(_routes.Keys).ToList())
            _routes[address] = world.Get<PrivateNetwork>().Open(address, cancellation => network.DialAsync(address, cancellation));
    });

    private static IPEndPoint? HttpAddressOf(TaskLaunch launch) =>
        launch.EntryPoint.Count == 0
        && IPEndPoint.TryParse($"{launch.Address}:{HttpPortOf(launch)}", out var address)
            ? address
            : null;

    private static string HttpPortOf(TaskLaunch launch) =>
        launch.FargatePort is { } port ? $"{port}" : launch.Environment.GetValueOrDefault("http.port", "9200");

    /// <summary>Removes this world's containers that belong to no task, such as those that a killed process left.</summary>
    /// <param name="keep">Null removes all.</param>
    public async Task RemoveStraysAsync(Func<IReadOnlySet<string>>? keep)
    {
        try
        {
            var found = await ListAsync();
            // Asked after the list: a task that came in between has no container in it.
            var live = keep?.Invoke();
            foreach (var stray in found.Where(container => live is null || !live.Contains(TaskArnOf(container))))
            {
                if (live is not null) world.Log.Write($"removing container {stray.Names?.FirstOrDefault()}, which belongs to no task");
                await RemoveAsync(stray.ID);
            }
        }
        catch (Exception gone) when (IsEngineFailure(gone))
        {
            world.Log.Write($"could not remove leftover containers: {gone.Message}");
        }
    }

    private async Task RunAsync(RunningContainer container)
    {
        var launch = container.Launch;
        try
        {
            container.Id = await FindAsync(launch) ?? await CreateAndStartAsync(launch);
            Tell(events => events.Running(launch.TaskArn), container);
            var refused = launch.Ulimits.Select(limit => limit.Name).Where(_forbidden.ContainsKey).ToList();
            if (refused.Count > 0) Tell(events => events.Limited(launch.TaskArn, refused), container);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token);
            var log = launch.Log is { } target
                ? new ContainerLog(world, engine, target, container.Id).FollowAsync(_ending.Token)
                : Task.CompletedTask;
            var health = launch.HealthCheck is null ? Task.CompletedTask : WatchHealthAsync(container, ended.Token);
            var wait = await engine.Containers.WaitContainerAsync(container.Id, _ending.Token);
            await ended.CancelAsync();
            await health;
            await Task.WhenAny(log, Task.Delay(LastWords));
            var reason = await ReasonAsync(container.Id, wait.StatusCode);
            await RemoveAsync(container.Id);
            _running.TryRemove(launch.TaskArn, out _);
            Tell(events => events.Exited(launch.TaskArn, (int)wait.StatusCode, reason), container);
        }
        catch (OperationCanceledException) when (_ending.IsCancellationRequested)
        {
            // this process ends; the container is adopted by the next one
        }
        catch (Exception failed) when (IsEngineFailure(failed) || failed is UnauthorizedAccessException or ContainerException)
        {
            world.Log.Write($"{launch.Slot}: {failed.Message}");
            _running.TryRemove(launch.TaskArn, out _);
            var reason = failed is ContainerException ? failed.Message : $"CannotStartContainerError: {failed.Message}";
            Tell(events => events.StartFailed(launch.TaskArn, reason), container);
        }
        ArrangeRoutes();
    }

    /// <summary>This world's containers; another checkout's are never touched.</summary>
    private Task<IList<ContainerListResponse>> ListAsync() => engine.Containers.ListContainersAsync(
        new()
        {
            All = true,
            Filters = new Dictionary<string, IDictionary<string, bool>>
            {
                ["label"] = new Dictionary<string, bool> { [$"{ContainerSpec.WorldLabel}={worldId}"] = true },
            },
        },
        Limited());

    // The engine lists only the containers that have our labels.
    private static string TaskArnOf(ContainerListResponse container) => container.Labels![ContainerSpec.TaskLabel];

    private async Task<string?> FindAsync(TaskLaunch launch) =>
        (await ListAsync()).FirstOrDefault(container => TaskArnOf(container) == launch.TaskArn)?.ID;

    private async Task<string> CreateAndStartAsync(TaskLaunch launch)
    {
        await _starts.WaitAsync(_ending.Token);
        try
        {
            await EnsureNetworkAsync();
            launch = launch with { Image = await _images.PullAsync(launch.Image, _ending.Token) };
            await PrepareVolumeAsync(launch.VolumePath, launch.VolumeId);
            if (OmitsSecurityOptions) launch = launch with { SecurityOptions = [] };
            launch = FolderVolume.AdjustSettings(launch, world.Folder);
            foreach (var folder in launch.Mounts.Select(launch.HostFolder).Where(folder => folder != launch.VolumePath).Distinct())
                await OwnAsync(folder);
            while (true)
            {
                var hosts = network.HostsFileMount(privateNames());
                var spec = ContainerSpec.For(launch, worldId, network.Container, hosts, _forbidden.Keys.ToHashSet());
                // Docker takes the host name from the network's container, and refuses another. Podman would invent one.
                if (podman is not null) spec.Hostname = ContainerNetwork.HostName;
                var created = await engine.Containers.CreateContainerAsync(spec, Limited());
                try
                {
                    await engine.Containers.StartContainerAsync(created.ID, new ContainerStartParameters(), Limited());
                    return created.ID;
                }
                catch (DockerApiException refused) when (ContainerSpec.ForbiddenUlimit(refused.Message, launch) is { } name)
                {
                    // This machine may not raise the limit: reported once, then left out.
                    if (!_forbidden.ContainsKey(name))
                        world.Log.Write($"ulimit {name} of {launch.Family} exceeds this machine's limit, so tasks use the engine default");
                    _forbidden[name] = true;
                    await RemoveAsync(created.ID);
                    var asked = spec.HostConfig!.Ulimits!.Select(limit => limit.Name).ToList();
                    if (asked.Count == 0)
                        throw new ContainerException(
                            $"CannotStartContainerError: the engine's default ulimit {name} is more than this machine allows; "
                                + "lower it (Podman: default_ulimits in containers.conf)");
                    // Podman uses its configured defaults only when no limit at all is asked for.
                    if (!asked.Contains(name)) asked.ForEach(other => _forbidden[other] = true);
                }
            }
        }
        finally
        {
            _starts.Release();
        }
    }

    // Like the instance's user data: the image's user must own the folder.
    private async Task PrepareVolumeAsync(string? folder, string volumeId)
    {
        if (folder is null) return;
        await SlotVolume.PrepareAsync(folder, volumeGiB(volumeId), world.Log.Write, _ending.Token);
        await OwnAsync(folder);
    }

    private static async Task OwnAsync(string? folder)
    {
        if (folder is null) return;
        Directory.CreateDirectory(folder);
        if (OperatingSystem.IsWindows()) return;
        var (exit, _) = await Tool.TryAsync("chown", ["1000:0", folder], CancellationToken.None);
        // What the node writes inherits this user's group, so that LocalDown --forget can delete it.
        // On macOS it always does, and only a member of the folder's group may set the bit.
        var inheritsGroup = OperatingSystem.IsMacOS() ? UnixFileMode.None : UnixFileMode.SetGroup;
        if (exit != 0) File.SetUnixFileMode(folder, (UnixFileMode)0b111_111_111 | inheritsGroup);
    }

    private async Task WatchHealthAsync(RunningContainer container, CancellationToken ended)
    {
        bool? last = null;
        try
        {
            while (true)
            {
                await Task.Delay(HealthPoll, ended);
                var state = (await engine.Containers.InspectContainerAsync(container.Id, ended)).State;
                if (podman is not null && container.Launch.HealthCheck is { } check)
                    await podman.CheckIfOverdueAsync(container.Id, state?.Health, check.Interval, DateTimeOffset.UtcNow, ended);
                bool? now = state?.Health?.Status switch { "healthy" => true, "unhealthy" => false, _ => null };
                if (now is null || now == last) continue;
                last = now;
                Tell(events => events.Health(container.Launch.TaskArn, now.Value), container);
            }
        }
        catch (Exception gone) when (IsEngineFailure(gone))
        {
            // the wait for the container's end tells the rest
        }
    }

    private async Task<string?> ReasonAsync(string id, long exitCode)
    {
        try
        {
            var state = (await engine.Containers.InspectContainerAsync(id, Limited())).State;
            if (state?.OOMKilled == true) return "OutOfMemoryError: Container killed due to memory usage";
            return exitCode != 0 && state?.Error is { Length: > 0 } error ? error : null;
        }
        catch (DockerApiException)
        {
            return null;
        }
    }

    /// <param name="timeout">Null: SIGKILL at once, as when the machine under it goes.</param>
    private async Task StopAsync(RunningContainer container, TimeSpan? timeout)
    {
        for (var i = 0; container.Id.Length == 0 && !container.Work.IsCompleted && i < 600; i++) await Task.Delay(100);
        if (container.Id.Length == 0) return;
        try
        {
            // The engine neither stops nor kills what a drill has paused.
            if ((await engine.Containers.InspectContainerAsync(container.Id, Limited())).State is { Paused: true })
                await engine.Containers.UnpauseContainerAsync(container.Id, Limited());
            if (timeout is { } grace)
                await engine.Containers.StopContainerAsync(container.Id, new() { WaitBeforeKillSeconds = (uint)grace.TotalSeconds });
            else
                await engine.Containers.KillContainerAsync(container.Id, new ContainerKillParameters { Signal = "SIGKILL" }, Limited());
        }
        catch (Exception gone) when (IsEngineFailure(gone))
        {
            world.Log.Write($"{container.Launch.Slot}: stop: {gone.Message}");
        }
    }

    private async Task RemoveAsync(string id)
    {
        try
        {
            await engine.Containers.RemoveContainerAsync(id, new() { Force = true, RemoveVolumes = true }, Limited());
        }
        catch (DockerApiException gone)
        {
            world.Log.Write($"remove {id[..12]}: {gone.Message}");
        }
    }

    private void Tell(Action<ITaskEvents> tell, RunningContainer container) => world.Do(() => { if (!_closing) tell(container.Events); });

    private CancellationToken Limited() => new CancellationTokenSource(EngineLimit).Token;

    private sealed class RunningContainer(TaskLaunch launch, ITaskEvents events)
    {
        public TaskLaunch Launch { get; } = launch;
        public ITaskEvents Events { get; } = events;
        public string Id { get; set; } = "";
        public Task Work { get; set; } = Task.CompletedTask;
    }
}
