using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Tests.Clients;
using static Quorum.LocalCloud.Tests.Oci.RegistryHarness;

namespace Quorum.LocalCloud.Tests.Oci;

/// <summary>An image of Elasticsearch, pushed by a tool that others wrote, and looked up as the agent does.</summary>
public sealed class ExternalToolTests : IAsyncLifetime
{
    private RegistryHarness _harness = null!;

    public async ValueTask InitializeAsync() => _harness = await StartAsync();

    public ValueTask DisposeAsync() => _harness.DisposeAsync();

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Skopeo_CopyInspectAndPull_ByTagAndDigest()
    {
        Tool.Needs("skopeo", "--version");
        var (layer, config, manifest) = Image("usr/share/elasticsearch/config/elasticsearch.yml", "a.label");
        var layout = Path.Combine(_harness.Cloud.Folder, "layout");
        Directory.CreateDirectory(Path.Combine(layout, "blobs", "sha256"));
        foreach (var blob in new[] { layer, config, manifest })
            await File.WriteAllBytesAsync(Path.Combine(layout, "blobs", DigestOf(blob).Replace(':', '/')), blob);
        var descriptor = Descriptor(OciManifest, manifest);
        descriptor["annotations"] = new JsonObject { ["org.opencontainers.image.ref.name"] = "v1" };
        var index = new JsonObject { ["schemaVersion"] = 2, ["manifests"] = new JsonArray(descriptor) };
        await File.WriteAllTextAsync(Path.Combine(layout, "index.json"), index.ToJsonString());
        await File.WriteAllTextAsync(Path.Combine(layout, "oci-layout"), """{"imageLayoutVersion":"1.0.0"}""");

        var login = Encoding.UTF8.GetString(Convert.FromBase64String(_harness.Http.DefaultRequestHeaders.Authorization!.Parameter!));
        var (source, target) = ($"oci:{layout}:v1", $"docker://{_harness.Host}/{Repository}");
        Task<(int Code, string Output)> CopyAsync(string side, string from, string to) => Tool.RunAsync(
            _harness.Cloud, "skopeo", "--insecure-policy", "copy", $"--{side}-tls-verify=false", $"--{side}-creds", login, from, to);
        Assert.Equal(0, (await CopyAsync("dest", source, $"{target}:v1")).Code);
        var inspect = await Tool.RunAsync(_harness.Cloud, "skopeo", "inspect", "--tls-verify=false", "--creds", login, $"{target}:v1");
        Assert.Equal(DigestOf(manifest), (string?)JsonNode.Parse(inspect.Output)!["Digest"]);
        Assert.Equal(0, (await CopyAsync("src", $"{target}@{DigestOf(manifest)}", $"dir:{layout}-pulled")).Code);
        Assert.Contains("the repository is immutable", (await CopyAsync("dest", source, $"{target}:v1")).Output);
    }

    [Theory]
    [InlineData("usr/share/elasticsearch/config/elasticsearch.yml", "a.label")]
    [InlineData("config/elasticsearch.yml", "org.quorum.packed-context")]
    public async Task Lookup_OfAPushedImage_KnowsLabelsAndConfiguration(string configFile, string label)
    {
        var (layer, config, manifest) = Image(configFile, label);
        await _harness.PushBlobAsync(layer);
        await _harness.PushBlobAsync(config);
        Assert.Null(await _harness.PutManifestAsync("v1", manifest));

        var lookup = _harness.Cloud.World.Get<IImageLookup>();
        ImageLookup Find(string reference) => _harness.Cloud.World.Do(() => lookup.Find(reference));
        var image = Find($"{_harness.Host}/{Repository}@{DigestOf(manifest)}").Config!;
        Assert.Equal((DigestOf(manifest), "1"), (image.Digest, image.Environment["A"]));
        Assert.Equal(("true", "cluster.name: x\n"), (image.Labels[label], image.Labels["quorum.config"]));
        Assert.Equal(DigestOf(manifest), Find($"{_harness.Host}/{Repository}:v1").Config!.Digest);
        Assert.StartsWith("CannotPullContainerError", Find($"{_harness.Host}/{Repository}:none").Failure);
        Assert.StartsWith("CannotPullContainerError: invalid reference", Find("Not an image").Failure);
        Assert.Equal(new ImageLookup(null, null), Find("docker.io/library/x:1"));
    }

    private static (byte[] Layer, byte[] Config, byte[] Manifest) Image(string configFile, string label)
    {
        using var layer = new MemoryStream();
        using (var writer = new TarWriter(new GZipStream(layer, CompressionMode.Compress)))
            writer.WriteEntry(
                new GnuTarEntry(TarEntryType.RegularFile, configFile) { DataStream = new MemoryStream("cluster.name: x\n"u8.ToArray()) });
        var config = Encoding.UTF8.GetBytes($$$"""
            {
              "architecture": "amd64", "os": "linux", "config": { "Env": ["A=1"], "Labels": { "{{{label}}}": "true" } },
              "rootfs": { "type": "layers", "diff_ids": ["{{{DigestOf([])}}}"] }
            }
            """);
        return (layer.ToArray(), config, Encoding.UTF8.GetBytes(Manifest(config, layer.ToArray()).ToJsonString()));
    }
}
