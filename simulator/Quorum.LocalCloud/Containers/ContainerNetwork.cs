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
/// The network of one embedded AWS's containers: the loopback of an idle container, which they all join. So they need no address and no
/// port of this machine, and the engine may run in a virtual machine. Connections go in over the engine's socket, unless this
/// process may enter that network.
/// </summary>
/// <param name="folder">Takes the files that play the private DNS zone.</param>
/// <param name="image">Any image with bash.</param>
internal sealed class ContainerNetwork(IDockerClient engine, string worldId, string folder, string image)
{
    /// <summary>Stands in the label of the idle container, where others have their task.</summary>
    public const string NoTask = "network";

    public const string HostName = "quorum";

    private const int NameBytes = 8;

    /// <summary>Starting a shell is expensive, and most attempts go to nodes that are still starting.</summary>
    private readonly ConcurrentQueue<ShellConnection> _unused = new();

    private Task<NetworkNamespace?>? _inside;

    public bool MayEnter { get; init; } = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess;

    public string Container { get; } = $"quorum-network-{worldId}";

    /// <returns>The idle container, with its process on the engine's machine; null when it does not run.</returns>
    public async Task<(string Id, long Pid)?> FindAsync(CancellationToken cancellation)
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

    /// <returns>The file of the network's namespace; null when this process cannot enter it.</returns>
    public async Task<string?> NamespaceFileAsync(CancellationToken cancellation)
    {
        if (!MayEnter || await FindAsync(cancellation) is not var (id, pid)) return null;

        // The number may be one of a virtual machine, and mean another process here.
        var groups = $"/proc/{pid}/cgroup";
        var isHere = File.Exists(groups) && (await File.ReadAllTextAsync(groups, cancellation)).Contains(id, StringComparison.Ordinal);
        return isHere ? $"/proc/{pid}/ns/net" : null;
    }

    /// <exception cref="DockerApiException">The engine cannot run the image, or does not see this machine's files.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        while (_unused.TryDequeue(out var shell)) await shell.DisposeAsync();
        var idle = new CreateContainerParameters
        {
            Name = Container,
            Image = image,
            Hostname = HostName,
            Entrypoint = ["sleep", "infinity"],
            StopSignal = "SIGKILL",
            Labels = new Dictionary<string, string> { [ContainerSpec.WorldLabel] = worldId, [ContainerSpec.TaskLabel] = NoTask },
            HostConfig = new() { NetworkMode = "none", Mounts = [Hosts(new Dictionary<string, string>())] },
        };
        await engine.Containers.CreateContainerAsync(idle, cancellation);
        await engine.Containers.StartContainerAsync(Container, new ContainerStartParameters(), cancellation);
        _inside = null;
    }

    /// <summary>A container's <c>/etc/hosts</c>. The JVM wants its own host name to resolve, as an instance's does in its VPC.</summary>
    /// <param name="privateNames">Name → address.</param>
    public Mount Hosts(IReadOnlyDictionary<string, string> privateNames)
    {
        var lines = privateNames.Select(pair => $"{pair.Value} {pair.Key}\n").Order(StringComparer.Ordinal);
        var content = Encoding.UTF8.GetBytes($"127.0.0.1 localhost {HostName}\n{string.Concat(lines)}");
        // Named by its content and never changed: a virtual machine may see a change late.
        var file = Path.Combine(folder, $"hosts-{Convert.ToHexStringLower(SHA256.HashData(content).AsSpan(0, NameBytes))}");
        lock (_unused)
        {
            if (!File.Exists(file)) OwnFile.Write(file, content);
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, (UnixFileMode)0b110_100_100);
        }
        return new() { Type = "bind", Source = file, Target = "/etc/hosts", ReadOnly = true };
    }

    /// <exception cref="SocketException">Nothing listens there, or the engine does not answer.</exception>
    public async Task<Stream> DialAsync(IPEndPoint address, CancellationToken cancellation)
    {
        var entering = _inside ??= EnterAsync();
        var inside = await entering.WaitAsync(cancellation);
        var connection = inside is not null
            ? await inside.TryDialAsync(address, cancellation)
            : await TryAsync(address, keep: true, cancellation);
        return connection ?? throw new SocketException((int)SocketError.ConnectionRefused);
    }

    /// <summary>Connects and hangs up, as a health check does.</summary>
    public async Task<bool> AcceptsAsync(IPEndPoint address, CancellationToken cancellation)
    {
        if (await TryAsync(address, keep: false, cancellation) is not { } shell) return false;
        _unused.Enqueue(shell);
        return true;
    }

    private async Task<NetworkNamespace?> EnterAsync()
    {
        try
        {
            return await NamespaceFileAsync(CancellationToken.None) is { } file ? NetworkNamespace.Open(file) : null;
        }
        catch (Exception gone) when (ContainerRuntime.IsEngineFailure(gone))
        {
            return null;
        }
    }

    private async Task<ShellConnection?> TryAsync(IPEndPoint address, bool keep, CancellationToken cancellation)
    {
        ShellConnection? shell = null;
        try
        {
            if (!_unused.TryDequeue(out shell)) shell = await ShellConnection.StartAsync(engine, Container, cancellation);
            if (await shell.ConnectAsync(address, keep, cancellation)) return shell;
            _unused.Enqueue(shell);
        }
        catch (Exception gone) when (ContainerRuntime.IsEngineFailure(gone))
        {
            if (shell is not null) await shell.DisposeAsync();
            cancellation.ThrowIfCancellationRequested();
        }
        return null;
    }
}
