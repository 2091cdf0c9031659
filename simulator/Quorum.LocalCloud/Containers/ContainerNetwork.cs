using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Docker.DotNet;
using Docker.DotNet.Models;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// The network shared by the containers of one embedded AWS. All containers use the loopback interface of one idle container, so they need
/// no host address or port, and the Docker engine can run in a virtual machine. This process connects to them directly if it can enter
/// their network namespace, and otherwise through the engine's socket.
/// </summary>
/// <param name="hostsFolder">The folder for the hosts files that simulate the private DNS zone.</param>
/// <param name="image">Any image with bash.</param>
internal sealed class ContainerNetwork(IDockerClient engine, string worldId, string hostsFolder, string image)
{
    /// <summary>The value of the task label on the idle network container, which belongs to no ECS task.</summary>
    public const string NetworkTaskLabel = "network";

    public const string HostName = "quorum";

    private const int FileNameHashBytes = 8;

    /// <summary>
    /// Idle shells, kept for reuse. Starting a shell is slow, and most connection attempts go to nodes that are still starting.
    /// </summary>
    private readonly ConcurrentQueue<ShellConnection> _idleShells = new();

    private Task<NetworkNamespace?>? _networkNamespace;

    public bool MayEnterNamespace { get; init; } = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess;

    public string Container { get; } = $"quorum-network-{worldId}";

    /// <returns>The idle container's ID and its process ID on the Docker host, or null if the container is not running.</returns>
    public async Task<(string Id, long Pid)?> FindContainerAsync(CancellationToken cancellation)
    {
        try
        {
            var found = await engine.Containers.InspectContainerAsync(Container, cancellation);
            return found.State is { Running: true } state ? (found.ID, state.Pid) : null;
        }
        catch (DockerContainerNotFoundException)
        {
            return null;
        }
    }

    /// <returns>The path of the network namespace file, or null if this process cannot enter the namespace.</returns>
    public async Task<string?> NamespaceFileAsync(CancellationToken cancellation)
    {
        if (!MayEnterNamespace || await FindContainerAsync(cancellation) is not var (id, pid)) return null;

        // If the engine runs in a virtual machine, the same process ID can belong to an unrelated process on this machine.
        var cgroupFile = $"/proc/{pid}/cgroup";
        var isOnThisHost = File.Exists(cgroupFile)
            && (await File.ReadAllTextAsync(cgroupFile, cancellation)).Contains(id, StringComparison.Ordinal);
        return isOnThisHost ? $"/proc/{pid}/ns/net" : null;
    }

    /// <exception cref="DockerApiException">The engine cannot run the image, or cannot access this machine's files.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        while (_idleShells.TryDequeue(out var shell)) await shell.DisposeAsync();
        var idleContainer = new CreateContainerParameters
        {
            Name = Container,
            Image = image,
            Hostname = HostName,
            Entrypoint = ["sleep", "infinity"],
            StopSignal = "SIGKILL",
            Labels = new Dictionary<string, string> { [ContainerSpec.WorldLabel] = worldId, [ContainerSpec.TaskLabel] = NetworkTaskLabel },
            HostConfig = new() { NetworkMode = "none", Mounts = [HostsFileMount(new Dictionary<string, string>())] },
        };
        await engine.Containers.CreateContainerAsync(idleContainer, cancellation);
        await engine.Containers.StartContainerAsync(Container, new ContainerStartParameters(), cancellation);
        _networkNamespace = null;
    }

    /// <summary>
    /// Returns the mount for a container's <c>/etc/hosts</c>. The JVM needs its own host name to resolve, as it does in a VPC.
    /// </summary>
    /// <param name="addressesByName">The IP address of each private DNS name.</param>
    public Mount HostsFileMount(IReadOnlyDictionary<string, string> addressesByName)
    {
        var lines = addressesByName.Select(pair => $"{pair.Value} {pair.Key}\n").Order(StringComparer.Ordinal);
        var content = Encoding.UTF8.GetBytes($"127.0.0.1 localhost {HostName}\n{string.Concat(lines)}");
        // The file is named after its content hash and never modified, because a virtual machine may see modifications late.
        var file = Path.Combine(hostsFolder, $"hosts-{Convert.ToHexStringLower(SHA256.HashData(content).AsSpan(0, FileNameHashBytes))}");
        lock (_idleShells)
        {
            if (!File.Exists(file)) OwnFile.Write(file, content);
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, (UnixFileMode)0b110_100_100);
        }
        return new() { Type = "bind", Source = file, Target = "/etc/hosts", ReadOnly = true };
    }

    /// <exception cref="SocketException">Nothing listens at the address, or the Docker engine does not respond.</exception>
    public async Task<Stream> DialAsync(IPEndPoint address, CancellationToken cancellation)
    {
        var namespaceTask = _networkNamespace ??= OpenNamespaceAsync();
        var networkNamespace = await namespaceTask.WaitAsync(cancellation);
        var connection = networkNamespace is not null
            ? await networkNamespace.TryDialAsync(address, cancellation)
            : await TryConnectViaShellAsync(address, keepOpen: true, cancellation);
        return connection ?? throw new SocketException((int)SocketError.ConnectionRefused);
    }

    /// <summary>Opens a connection and closes it immediately, like a TCP health check.</summary>
    public async Task<bool> AcceptsConnectionsAsync(IPEndPoint address, CancellationToken cancellation)
    {
        if (await TryConnectViaShellAsync(address, keepOpen: false, cancellation) is not { } shell) return false;
        _idleShells.Enqueue(shell);
        return true;
    }

    private async Task<NetworkNamespace?> OpenNamespaceAsync()
    {
        try
        {
            return await NamespaceFileAsync(CancellationToken.None) is { } file ? NetworkNamespace.Open(file) : null;
        }
        catch (Exception failure) when (ContainerRuntime.IsEngineFailure(failure))
        {
            return null;
        }
    }

    private async Task<ShellConnection?> TryConnectViaShellAsync(IPEndPoint address, bool keepOpen, CancellationToken cancellation)
    {
        ShellConnection? shell = null;
        try
        {
            if (!_idleShells.TryDequeue(out shell)) shell = await ShellConnection.StartAsync(engine, Container, cancellation);
            if (await shell.ConnectAsync(address, keepOpen, cancellation)) return shell;
            _idleShells.Enqueue(shell);
        }
        catch (Exception failure) when (ContainerRuntime.IsEngineFailure(failure))
        {
            if (shell is not null) await shell.DisposeAsync();
            cancellation.ThrowIfCancellationRequested();
        }
        return null;
    }
}
