using System.Net;
using System.Security.Cryptography;
using System.Text;
using Quorum.Features.Images;
using Quorum.Features.Images.Pinning;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Docker;

namespace Quorum.Tests.Features.Images;

public sealed class BasePinnerTests
{
    private const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private static HttpResponseMessage WithDigest(string digest)
    {
        var answer = new HttpResponseMessage(HttpStatusCode.OK);
        answer.Headers.TryAddWithoutValidation("Docker-Content-Digest", digest);
        return answer;
    }

    private static Task<string?> Resolve(StubHandler registry, string reference = "r.test/es/elasticsearch:8.17.2") =>
        new BasePinner(new HttpClient(registry), new ManualClock()).FindAsync(reference, TestContext.Current.CancellationToken);

    [Theory]
    [InlineData("r.test/es/elasticsearch:8.17.2", "HEAD https://r.test/v2/es/elasticsearch/manifests/8.17.2")]
    [InlineData("127.0.0.1:5000/es:1", "HEAD http://127.0.0.1:5000/v2/es/manifests/1")]
    [InlineData("localhost.r.test/es:1", "HEAD https://localhost.r.test/v2/es/manifests/1")]
    [InlineData("elasticsearch:8.17.2", "HEAD https://registry-1.docker.io/v2/library/elasticsearch/manifests/8.17.2")]
    [InlineData("bitnami/elasticsearch:8.17.2", "HEAD https://registry-1.docker.io/v2/bitnami/elasticsearch/manifests/8.17.2")]
    public async Task Resolve_Reference_AsksItsRegistry(string reference, string asked)
    {
        using var registry = new StubHandler(_ => WithDigest(Digest));

        Assert.Equal(Digest, await Resolve(registry, reference));
        Assert.Equal([asked], registry.Requests);
    }

    [Fact]
    public async Task Resolve_RegistryWithTokens_FollowsItsChallenge()
    {
        using var registry = new StubHandler(request =>
        {
            if (request.RequestUri!.Host == "auth.test")
                return new(HttpStatusCode.OK) { Content = new StringContent("""{"token":"t0"}""") };
            if (request.Headers.Authorization?.Parameter == "t0") return WithDigest(Digest);
            var answer = new HttpResponseMessage(HttpStatusCode.Unauthorized);
            answer.Headers.TryAddWithoutValidation(
                "WWW-Authenticate",
                """Bearer realm="https://auth.test/token",service="r",scope="repository:es:pull" """.Trim());
            return answer;
        });

        Assert.Equal(Digest, await Resolve(registry));
        Assert.Contains("GET https://auth.test/token?service=r&scope=repository%3Aes%3Apull", registry.Requests);
    }

    [Theory]
    [InlineData(HttpStatusCode.Unauthorized, "", "requires a login")]
    [InlineData(HttpStatusCode.TooManyRequests, "", "429")]
    [InlineData(HttpStatusCode.OK, "", "no digest")]
    [InlineData(HttpStatusCode.OK, "sha256:short", "no digest")]
    public async Task Resolve_Refused_SaysWhy(HttpStatusCode status, string digest, string says)
    {
        using var registry = new StubHandler(_ =>
        {
            var answer = WithDigest(digest);
            answer.StatusCode = status;
            return answer;
        });

        Assert.Contains(says, (await Assert.ThrowsAsync<StageException>(() => Resolve(registry))).Message);
    }

    [Fact]
    public async Task Run_TagMoved_WritesTheLockOnceThenFindsNothingToDo()
    {
        using var root = new TempFolder().Write(
            "images/elasticsearch/base.lock.json", """{"images":{"r.test/es:8.17.2":{"digest":null,"pinned":null,"why":"new"}}}""");
        var settings = EngineFinderTests.Settings(root.Path) with { BaseImage = "r.test/es:8.17.2" };
        using var registry = new StubHandler(_ => WithDigest(Digest));
        var pinner = new BasePinner(new HttpClient(registry), new ManualClock());

        var first = await pinner.RunAsync(settings, TestContext.Current.CancellationToken);
        var second = await pinner.RunAsync(settings, TestContext.Current.CancellationToken);

        Assert.Equal((StageResult.Changed, StageResult.Unchanged), (first.Result, second.Result));
        Assert.Equal(Digest, BaseLock.Read(settings.Root).DigestOf("r.test/es:8.17.2", requirePinned: true));
        Assert.Equal("2026-11-24", BaseLock.Read(settings.Root).Images["r.test/es:8.17.2"].Pinned);
    }

