using Quorum.Base.Input.Settings;

namespace Quorum.Tests.Features.Images;

public sealed class PluginListTests : IDisposable
{
    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Plugins_Listed_AreInstalledOnceAfterFrom()
    {
        var before = _folder.Tag();
        _folder.Write("plugins.txt", "\uFEFFanalysis-icu \r\n\r\nhttps://plugins.test/a.zip # ours\r\nanalysis-icu");

        Assert.Contains(
            """
            FROM ${BASE_IMAGE}
            RUN ["/usr/share/elasticsearch/bin/elasticsearch-plugin", "install", "--batch", "analysis-icu", "https://plugins.test/a.zip"]
            """,
            _folder.SentContent("Dockerfile"));
        Assert.NotEqual(before, _folder.Tag());
    }

    [Theory]
    [InlineData("https://10.1.2.3/a-$ELASTICSEARCH_VERSION.zip", "https://10.1.2.3/a-8.17.2.zip", 0)]
    [InlineData("com.example:a:${ELASTICSEARCH_VERSION}", "com.example:a:8.17.2", 0)]
    [InlineData("https://10.1.2.3/a-1.5.10.2.zip", "https://10.1.2.3/a-1.5.10.2.zip", 0)]
    [InlineData("https://plugins.test/v7.1.0/a-es8.17.2.zip", "https://plugins.test/v7.1.0/a-es8.17.2.zip", 0)]
    [InlineData("https://plugins.test/a-8.17.20.zip", "https://plugins.test/a-8.17.20.zip", 1)]
    [InlineData("com.example:a:8.16.6", "com.example:a:8.16.6", 1)]
    public void Plugin_WithAVersion_GetsOursOrAWarningForAnother(string line, string installed, int warnings)
    {
        Assert.Contains($"\"{installed}\"]", _folder.Write("plugins.txt", line).SentContent("Dockerfile"));
        Assert.Equal(warnings, _folder.Read().Warnings.Count);
    }

    [Theory]
    [InlineData("")]
    [InlineData("analysis-icu")]
    public void ElasticsList_ThatRemovesNothing_IsAWarning(string pluginList)
    {
        _folder.Write("plugins.txt", pluginList).Write("config/elasticsearch-plugins.yml", "plugins:\n  - id: analysis-icu\n");

        Assert.Contains("at each start", Assert.Single(_folder.Read().Warnings));
    }

    [Fact]
    public void PluginOffline_OfTheCase_AsksForTheZipAndThenInstallsIt()
    {
        const string zip = "analysis-icu-8.19.26.zip";
        Assert.Matches($"line 1: images/elasticsearch has no {zip} → put", _folder.CopyCase("plugin-offline").Refusal());

        Assert.Contains($"\"file:///tmp/quorum-plugins/{zip}\"]", _folder.Write(zip, "PK").SentContent("Dockerfile"));
    }

    [Theory]
    [InlineData("ours.zip", "ours.zip")]
    [InlineData("./plugins/ours-${ELASTICSEARCH_VERSION}.zip", "plugins/ours-8.17.2.zip")]
    [InlineData("file:/opt/ours.zip", "plugins/ours.zip")]
    public void Zip_InTheFolder_IsCopiedBeforeItIsInstalledAndCountsForTheTag(string line, string zip)
    {
        var before = _folder.Write("plugins.txt", line).Write(zip, "PK one").Tag();

        Assert.Contains(
            $$"""
            FROM ${BASE_IMAGE}
            COPY {{zip}} /tmp/quorum-plugins/{{zip}}
            RUN ["/usr/share/elasticsearch/bin/elasticsearch-plugin", "install", "--batch", "file:///tmp/quorum-plugins/
            """,
            _folder.SentContent("Dockerfile"));
        Assert.Empty(_folder.Read().Warnings);
        Assert.NotEqual(before, _folder.Write(zip, "PK two").Tag());
    }

    [Fact]
    public void Zip_ThatIsOnlyAPointerOfGitLfs_IsRefused() => Assert.Contains(
        "ours.zip is not a zip file",
        _folder.Write("plugins.txt", "ours.zip").Write("ours.zip", "version https://git-lfs").Refusal());

    [Fact]
    public void Plugins_OneThatTheDockerfileInstalls_AddsNoStep()
    {
        File.AppendAllText(_folder["Dockerfile"], "RUN bin/elasticsearch-plugin install -b analysis-icu\n");

        Assert.Equal(File.ReadAllText(_folder["Dockerfile"]), _folder.Write("plugins.txt", "analysis-icu").SentContent("Dockerfile"));
    }

    [Theory]
    [InlineData(CloudKind.Aws, QuorumSettings.OfficialImages, "7.17.29", "", 1)]
    [InlineData(CloudKind.Aws, QuorumSettings.OfficialImages, "7.17.29", "https://plugins.test/repository-s3-7.17.29.zip", 1)]
    [InlineData(CloudKind.Aws, QuorumSettings.OfficialImages, "8.17.2", "", 0)]
    [InlineData(CloudKind.Aws, "registry.test/ours:", "7.17.29", "", 0)]
    [InlineData(CloudKind.Local, QuorumSettings.OfficialImages, "7.17.29", "", 0)]
    internal void S3Plugin_WhereSnapshotsLackIt_IsInstalledOnce(CloudKind cloud, string image, string version, string plugins, int times)
    {
        _folder.Settings = _folder.Settings with { Cloud = cloud, BaseImage = image + version, ElasticsearchVersion = version };

        Assert.Equal(times, _folder.Write("plugins.txt", plugins).SentContent("Dockerfile").AsSpan().Count("repository-s3"));
    }

    [Theory]
    [InlineData("analysis-icu, mapper-size", "\"analysis-icu, mapper-size\" is not a plugin")]
    [InlineData("- analysis-icu", "\"- analysis-icu\" is not a plugin")]
    [InlineData("https://plugins.test/a-${VERSION}.zip", "this line has an unsupported variable. ${ELASTICSEARCH_VERSION} is the only")]
    [InlineData("https://me:hunter2@plugins.test/a.zip", "the URL contains credentials")]
    public void Plugins_WrongLine_IsRefusedWithItsNumber(string line, string expectedText)
    {
        var refusal = _folder.Write("plugins.txt", $"# ours\n{line}\n").Refusal();

        Assert.Contains($"plugins.txt line 2: {expectedText}", refusal);
        Assert.DoesNotContain("hunter2", refusal);
    }
}
