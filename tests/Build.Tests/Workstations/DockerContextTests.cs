using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Build.Tests.Workstations;

/// <summary>The build and the embedded AWS use the same Docker engine as the docker command, or report why they cannot.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class DockerContextTests : IAsyncDisposable
{
    private const string Image = "127.0.0.1:1/elasticsearch:9.5.7";

    private static readonly string RemoteContextHash = Convert.ToHexStringLower(SHA256.HashData("remote"u8));

    private readonly RepositoryCopy _copy = new();
    private readonly Dictionary<string, string?> _variables = new() { ["DOCKER_CONTEXT"] = null, ["DOCKER_HOST"] = null };

    public ValueTask DisposeAsync() => _copy.DisposeAsync();

    [Theory]
    [InlineData(null, "context 'remote'")]
    [InlineData("ssh://nobody@127.0.0.1:1", "SSH")]
    [InlineData("unix:///no/engine/docker.sock", "context 'remote'")]
    [InlineData("\"", "context 'remote'")]
    [InlineData("a web server", "context 'remote'")]
    public async Task BuildImage_WithAnUnusableContext_NamesTheCauseAndSimulatesTheNodes(string? host, string cause)
    {
        using var server = new LaptopEngine { FixedResponse = "<html>" };
        UseContext(host == "a web server" ? server.Host : host);

        Assert.Matches($"simulated nodes: .*{cause}.*docker context use", await BuildAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task BuildImage_WithAnEngineBehindTls_UsesIt(bool byContext)
    {
        using var engine = EngineBehindTls(byContext ? $"docker/contexts/tls/{RemoteContextHash}/docker" : "certs", "127.0.0.1");
        if (byContext) UseContext(engine.Host);
        else UseVariables(engine.Host);

        Assert.Contains("containers: the Docker engine", await BuildAsync());
        Assert.NotEmpty(engine.BuiltPlatforms);
    }

    [Theory]
    [InlineData("another.test", null, "not valid for this host name")]
    [InlineData("127.0.0.1", "ca.pem", "not trusted by .*ca.pem")]
    [InlineData("127.0.0.1", "key.pem", "TLS files in .*certs")]
    public async Task BuildImage_WithAWrongCertificate_NamesTheCauseAndSendsNothing(string name, string? wrongFile, string cause)
    {
        using var engine = EngineBehindTls("certs", name);
        UseVariables(engine.Host);
        if (wrongFile is not null) _copy.Write($"certs/{wrongFile}", new TeamCa().Root);

        Assert.Matches($"simulated nodes: .*{cause}", await BuildAsync());
        Assert.Empty(engine.BuiltPlatforms);
    }

    [Theory]
    [InlineData("""{"proxies":{},"proxies":{}}""")]
    [InlineData("[")]
    public async Task BuildImage_WithADamagedConfiguration_StillUsesDockerHost(string configuration)
    {
        using var engine = new LaptopEngine { Images = { Image } };
        _variables["DOCKER_HOST"] = engine.Host;
        _copy.Write("docker/config.json", configuration);
        _copy.Write("images/elasticsearch/plugins.txt", "analysis-icu");

        await BuildAsync();

        Assert.NotEmpty(engine.BuiltPlatforms);
    }

    /// <summary>Starts an engine that accepts only one client certificate, and writes that client's TLS files to the folder.</summary>
    private LaptopEngine EngineBehindTls(string folder, string name)
    {
        var ca = new TeamCa();
        var (server, client) = (ca.Issue([name]), ca.Issue(["client"]));
        _copy.Write($"{folder}/ca.pem", client[0] + client[1]);
        _copy.Write($"{folder}/key.pem", client[2]);
        _copy.Write($"{folder}/cert.pem", client[3]);
        return new()
        {
            Images = { Image },
            Tls = new()
            {
                ServerCertificate = X509Certificate2.CreateFromPem(server[3], server[2]),
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, presented, _, _) =>
                    (presented as X509Certificate2)?.ExportCertificatePem() == client[3],
            },
        };
    }

    private void UseVariables(string host)
    {
        _variables["DOCKER_HOST"] = host;
        _variables["DOCKER_TLS_VERIFY"] = "1";
        _variables["DOCKER_CERT_PATH"] = "certs";
    }

    private void UseContext(string? host)
    {
        _copy.Write("docker/config.json", """{"currentContext":"remote"}""");
        var context = $"docker/contexts/meta/{RemoteContextHash}/meta.json";
        if (host is not null) _copy.Write(context, $$"""{ "Name": "remote", "Endpoints": { "docker": { "Host": "{{host}}" } } }""");
    }

    private async Task<string> BuildAsync()
    {
        _copy.Configure(("LocalPort", $"{_copy.Port}"), ("LocalRuntime", "auto"), ("ElasticsearchVersion", "9.5.7"), ("BaseImage", Image));
        _variables["DOCKER_CONFIG"] = _copy.At("docker");

        var run = await _copy.RunWithAsync(_variables, ["LocalUp", "BuildImage"]);

        Assert.True(run.ExitCode == 0, run.All);
        return run.All;
    }
}
