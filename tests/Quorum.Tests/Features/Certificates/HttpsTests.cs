using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Certificates;

/// <summary>Tests which certificate the nodes present on port 9200, and that clients get a new CA before the nodes use it.</summary>
public sealed class HttpsTests : IAsyncLifetime
{
    private const string SourceParameter = "/quorum/q/https";
    private static readonly string[] Hosts = ["*.q.internal", Sample.Infra.LoadBalancerDnsName!, "127.70.1.11"];

    private readonly TeamCa _ca = new();
    private readonly InMemorySsm _ssm;
    private readonly SecretStore _store;
    private readonly ClusterMaterial _material;

    public HttpsTests()
    {
        (var client, _ssm) = InMemorySsm.Make();
        _store = new(client, new Redaction());
        _material = new(_store, Sample.Names, Sample.Infra, SystemClock.Instance);
    }

    private TlsState State => TlsState.Parse(_ssm.Value(Sample.Names.TlsState)!, SecretNames.PathPlaceholder);

    private TrustBundle TrustedCas => TrustBundle.Parse(_ssm.Value(Sample.Names.TrustedCas));

    public async ValueTask InitializeAsync() => await _material.EnsureAsync(default);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Certificate_Invalid_IsRefusedWithEveryReasonAndNothingIsWritten()
    {
        var validPems = _ca.Issue(Hosts);
        (string[] Parts, string Reason)[] cases =
        [
            (["{\"certificate\": 1}"], "no certificate in PEM"),
            (["-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"], "damaged"),
            (validPems[1..], "root CA or an intermediate one is missing"),
            ([validPems[0], .. validPems[2..]], "root CA or an intermediate one is missing"),
            ([.. validPems[..2], validPems[3]], "private key is missing"),
            ([.. _ca.Issue(Hosts)[..3], validPems[3]], "private key is missing"),
            (_ca.Issue(Hosts[..1], days: -1), $"expired, or is not valid yet; its subjectAltName lacks DNS:{Hosts[1]},IP:{Hosts[2]}."),
        ];
        foreach (var (parts, reason) in cases)
        {
            await StoreAsync(parts);
            var puts = _ssm.Puts;
            Assert.Contains(reason, (await Assert.ThrowsAsync<StageException>(() => ApplyAsync())).Message);
            Assert.Equal(puts, _ssm.Puts);
        }
    }

    [Fact]
    public async Task Certificate_WithApplications_WaitsForThemOnlyWhenItsCaChanges()
    {
        await AddApplicationAsync();
        await StoreAsync(_ca.Issue(Hosts));
        // Restarted applications cannot have the new CA yet, because this run is the first to publish it.
        Assert.Equal(HttpsChange.WaitsForClients, await ApplyAsync(clientsRestarted: true));
        Assert.Equal(HttpsChange.WaitsForClients, await ApplyAsync());
        Assert.Equal((_ca.Root, null), (TrustedCas.HttpsCas, State.Https));
        Assert.Equal(HttpsChange.Switched, await ApplyAsync(clientsRestarted: true));
        Assert.Equal(HttpsChange.None, await ApplyAsync());

        var first = State.Https!;
        await StoreAsync(_ca.Issue(Hosts));
        Assert.Equal(HttpsChange.Switched, await ApplyAsync());
        Assert.NotEqual(first, State.Https);
        Assert.Equal("SecureString", _ssm.Parameters[Sample.Names.HttpsKey(first)].Type.Value);

        Assert.Equal(HttpsChange.WaitsForClients, await ApplyAsync(source: ""));
        Assert.Equal(HttpsChange.Switched, await ApplyAsync(clientsRestarted: true, source: ""));
        Assert.Null(State.Https);
    }

    [Fact]
    public async Task Rotation_WithApplications_KeepsTheCertificatesUntilTheyHaveRestarted()
    {
        await AddApplicationAsync();
        Assert.Null(await RotateAsync(clientsRestarted: false));
        var published = TrustedCas.Cluster;
        Assert.Null(await RotateAsync(clientsRestarted: false));
        Assert.Equal(1, State.Certificates);

        Assert.NotNull(await RotateAsync(clientsRestarted: true));
        Assert.Equal(2, State.Certificates);
        Assert.EndsWith(TrustedCas.Cluster, published);
    }

    [Fact]
    public async Task Rotation_WithATeamsCertificate_KeepsItAndDropsPreviousOnes()
    {
        foreach (var ca in new[] { new TeamCa(), _ca })
        {
            await StoreAsync(ca.Issue(Hosts));
            await ApplyAsync();
        }
        await AddApplicationAsync();

        Assert.NotNull(await RotateAsync(clientsRestarted: false));

        Assert.Equal(_ca.Root, TrustedCas.HttpsCas);
        Assert.Equal(
            [Sample.Names.HttpsCa(State.Https!), Sample.Names.HttpsCertificate(State.Https!), Sample.Names.HttpsKey(State.Https!)],
            _ssm.Parameters.Keys.Where(name => name.Contains("/tls/https/", StringComparison.Ordinal)));
    }

    private Task<bool> AddApplicationAsync() => _store.WriteSecretAsync(Sample.Names.Login("shop"), "shop-a:password", false, default);

    private Task<bool> StoreAsync(string[] parts) =>
        _store.WriteSecretAsync(SourceParameter, string.Join("\r\n", parts), overwrite: true, default);

    private Task<HttpsChange> ApplyAsync(bool clientsRestarted = false, string source = SourceParameter) =>
        new HttpsChoice(_store, Sample.Names, Sample.Infra, SystemClock.Instance).ApplyAsync(source, clientsRestarted, default);

    private Task<DateTimeOffset?> RotateAsync(bool clientsRestarted) =>
        new CertificateRotation(_store, Sample.Names, Sample.Infra, _material, (_, _) => Task.CompletedTask, SystemClock.Instance)
        {
            ClientsRestarted = clientsRestarted,
        }.RunAsync(default);
}
