using System.Net;
using System.Security.Cryptography;
using System.Text;
using Quorum.Features.Images.Pinning;

namespace Quorum.Tests.Features.Images;

public sealed class PlatformBaseTests
{
    private const string Image = "registry.test/elasticsearch:8.19.26";

    private static readonly string Amd64 = $"sha256:{new string('a', 64)}", Arm64 = $"sha256:{new string('b', 64)}";

    private static readonly string Index = $$"""
        { "manifests": [
          { "digest": "sha256:{{new string('c', 64)}}", "platform": { "os": "windows", "architecture": "arm64" } },
          { "digest": "{{Amd64}}", "platform": { "os": "linux", "architecture": "amd64" } },
          { "digest": "{{Arm64}}", "platform": { "os": "linux", "architecture": "arm64", "variant": "v8" } } ] }
        """;

    [Fact]
    public async Task Index_ThatIsPinned_GivesEachPlatformItsOwnDigest()
    {
        Assert.Equal($"{Image}@{Amd64}", await BaseImageAsync("linux/amd64", Index, _ => StubHandler.Response(Index)));
        Assert.Equal($"{Image}@{Arm64}", await BaseImageAsync("linux/arm64", Index, _ => StubHandler.Response(Index)));
    }

    [Theory]
    [InlineData("""{ "layers": [] }""")]
    [InlineData("""{ "manifests": [null, { "digest": "latest", "platform": { "os": "linux", "architecture": "arm64" } }] }""")]
    [InlineData("<html>")]
    public async Task Manifest_WithoutThePlatform_IsBuiltOnAsItIsPinned(string manifest) =>
        Assert.Equal(Pin(manifest), await BaseImageAsync("linux/arm64", manifest, _ => StubHandler.Response(manifest)));

    [Fact]
    public async Task Registry_ThatFailsOrServesAnotherIndex_LeavesThePinAsItIs()
    {
        Assert.Equal(Pin(Index), await BaseImageAsync("linux/arm64", Index, _ => StubHandler.Response($"{Index} ")));
        Assert.Equal(Pin(Index), await BaseImageAsync("linux/arm64", Index, _ => StubHandler.Response("", HttpStatusCode.NotFound)));
        Assert.Equal(Pin(Index), await BaseImageAsync("linux/arm64", Index, _ => throw new HttpRequestException("no route")));
    }

    private static string Pin(string manifest) =>
        $"{Image}@sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(manifest)))}";

    private static async Task<string> BaseImageAsync(string platform, string pinned, Func<HttpRequestMessage, HttpResponseMessage> registry)
    {
        using var http = new HttpClient(new StubHandler(registry));
        var given = new Dictionary<string, string> { ["BASE_IMAGE"] = Pin(pinned) };

        var sent = await new PlatformBase(http, new(_ => null))
            .ArgumentsForAsync(new(platform, "quorum", "tag"), given, TestContext.Current.CancellationToken);

        Assert.Equal(Pin(pinned), given["BASE_IMAGE"]);
        return sent["BASE_IMAGE"];
    }
}
