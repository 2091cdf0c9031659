using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Amazon;
using Amazon.Runtime;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Foundation;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Testing.Machine;

/// <summary>
/// Routes this process's calls to the embedded AWS and its nodes in memory. It simulates a killed runner by never completing that runner's
/// calls.
/// </summary>
internal sealed class MemoryNetwork(VirtualClock clock) : IMachine
{
    /// <summary>The delay for each request of the write proof's clients, which would otherwise use most of the CPU time.</summary>
    private static readonly TimeSpan ProofLatency = TimeSpan.FromMilliseconds(400);

    private readonly Dictionary<string, Node> _nodes = [];
    private readonly Dictionary<(string Cas, string Certificate, string Host), (DateTimeOffset From, DateTimeOffset Until)>
        _verifiedCertificates = [];
    private readonly Dictionary<string, Func<string>> _balancers = [];
    private readonly Dictionary<int, MemoryServer> _clouds = [];

    public TimeProvider Time => clock;

    public NetworkConditions Conditions { get; private set; } = new(clock);

    public void Install()
    {
        HttpTransport.TestOverride = caPem => CreateHandler(caPem, resolve: null);
        Conditions = new(clock);
        AWSConfigs.HttpClientFactory = new SdkClients(new(CreateHandler(caPem: null, resolve: null)));

        // Signatures are checked against the real clock, so the SDK must not adopt the virtual time of the responses.
        AWSConfigs.CorrectForClockSkew = false;
    }

    public void Uninstall()
    {
        HttpTransport.TestOverride = null;
        AWSConfigs.HttpClientFactory = null;
        AWSConfigs.CorrectForClockSkew = true;
    }

    public void AddServer(IServiceCollection services, int port)
    {
        var server = _clouds[port] = new(port);
        services.AddSingleton<IServer>(server).AddSingleton<IHostLifetime>(server);
    }

    public IDisposable OpenNode(string address, IReadOnlyList<X509Certificate2> certificates, RequestDelegate serve)
    {
        _nodes[address] = new(certificates, serve);
        return new Route(() => _nodes.Remove(address));
    }

    public IDisposable OpenBalancer(string address, Func<string> chooseNode)
    {
        _balancers[address] = chooseNode;
        return new Route(() => _balancers.Remove(address));
    }

    public HttpMessageHandler CreateHandler(string? caPem, Func<string, string>? resolve) => new Handler(this, caPem, resolve);

    private static Task HangForever() => new TaskCompletionSource().Task;

    private static bool IsWriteProofRequest(HttpRequestMessage request) =>
        request.RequestUri!.AbsolutePath.Split('/') is [_, var index, "_create" or "_doc", _]
        && index.StartsWith(WriterProof.IndexPrefix, StringComparison.Ordinal);

    private async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, string host, string? caPem, CancellationToken cancellation)
    {
        var runner = Runner.Current;
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellation);
        if (IsWriteProofRequest(request)) await clock.Delay(ProofLatency, cancellation);
        if (runner is { IsDead: true }) await HangForever();

        cancellation.ThrowIfCancellationRequested();
        var serve = Connect(request.RequestUri!, host, caPem);
        if (Conditions.Throttle(request, body) is { } throttled) return throttled;

        Conditions.DropShardStatistics(request);
        var write = Write.Of(request, body);
        if (write is { IsAChange: true, IsRepetitive: false }) clock.LastChange = clock.Now;
        if (write is not null && runner?.TrySend(write) == false) await HangForever();
        if (write is { IsRepetitive: false } && runner?.WriteLatency is { } latency) await clock.Delay(latency, cancellation);

        try
        {
            var answer = await Exchange.RunAsync(request, body, serve, cancellation);
            await Conditions.SimulateTransferAsync(request, body, answer, cancellation);
            return answer;
        }
        finally
        {
            if (runner is { IsDead: true }) await HangForever();
        }
    }

    private Func<IFeatureCollection, Task> Connect(Uri uri, string host, string? caPem)
    {
        if (_clouds.TryGetValue(uri.Port, out var cloud)) return cloud.Serve ?? throw ConnectionRefused();
        if (_balancers.TryGetValue(host, out var chooseNode)) host = chooseNode();

        var node = _nodes.GetValueOrDefault(host) ?? throw ConnectionRefused();
        if (TlsFailureReason(caPem, node.Certificates, uri) is { } why)
            throw new HttpRequestException(HttpRequestError.SecureConnectionError, why);

        return features => node.Serve(new DefaultHttpContext(features));

        static HttpRequestException ConnectionRefused() => new(
            HttpRequestError.ConnectionError,
            "Connection refused",
            new SocketException((int)SocketError.ConnectionRefused));
    }

    /// <summary>
    /// Returns why a TLS handshake would fail, or null. In-memory connections are not encrypted, but the node's certificate is validated as
    /// on a real connection.
    /// </summary>
    private string? TlsFailureReason(string? caPem, IReadOnlyList<X509Certificate2> chain, Uri node)
    {
        if (node.Scheme != Uri.UriSchemeHttps) return chain is [] ? null : "the node speaks only TLS";
        if (caPem is null || chain is not [var leaf, ..]) return "TLS has failed";

        var key = (caPem, leaf.Thumbprint, node.Host);
        if (_verifiedCertificates.TryGetValue(key, out var validity) && validity.From <= clock.Now && clock.Now < validity.Until)
            return null;

        var roots = new X509Certificate2Collection();
        roots.ImportFromPem(caPem);
        var why = CertificateCheck.WhyRefused(leaf, [.. chain.Skip(1)], roots, leaf.MatchesHostname(node.Host), clock.Now);
        if (why is null) _verifiedCertificates[key] = (clock.Now, chain.Concat(roots).Min(each => each.NotAfter).ToUniversalTime());
        return why;
    }

    private sealed record Node(IReadOnlyList<X509Certificate2> Certificates, RequestDelegate Serve);

    private sealed record Route(Action Close) : IDisposable
    {
        public void Dispose() => Close();
    }

    private sealed class Handler(MemoryNetwork network, string? caPem, Func<string, string>? resolve) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var host = request.RequestUri!.Host;
            return network.SendAsync(request, resolve?.Invoke(host) ?? host, caPem, cancellationToken);
        }
    }

    private sealed class SdkClients : HttpClientFactory
    {
        private readonly HttpClient _shared;

        public SdkClients(HttpClient shared)
        {
            _shared = shared;
            _shared.Timeout = Timeout.InfiniteTimeSpan;
        }

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _shared;

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
    }
}
