using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Base.Clients.Docker;

public sealed class BuildProxyTests : IDisposable
{
    private const string BuildResult = """{"aux":{"ID":"sha256:abc"}}""";

    private readonly TempFolder _folder = new TempFolder().Write("Dockerfile", "FROM a:1\nRUN install\n");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("client.test", "process.test", "engine.test", "client.test")]
    [InlineData("", "process.test", "engine.test", "process.test")]
    [InlineData("", "127.0.0.1", "engine.test", "engine.test")]
    public async Task Proxy_OfTheFirstPlaceThatHasOne_ReachesTheStepsAndJava(
        string client, string process, string engine, string expected)
    {
        _folder.Write("config.json", $$"""{ "proxies": { "default": { "httpsProxy": "{{Url(client)}}" } } }""");

        var request = await BuildAsync(Url(process), Url(engine));

        Assert.Contains($"\"https_proxy\":\"{Url(expected)}\"", request);
        Assert.Contains($"\"JDK_JAVA_OPTIONS\":\"-Dhttps.proxyHost={expected} -Dhttps.proxyPort=3128", request);
    }

    [Fact]
    public async Task Proxy_WithALogin_KeepsItOutOfTheImagesHistory()
    {
        var request = await BuildAsync(Url("me:word-of-the-proxy@process.test"), "");

        Assert.Matches("\"JDK_JAVA_OPTIONS\":\"[^\"@]*nonProxyHosts=shop.test\\|\\*.shop.test\"", request);
    }

    [Theory]
    [InlineData("localhost", "http.docker.internal")]
    [InlineData("", "xxxxx:xxxxx@engine.test")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Proxy_ThatAContainerCannotUse_IsLeftOut(string process, string engine)
    {
        _folder.Write("config.json", "[not JSON");

        Assert.DoesNotContain("3128", await BuildAsync(Url(process), Url(engine)));
    }

    private static string Url(string host) => host.Length == 0 ? "" : $"http://{host}:3128";

    /// <returns>The request line and headers of the build request.</returns>
    private async Task<string> BuildAsync(string processProxy, string engineProxy)
    {
        var engineInfo = $$"""{"Architecture":"amd64","Arch":"amd64","HttpsProxy":"{{engineProxy}}"}""";
        using var fake = new FakeEngine(request =>
            request.EndsWith("/build", StringComparison.Ordinal) ? FakeEngine.Build(BuildResult) : new(200, engineInfo));
        using var engine = fake.Open();
        var variables = new Dictionary<string, string>
        {
            ["DOCKER_CONFIG"] = _folder.Path,
            ["https_proxy"] = processProxy,
            ["NO_PROXY"] = ".shop.test",
        };
        var builder = new ImageBuilder(engine, BuildContext.Read(_folder.Path))
        {
            Variable = variables.GetValueOrDefault,
        };

        var none = new Dictionary<string, string>();
        var noProgress = new SynchronousProgress<StageProgress>(_ => { });
        await builder.BuildAsync(new("linux/amd64", "q/es", "t"), none, none, noProgress, default);
        return Uri.UnescapeDataString(fake.Heads.Single(head => head.Contains("/build?")).Replace('+', ' '));
    }
}