    [Theory]
    [InlineData(true, Digest, null)]
    [InlineData(false, Digest, "is not signed by the key published at https://artifacts.elastic.co/cosign.pub")]
    [InlineData(true, "sha256:another", "is not signed by the key")]
    [InlineData(true, null, "is not signed by the key")]
    public async Task Run_ImageOfAPublisherWhoSigns_IsPinnedWithItsSignatureOnly(bool byPublisher, string? signed, string? refusal)
    {
        const string reference = "docker.elastic.co/elasticsearch/elasticsearch:8.19.26";
        using var publisher = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var somebody = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var payload = Encoding.UTF8.GetBytes(
            $$$"""{"critical":{"image":{"docker-manifest-digest":"{{{signed}}}"},"type":"cosign container image signature"}}""");
        var signature = (byPublisher ? publisher : somebody).SignData(
            payload, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        var manifest =
            $$$"""{"layers":[{"digest":"sha256:p","annotations":{"dev.cosignproject.cosign/signature":"{{{Convert.ToBase64String(signature)}}}"}}]}""";
        using var registry = new StubHandler(request => request.RequestUri!.AbsolutePath switch
        {
            "/cosign.pub" => new(HttpStatusCode.OK) { Content = new StringContent(publisher.ExportSubjectPublicKeyInfoPem()) },
            var path when path.EndsWith($"/manifests/{Digest.Replace(':', '-')}.sig", StringComparison.Ordinal) =>
                signed is null ? new(HttpStatusCode.NotFound) : new(HttpStatusCode.OK) { Content = new StringContent(manifest) },
            "/v2/elasticsearch/elasticsearch/blobs/sha256:p" => new(HttpStatusCode.OK) { Content = new ByteArrayContent(payload) },
            _ => WithDigest(Digest),
        });
        using var root = new TempFolder().Write("images/elasticsearch/base.lock.json", """{"images":{}}""");
        var settings = EngineFinderTests.Settings(root.Path) with { BaseImage = reference };

        var run = () => new BasePinner(new HttpClient(registry), new ManualClock()).RunAsync(
            settings, TestContext.Current.CancellationToken);

        if (refusal is null) Assert.Equal(StageResult.Changed, (await run()).Result);
        else Assert.Contains(refusal, (await Assert.ThrowsAsync<StageException>(run)).Message, StringComparison.Ordinal);
        Assert.Equal(refusal is null, BaseLock.Read(settings.Root).Images.ContainsKey(reference));
    }

    [Fact]
    public async Task Kibana_OncePinned_IsPinnedWithEachPatchWhateverTheProfile()
    {
        using var root = new TempFolder().Write("images/elasticsearch/base.lock.json", """{"images":{}}""")
            .Write(".nuke/parameters.json", "{}");
        var settings = EngineFinderTests.Settings(root.Path) with { BaseImage = "r.test/es:8.17.2", SkipRules = [ImageSignature.Rule] };
        using var registry = new StubHandler(request => request.RequestUri!.Segments[^1] is "8.17.2" or "8.17.3"
            ? WithDigest(Digest)
            : new(HttpStatusCode.NotFound));
        var pinner = new BasePinner(new HttpClient(registry), new ManualClock());

        await pinner.RunAsync(settings, TestContext.Current.CancellationToken);
        Assert.Empty(Pinned());
        await pinner.RunAsync(settings with { Kibana = true }, TestContext.Current.CancellationToken);
        await pinner.NextPatchAsync(settings, TestContext.Current.CancellationToken);

        Assert.Equal(["8.17.2", "8.17.3"], Pinned());

        IEnumerable<string> Pinned() =>
            BaseLock.Read(root.Path).Images.Keys.Where(image => image.Contains("/kibana/kibana:")).Select(image => image.Split(':')[1]);
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, "r.test:5000/copy")]
    [InlineData(HttpStatusCode.NotFound, "docker.elastic.co")]
    [InlineData(HttpStatusCode.Forbidden, "docker.elastic.co")]
    public async Task Kibana_PinnedAtElasticBesideAMirror_StaysUntilTheMirrorsIsPinned(HttpStatusCode inTheMirror, string source)
    {
        using var root = new TempFolder().Write("images/elasticsearch/base.lock.json", """{"images":{}}""");
        const string mirrored = "r.test:5000/copy/elasticsearch/elasticsearch:8.17.2";
        var settings = EngineFinderTests.Settings(root.Path) with { BaseImage = mirrored, SkipRules = [ImageSignature.Rule] };
        BaseLock.Write(root.Path, settings.OfficialKibanaImage, Digest, default);
        using var registry = new StubHandler(request =>
        {
            var answer = WithDigest(Digest);
            if ($"{request.RequestUri}".Contains("/copy/kibana/")) answer.StatusCode = inTheMirror;
            return answer;
        });
        Assert.Equal(settings.OfficialKibanaImage, BaseLock.KibanaOf(settings).BaseImage);

        await new BasePinner(new HttpClient(registry), new ManualClock()).RunAsync(settings, default);

        Assert.Equal($"{source}/kibana/kibana:8.17.2", BaseLock.KibanaOf(settings).BaseImage);
    }

