using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Elasticsearch;

namespace Quorum.Tests.Base.Clients.Access;

public sealed class DirectAccessTests
{
    private static readonly X509Certificate2 Ca = Authority("CN=quorum test CA"), OtherCa = Authority("CN=another CA");

    [Fact]
    public async Task Https_CertificateOfOurCa_IsTrusted()
    {
        using var node = Node(Leaf(Ca, "127.0.0.1", 30));
        Assert.Equal("es-a1", (await Client(node, Ca.ExportCertificatePem()).RootAsync(default)).Name);
    }

    [Fact]
    public async Task Connection_ResetAsSoonAsItIsMade_FailsAsAnyRequestDoes()
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        using var http = new HttpClient(DirectAccess.Create(ConnectAsync, null, null, Redaction.Shared, connectsAnew: true));

        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"https://{node.LocalEndpoint}"));

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(context.DnsEndPoint, cancellation);
            var stream = new NetworkStream(socket, ownsSocket: true);
            using (var accepted = await node.AcceptSocketAsync(cancellation)) accepted.LingerState = new(enable: true, seconds: 0);

            // The socket becomes readable when the reset has arrived.
            socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            return stream;
        }
    }

    [Theory]
    [InlineData("another CA", "is from a CA (CN=another CA) that is not in the SSM parameter ca-certificate")]
    [InlineData("another name", "does not match the host name")]
    [InlineData("expired", "the node's certificate expired on 20")]
    [InlineData("the system's CAs", "certificate chain")]
    public async Task Https_AnythingElse_IsRefusedWithItsReasonAndNothingIsSent(string what, string reason)
    {
        using var node = Node(
            Leaf(what == "another CA" ? OtherCa : Ca, what == "another name" ? "127.0.0.2" : "127.0.0.1", what == "expired" ? -1 : 30));
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() =>
            Client(node, what == "the system's CAs" ? null : Ca.ExportCertificatePem()).RootAsync(default));
        Assert.Equal(ElasticsearchException.TypeUnreachable, e.Type);
        Assert.Contains(reason, e.Message, StringComparison.Ordinal);
        Assert.Empty(node.Requests);
    }

    [Theory]
    [InlineData("")]
    [InlineData("not a certificate")]
    [InlineData("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----")]
    public void Ca_NotACertificate_IsRefusedWithAWayOut(string pem) =>
        Assert.Contains(
            "ca-certificate", Assert.Throws<StageException>(() => DirectAccess.Create(pem, null, new Redaction())).Remedy.ToString());

    [Theory]
    [InlineData("POST")]
    [InlineData("DELETE")]
    public async Task Write_WithoutABodyAndItsConnectionEnds_IsSentOnce(string method)
    {
        using var node = new ScriptedNode(_ => throw new IOException("it ends before its answer"));
        using var http = new HttpClient(DirectAccess.Create(null, null, new Redaction()));
        await Assert.ThrowsAsync<HttpRequestException>(() => http.SendAsync(new(new(method), node.Address)));
        Assert.Single(node.Requests);
    }

    private static ScriptedNode Node(X509Certificate2 certificate) => new(_ => new Reply(200, Answers.Root), certificate);

    private static ElasticsearchClient Client(ScriptedNode node, string? caPem) => new(
        new HttpClient(DirectAccess.Create(caPem, null, new Redaction())), [node.Address], new ElasticsearchClientOptions { Rounds = 1 });

    private static X509Certificate2 Authority(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-90), DateTimeOffset.UtcNow.AddDays(365));
    }

    private static X509Certificate2 Leaf(X509Certificate2 ca, string address, int days)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=es-a1", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        using var made = request.Create(
            ca, DateTimeOffset.UtcNow.AddDays(-60), DateTimeOffset.UtcNow.AddDays(days), RandomNumberGenerator.GetBytes(8));
        return X509CertificateLoader.LoadPkcs12(made.CopyWithPrivateKey(key).Export(X509ContentType.Pkcs12), null);
    }
}
