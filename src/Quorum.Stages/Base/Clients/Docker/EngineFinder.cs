using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Docker.DotNet;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Docker;

/// <summary>An engine that answered.</summary>
/// <param name="Address">E.g. <c>unix:///var/run/docker.sock</c>.</param>
internal sealed record DockerEngine(IDockerClient Client, string Address) : IDisposable
{
    public string Name => $"Docker Engine at {Address}";

    public void Dispose() => Client.Dispose();
}

/// <summary>Finds the Docker engine that builds and pushes the image. The local profile also works without one.</summary>
/// <param name="host">Null for the environment's DOCKER_HOST.</param>
internal sealed class EngineFinder(string? host = null)
{
    private const string HostVariable = "DOCKER_HOST";
    private const string TlsRemedy =
        "Check DOCKER_HOST. For TLS, set DOCKER_TLS_VERIFY=1, and DOCKER_CERT_PATH to the folder with ca.pem, cert.pem and key.pem.";

    private static readonly TimeSpan RegistryLimit = TimeSpan.FromSeconds(3);

    private readonly string _host = host ?? RunEnvironment.Get(HostVariable) ?? "";

    /// <summary>For the embedded AWS: there an engine is optional, unless tasks must run as containers.</summary>
    /// <returns>No engine when none can build the image, and why.</returns>
    /// <exception cref="StageException">An engine is needed and none is usable.</exception>
    public async Task<(DockerEngine? Engine, string? WhyNone)> FindAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        if (settings is { LocalRuntime: "containers", AreOfKibana: false }) return (await DockerAsync(cancellation), null);
        if (settings.LocalRuntime == "simulated") return (null, "the nodes are simulated");
        try
        {
            var engine = await DockerAsync(cancellation);
            // LocalUp has pulled Kibana's image if it can be had.
            var pulls = !settings.AreOfKibana;
            if (await CanHaveAsync(engine, settings.BaseImage, pulls, cancellation)) return (engine, null);
            engine.Dispose();
            var lacks = $"the Docker engine at {engine.Address} does not have {settings.BaseImage}";
            return (null, pulls ? $"{lacks} and cannot reach its registry" : lacks);
        }
        catch (StageException error)
        {
            return (null, error.Message.TrimEnd('.'));
        }
    }

    /// <summary>The engine that DOCKER_HOST, the current Docker context or the default socket names.</summary>
    /// <exception cref="StageException">None is usable; the message names the one that was asked and its answer.</exception>
    public async Task<DockerEngine> DockerAsync(CancellationToken cancellation)
    {
        DockerEndpoint endpoint;
        DockerClient client;
        try
        {
            endpoint = DockerEndpoint.Read(_host, RunEnvironment.Get);

            // This is Testcontainers' fork of Docker.DotNet, because the original can hang for ever on a truncated progress message.
            client = new DockerClientBuilder().WithEndpoint(endpoint.Address).WithAuthProvider(new LoopbackPush(endpoint.Tls)).Build();
        }
        catch (Exception error) when (_host.Length == 0)
        {
            throw new StageException(
                $"Docker's current context cannot be used: {error.Message}",
                $"Choose another context with {ShellCommand.Of("docker context use")}, or set {HostVariable} (ssh:// is not supported).",
                error);
        }
        catch (Exception error)
        {
            throw new StageException(
                $"{HostVariable}={_host} cannot be used: {error.Message}",
                $"Check that {HostVariable} has the form unix:///var/run/docker.sock or tcp://host:port (ssh:// is not supported). "
                    + "For TLS, check the files in DOCKER_CERT_PATH.",
                error);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(DockerEndpoint.ResponseTimeout);
        try
        {
            endpoint.RequirePipe();
            await client.System.GetVersionAsync(limit.Token);
            return new(client, $"{endpoint}");
        }
        catch (Exception error)
        {
            client.Dispose();
            cancellation.ThrowIfCancellationRequested();

            var failure = Explain($"{endpoint}", error);
            var isDown = error.GetBaseException() is SocketException { SocketErrorCode: not SocketError.AccessDenied };
            if (endpoint.Context is null || !isDown) throw failure;
            throw new StageException(
                failure.Message, $"Start that engine, or choose another with {ShellCommand.Of("docker context use")}.", error);
        }
    }

    internal static StageException Explain(string address, Exception error)
    {
        var (what, wayOut) = (error.GetBaseException(), error) switch
        {
            (SocketException { SocketErrorCode: SocketError.AccessDenied }, _) => (
                $"This user has no permission to use the Docker engine at {address}.",
                "Add the user to the group docker, or set DOCKER_HOST to an engine of your own."),
            (SocketException { SocketErrorCode: SocketError.ConnectionRefused }, _) => (
                $"The Docker engine at {address} is not running.",
                $"Start it ({ShellCommand.Of("systemctl start docker")}), or set DOCKER_HOST."),
            (_, OperationCanceledException) => (
                $"The Docker engine at {address} did not respond within {DockerEndpoint.ResponseTimeout.TotalSeconds:0} s.",
                "Check DOCKER_HOST and the engine's load."),
            (var cause, AuthenticationException) => ($"TLS to the Docker engine at {address} failed: {cause.Message}", TlsRemedy),
            (_, DockerApiException { StatusCode: HttpStatusCode.BadRequest }) => (
                $"The Docker engine at {address} refused the request, and may require TLS.", TlsRemedy),
            (_, HttpRequestException) => ($"There is no Docker engine at {address}.", "Install and start Docker, or set DOCKER_HOST."),
            _ => ($"The server at {address} is not a Docker engine: {error.Message}", "Check DOCKER_HOST."),
        };
        return new(what, wayOut, error);
    }

    // The image must be there, or its registry reachable. The build pulls it and shows the progress.
    private static async Task<bool> CanHaveAsync(DockerEngine engine, string image, bool pulls, CancellationToken cancellation)
    {
        try
        {
            await engine.Client.Images.InspectImageAsync(image, cancellation);
            return true;
        }
        catch (DockerApiException)
        {
            if (!pulls) return false;
        }

        try
        {
            using var http = new HttpClient(CaBundle.Handler()) { Timeout = RegistryLimit };
            using var answer = await http.GetAsync(new Uri($"https://{PublicRegistry.Split(image).Host}/v2/"), cancellation);
            return answer.StatusCode is HttpStatusCode.OK or HttpStatusCode.Unauthorized;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return false;
        }
    }
}