    [Theory]
    [InlineData("auth", "dTpw", "Basic dTpw")]
    [InlineData("identitytoken", "r0", "scope=s&grant_type=refresh_token&refresh_token=r0&client_id=quorum")]
    public async Task Resolve_MirrorWithTokens_GetsOneWithTheLogin(string field, string value, string expected)
    {
        using var registry = new StubHandler(request =>
        {
            using var form = new StreamReader(request.Content?.ReadAsStream() ?? Stream.Null);
            var sent = $"{request.Headers.Authorization}{form.ReadToEnd()}";
            if (sent == "Bearer t0") return WithDigest(Digest);
            if (sent == expected) return new(HttpStatusCode.OK) { Content = new StringContent("""{"access_token":"t0"}""") };

            const string challenge = "Bearer realm=\"https://auth.test\",scope=\"s\"";
            return new(HttpStatusCode.Unauthorized) { Headers = { { "WWW-Authenticate", challenge } } };
        });
        var logins = $$"""{ "auths": { "r.test": { "{{field}}": "{{value}}" } } }""";
        var pinner = new BasePinner(new HttpClient(registry), new ManualClock()) { Logins = new(_ => logins) };

        Assert.Equal(Digest, await pinner.FindAsync("r.test/es:1", default));
    }

    /// <summary>The registry has two more patches of 8.17, and 8.18.</summary>
    [Theory]
    [InlineData("""{"ElasticsearchVersion": "8.17.2", "BaseImage": "r.test/es:8.17.2"}""")]
    [InlineData("""{"ElasticsearchVersion": "8.17.2"}""")]
    public async Task NextPatch_NewerOnesInTheRegistry_ConfiguresTheNewestOfTheSameMinor(string parameters)
    {
        using var root = new TempFolder().Write("images/elasticsearch/base.lock.json", """{"images":{}}""")
            .Write(".nuke/parameters.json", parameters);
        var settings = EngineFinderTests.Settings(root.Path) with { BaseImage = "r.test/es:8.17.2" };
        using var registry = new StubHandler(request => request.RequestUri!.Segments[^1] is "8.17.3" or "8.17.4" or "8.18.0"
            ? WithDigest(Digest)
            : new(HttpStatusCode.NotFound));
        var pinner = new BasePinner(new HttpClient(registry), new ManualClock());

        var preview = await pinner.NextPatchAsync(settings, TestContext.Current.CancellationToken, write: false);
        Assert.Equal((StageResult.Planned, parameters), (preview.Result, File.ReadAllText(root[".nuke/parameters.json"])));
        var done = await pinner.NextPatchAsync(settings, TestContext.Current.CancellationToken);

        Assert.Contains(done.Facts, fact => fact.Value.EndsWith("/releases/tag/v8.17.4", StringComparison.Ordinal));
        Assert.Equal(parameters.Replace("8.17.2", "8.17.4"), File.ReadAllText(root[".nuke/parameters.json"]));
        Assert.Equal(Digest, BaseLock.Read(settings.Root).DigestOf("r.test/es:8.17.4", requirePinned: true));
        settings = settings with { ElasticsearchVersion = "8.17.4", BaseImage = "r.test/es:8.17.4" };
        Assert.Equal(StageResult.Unchanged, (await pinner.NextPatchAsync(settings, TestContext.Current.CancellationToken)).Result);
    }
}
