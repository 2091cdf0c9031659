using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Certificates;
using Quorum.Foundation;
using Quorum.LocalCloud.Tests.Elasticsearch;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>Runs three simulated nodes with security enabled, and records the requests and responses.</summary>
internal sealed class RecordedCluster : IAsyncDisposable
{
    public const string Password = "aPasswordOfThisTest";

    private readonly string _ca;
    private readonly HttpMessageInvoker _superuser;

    public RecordedCluster(string version)
    {
        Nodes = new() { Version = version };
        using var ca = CertificateAuthority.Create("test", DateTimeOffset.UtcNow);
        var identity = ca.Issue("node", [], Nodes.Names.Select(name => IPAddress.Parse(Nodes.Address(name))), DateTimeOffset.UtcNow);
        Nodes.Secrets["QUORUM_TLS_CA"] = _ca = ca.CertificatePem;
        Nodes.Secrets["QUORUM_TLS_CERT"] = identity.CertificatePem;
        Nodes.Secrets["QUORUM_TLS_KEY"] = identity.KeyPem;
        Nodes.Secrets["ELASTIC_PASSWORD"] = Password;
        _superuser = LogIn("elastic");
        Client = new(_superuser, [.. Nodes.Names.Select(name => new Uri($"https://{Nodes.Address(name)}:9200"))], LongTimeouts.Client);
    }

    public SimulatedCluster Nodes { get; }

    public ElasticsearchClient Client { get; }

    public ConcurrentQueue<Exchange> Exchanges { get; } = new();

    public async Task StartAsync()
    {
        foreach (var name in Nodes.Names) await Nodes.StartAsync(name);
        foreach (var node in Client.Nodes)
            await NodeClient.UntilAsync(
                () => SendAsync(_superuser, node, "GET", "/_cluster/health?wait_for_nodes=3", null), answer => answer.Status == 200);
        // Discard the responses from startup, because they differ from run to run.
        Exchanges.Clear();
    }

    public HttpMessageInvoker LogIn(string user) =>
        new(new Recorder(Exchanges) { InnerHandler = DirectAccess.Create(_ca, new(user, Password), new Redaction()) });

    public HttpMessageInvoker LogInWithKey(string encoded)
    {
        var client = new HttpClient(DirectAccess.Create(_ca, credentials: null, new Redaction()));
        client.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"ApiKey {encoded}");
        return client;
    }

    /// <param name="login">The logged-in client to use, or null for the superuser.</param>
    public Task<NodeAnswer> SendAsync(string method, string target, string? body = null, HttpMessageInvoker? login = null) =>
        SendAsync(login ?? _superuser, Client.Nodes[0], method, target, body);

    public async Task MustSendAsync(string method, string target, string? body = null)
    {
        var answer = await SendAsync(method, target, body);
        Assert.True(answer.Status < 300, $"{method} {target}: {answer}");
    }

    public async ValueTask DisposeAsync()
    {
        _superuser.Dispose();
        await Nodes.DisposeAsync();
    }

    private static async Task<NodeAnswer> SendAsync(HttpMessageInvoker login, Uri node, string method, string target, string? body)
    {
        using var request = new HttpRequestMessage(new(method), new Uri(node, target));
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await login.SendAsync(request, default);
        return new((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private sealed class Recorder(ConcurrentQueue<Exchange> exchanges) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
            var response = await base.SendAsync(request, cancellationToken);
            var answer = await response.Content.ReadAsStringAsync(cancellationToken);
            exchanges.Enqueue(new(request.Method.Method, request.RequestUri!.PathAndQuery, body, (int)response.StatusCode, answer));
            return response;
        }
    }
}
