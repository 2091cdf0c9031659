using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Ssm;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Kibana;

/// <summary>
/// The Elasticsearch client of a simulated Kibana. It connects over the private network, using the CA certificates and the service token
/// that the task was started with.
/// </summary>
internal sealed class KibanaNodes : IDisposable
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http;
    private readonly Uri[] _hosts;
    private readonly AuthenticationHeaderValue? _token;
    private bool _isMigrated;

    public KibanaNodes(World world, TaskLaunch launch)
    {
        Version = Version.Parse(launch.ImageConfig.Labels["org.opencontainers.image.version"]);
        _hosts = JsonSerializer.Deserialize<Uri[]>(launch.Environment["QUORUM_HOSTS"])!;
        _token = launch.Secrets.TryGetValue("QUORUM_TOKEN", out var token) ? new("Bearer", token) : null;
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        var caPem = launch.Secrets.GetValueOrDefault("QUORUM_TLS_CA", "");
        trust.CustomTrustStore.ImportFromPem(caPem);
        var handler = world.Options.Machine?.CreateHandler(caPem, Resolve) ?? new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { CertificateChainPolicy = trust },
            ConnectCallback = async (context, cancellation) => await world.Get<PrivateNetwork>().ConnectAsync(
                new(IPAddress.Parse(Resolve(context.DnsEndPoint.Host)), context.DnsEndPoint.Port), cancellation),
        };
        _http = new(handler) { Timeout = world.Options.Machine is null ? ResponseTimeout : Timeout.InfiniteTimeSpan };

        string Resolve(string host) =>
            world.Do(() => KnownNames().FirstOrDefault(node => node.Name == host).Address)
            ?? throw new HttpRequestException(HttpRequestError.NameResolutionError, $"{host} was not found");
        IEnumerable<(string Name, string Address)> KnownNames() =>
            world.Get<Inventory>().Sites.SelectMany(site => BastionShell.Nodes(world, site));
    }

    public Version Version { get; }

    public bool HasSecurity => _token is not null;

    /// <summary>Checks that Kibana can use the cluster, and creates Kibana's index as a saved object migration would.</summary>
    /// <returns>The reason why Kibana is unavailable, or null if Kibana is available.</returns>
    public async Task<string?> FindProblemAsync(CancellationToken cancellation)
    {
        var (status, answer) = await SendAsync(HttpMethod.Get, "/_nodes?filter_path=nodes.*.version,nodes.*.name", _token, cancellation);
        if (status != HttpStatusCode.OK) return $"Unable to retrieve version information from Elasticsearch nodes. {Reason(answer)}";
        var incompatible = from node in answer["nodes"]!.AsObject()
                           let version = Version.Parse($"{node.Value!["version"]}")
                           where version.Major != Version.Major || version.Minor < Version.Minor
                           select $"v{version} @ {node.Value!["name"]}";
        if (string.Join(", ", incompatible) is { Length: > 0 } nodes) return $"Kibana v{Version} is incompatible with these nodes: {nodes}";
        if (_isMigrated) return null;
        (status, answer) = await SendAsync(HttpMethod.Put, $"/.kibana_{Version}_001", _token, cancellation);
        _isMigrated = status == HttpStatusCode.OK || $"{answer["error"]?["type"]}" == "resource_already_exists_exception";
        return _isMigrated ? null : $"The saved objects cannot be migrated. {Reason(answer)}";
    }

    /// <summary>
    /// Sends a request to the cluster. After a 401 or 503 response, tries the next node, because a node that has not joined the cluster yet
    /// rejects every login.
    /// </summary>
    /// <returns>The last response, or status 503 if no node responds.</returns>
    public async Task<(HttpStatusCode Status, JsonNode Answer)> SendAsync(
        HttpMethod method, string path, AuthenticationHeaderValue? login, CancellationToken cancellation)
    {
        var lastError = "no Elasticsearch hosts are configured";
        (HttpStatusCode Status, JsonNode Answer)? lastResponse = null;
        foreach (var host in _hosts)
        {
            try
            {
                using var request = new HttpRequestMessage(method, new Uri(host, path)) { Headers = { Authorization = login } };
                using var response = await _http.SendAsync(request, cancellation);
                lastResponse = (response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync(cancellation))!);
                if (response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.ServiceUnavailable)) break;
            }
            catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();
                lastError = $"{host.Host}: {failure.GetBaseException().Message}";
            }
        }
        return lastResponse
            ?? (HttpStatusCode.ServiceUnavailable, new JsonObject { ["error"] = new JsonObject { ["reason"] = lastError } });
    }

    public static string Reason(JsonNode answer) => $"{(answer["error"] as JsonObject)?["reason"]}";

    public void Dispose() => _http.Dispose();
}
