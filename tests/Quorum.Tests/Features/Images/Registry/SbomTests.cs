using System.Text.Json.Nodes;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Registry;
using Quorum.Tests.Base.Clients.Docker;

namespace Quorum.Tests.Features.Images.Registry;

public sealed class SbomTests
{
    private const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private static byte[] Create(TempFolder folder) =>
        Sbom.Create(
            EngineFinderTests.Settings(),
            new BuiltImage("quorum-1", BuildContext.Read(folder.Path), Digest, []),
            "127.0.0.1:1/quorum/elasticsearch",
            Digest);

    [Fact]
    public void Create_AContext_NamesTheBaseTheVersionAndEachFileWithItsHash()
    {
        using var folder = TempFolder.Context().Write("config/a.yml", "x");

        var sbom = JsonNode.Parse(Create(folder))!;

        Assert.Equal(("CycloneDX", "1.6"), (sbom["bomFormat"]!.GetValue<string>(), sbom["specVersion"]!.GetValue<string>()));
        Assert.StartsWith("pkg:oci/elasticsearch@sha256%3A0123", sbom["metadata"]!["component"]!["purl"]!.GetValue<string>());
        var components = sbom["components"]!.AsArray()
            .Select(node => (node!["name"]!.GetValue<string>(), node["version"]?.GetValue<string>()))
            .ToList();
        Assert.Contains(("quorum.test/elasticsearch", "8.17.2"), components);
        Assert.Contains(("elasticsearch", "8.17.2"), components);
        var file = Assert.Single(sbom["components"]!.AsArray(), node => node!["name"]!.GetValue<string>() == "config/a.yml")!;
        Assert.Equal(
            "2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a4881", file["hashes"]![0]!["content"]!.GetValue<string>());
        Assert.Equal(Create(folder), Create(folder));
        Assert.Equal("incomplete", sbom["compositions"]![0]!["aggregate"]!.GetValue<string>());
    }

    /// <summary>The documents beside an image may change, the image's own tag never does.</summary>
    [Fact]
    public void MutableFilter_LetsOnlyTheDocumentsTagChange()
    {
        var prefix = EcrRepository.MutableFilter.TrimEnd('*');
        Assert.StartsWith(prefix, Sbom.Tag(Digest));
        Assert.False(ContentTag.Prefix.StartsWith(prefix, StringComparison.Ordinal));
    }
}
