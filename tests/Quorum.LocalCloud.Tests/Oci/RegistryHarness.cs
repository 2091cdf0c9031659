using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Oci;

/// <summary>An embedded AWS with an ECR client and a logged-in HTTP client for the registry.</summary>
public sealed class RegistryHarness : IAsyncDisposable
{
    public const string Repository = "quorum/es", OciManifest = "application/vnd.oci.image.manifest.v1+json",
        OciIndex = "application/vnd.oci.image.index.v1+json";

    private RegistryHarness(TestCloud cloud) => Cloud = cloud;

    internal TestCloud Cloud { get; }

    public AmazonECRClient Ecr { get; private set; } = null!;

    public HttpClient Http { get; private set; } = null!;

    public string Host => new Uri(Cloud.Url).Authority;

    /// <summary>With one repository, whose tags never change but for <c>moving-*</c>.</summary>
    public static async Task<RegistryHarness> StartAsync()
    {
        var harness = new RegistryHarness(await TestCloud.StartAsync());
        await harness.ConnectAsync();
        await harness.Ecr.CreateRepositoryAsync(new()
        {
            RepositoryName = Repository,
            ImageScanningConfiguration = new() { ScanOnPush = true },
            ImageTagMutability = ImageTagMutability.IMMUTABLE_WITH_EXCLUSION,
            ImageTagMutabilityExclusionFilters =
                [new() { FilterType = ImageTagMutabilityExclusionFilterType.WILDCARD, Filter = "moving-*" }],
            Tags = [new Tag { Key = "owner", Value = "me" }],
        });
        return harness;
    }

    public async Task RestartAsync()
    {
        await Cloud.RestartAsync();
        await ConnectAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Ecr.Dispose();
        Http.Dispose();
        await Cloud.DisposeAsync();
    }

    public static string DigestOf(byte[] content) => "sha256:" + Convert.ToHexStringLower(SHA256.HashData(content));

    public async Task<string> BeginAsync(string repository = Repository)
    {
        using var answer = await Http.PostAsync($"/v2/{repository}/blobs/uploads/", null);
        Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
        return answer.Headers.Location!.ToString();
    }

    public async Task<string> PushBlobAsync(byte[] content)
    {
        var digest = DigestOf(content);
        using var answer = await Http.PutAsync($"{await BeginAsync()}?digest={digest}", new ByteArrayContent(content));
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        return digest;
    }

    /// <summary>Pushes the blobs of a small image made of <paramref name="seed"/>.</summary>
    /// <returns>Its manifest.</returns>
    public async Task<byte[]> ManifestAsync(string seed, JsonObject? subject = null)
    {
        var config = Encoding.UTF8.GetBytes($$$$"""{"config":{"Labels":{"seed":"{{{{seed}}}}"}}}""");
        var layer = Encoding.UTF8.GetBytes("layer of " + seed);
        await PushBlobAsync(config);
        await PushBlobAsync(layer);
        var manifest = Manifest(config, layer);
        if (subject is not null) manifest["subject"] = subject;
        return Encoding.UTF8.GetBytes(manifest.ToJsonString());
    }

    public static JsonObject Manifest(byte[] config, byte[] layer) => new()
    {
        ["schemaVersion"] = 2,
        ["mediaType"] = OciManifest,
        ["config"] = Descriptor("application/vnd.oci.image.config.v1+json", config),
        ["layers"] = new JsonArray(Descriptor("application/vnd.oci.image.layer.v1.tar+gzip", layer)),
    };

    public static JsonObject Descriptor(string mediaType, byte[] content) =>
        new() { ["mediaType"] = mediaType, ["digest"] = DigestOf(content), ["size"] = content.Length };

    /// <param name="tag">Empty for an image without one.</param>
    /// <returns>The manifest's digest.</returns>
    public async Task<string> PushImageAsync(string tag, string seed)
    {
        var manifest = await ManifestAsync(seed);
        Assert.Null(await PutManifestAsync(tag.Length == 0 ? DigestOf(manifest) : tag, manifest));
        return DigestOf(manifest);
    }

    /// <returns>Null, or the protocol's error.</returns>
    public async Task<string?> PutManifestAsync(string reference, byte[] manifest, string mediaType = OciManifest)
    {
        var content = new ByteArrayContent(manifest) { Headers = { ContentType = new(mediaType) } };
        using var answer = await Http.PutAsync($"/v2/{Repository}/manifests/{reference}", content);
        return answer.StatusCode == HttpStatusCode.Created ? null : await ErrorAsync(answer);
    }

    /// <summary>Code and message of the protocol's error.</summary>
    public static async Task<string> ErrorAsync(HttpResponseMessage answer)
    {
        var error = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["errors"]![0]!;
        return $"{error["code"]}: {error["message"]}";
    }

    private async Task ConnectAsync()
    {
        Ecr = new AmazonECRClient(Cloud.Key, Cloud.Config<AmazonECRConfig>());
        var token = (await Ecr.GetAuthorizationTokenAsync(new())).AuthorizationData.Single().AuthorizationToken;
        Http = new HttpClient { BaseAddress = new Uri(Cloud.Url), DefaultRequestHeaders = { Authorization = new("Basic", token) } };
    }
}
