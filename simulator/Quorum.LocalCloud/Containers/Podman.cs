using System.Net.Sockets;
using Docker.DotNet.Models;

namespace Quorum.LocalCloud.Containers;

/// <summary>Runs health checks through Podman's native API, because its Docker-compatible API cannot start them.</summary>
internal sealed class Podman(string socketPath)
{
    public const string HealthCheckNote = "Podman runs no health checks without systemd, so the embedded AWS runs overdue checks itself";

    /// <returns>Null if the engine is not Podman.</returns>
    public static Podman? Of(VersionResponse version, Uri endpoint) =>
        endpoint.Scheme == "unix" && (version.Components ?? []).Any(part => part.Name == "Podman Engine") ? new(endpoint.LocalPath) : null;

    /// <summary>Runs the container's health check if Podman has not done so in time. The result shows in the container's state.</summary>
    public async Task CheckIfOverdueAsync(string id, Health? health, TimeSpan interval, DateTimeOffset now, CancellationToken cancellation)
    {
        // Wait slightly longer than the interval, so that a systemd timer, if there is one, can run the health check first.
        if (health?.Log is [.., var last] && now - last.End.ToUniversalTime() < interval + TimeSpan.FromSeconds(2)) return;
        using var http = Client();
        using var _ = await http.GetAsync($"containers/{id}/healthcheck", cancellation);
    }

    private HttpClient Client() => new(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync })
    {
        BaseAddress = new("http://podman/v4.0.0/libpod/"),
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
