using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Resources;

namespace Quorum.Scenarios.Interruptions.Ends;

/// <summary>Queries the running nodes as the user <c>elastic</c>, without using the client code under test.</summary>
internal sealed class Nodes : IDisposable
{
    private readonly HttpClient _http;
    private readonly string _elasticAuthorization;

    public Nodes(Lab lab, IReadOnlyDictionary<string, string> parameters)
    {
        var settings = lab.Settings;
        var simulated = lab.World.Get<SimulatedNodes>();
        Names = new(settings.ParameterPath, settings.ClusterName);
        Addresses = lab.World.Get<Inventory>().Instances
            .Where(instance => instance.Runs && simulated.Node(instance.Slot) is { HttpOpen: true })
            .OrderBy(instance => instance.Slot, StringComparer.Ordinal)
            .ToDictionary(instance => instance.Slot, instance => instance.Address);

        _http = new(HttpTransport.TestOverride!(parameters.GetValueOrDefault(Names.TrustedCas)));
        _elasticAuthorization = BasicAuth($"elastic:{parameters.GetValueOrDefault(Names.ElasticPassword)}");
    }

    public SecretNames Names { get; }

    /// <summary>The nodes' addresses, by slot name.</summary>
    public Dictionary<string, string> Addresses { get; }

    public static string BasicAuth(string login) => $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}";

    /// <exception cref="HttpRequestException">The node does not respond, or returns an error.</exception>
    public async Task<JsonNode> GetAsync(string path, string? slot = null)
    {
        using var answer = await SendAsync(slot ?? Addresses.Keys.First(), path, _elasticAuthorization);
        var text = await answer.Content.ReadAsStringAsync();
        if (!answer.IsSuccessStatusCode) throw new HttpRequestException($"GET {path}: {text}");

        return JsonNode.Parse(text)!;
    }

    /// <summary>Returns how many of the nodes accept these credentials.</summary>
    public async Task<int> CountAcceptingAsync(string authorization)
    {
        var accepting = 0;
        foreach (var slot in Addresses.Keys)
        {
            using var answer = await SendAsync(slot, "/_security/_authenticate", authorization);
            if (answer.IsSuccessStatusCode) accepting++;
        }
        return accepting;
    }

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> SendAsync(string slot, string path, string authorization)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{Addresses[slot]}:9200{path}");
        request.Headers.TryAddWithoutValidation("Authorization", authorization);
        return await _http.SendAsync(request);
    }
}
