using Quorum.Settings;

namespace Quorum.Tests.Images;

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
            _folder.Sent("Dockerfile"));
        Assert.NotEqual(before, _folder.Tag());
    }

    [Fact]
    public void Plugins_OneThatTheDockerfileInstalls_AddsNoStep()
    {
        File.AppendAllText(_folder["Dockerfile"], "RUN bin/elasticsearch-plugin install -b analysis-icu\n");

        Assert.Equal(File.ReadAllText(_folder["Dockerfile"]), _folder.Write("plugins.txt", "analysis-icu").Sent("Dockerfile"));
    }

    [Theory]
    [InlineData(CloudKind.Aws, QuorumSettings.OfficialImages, "7.17.29", "", 1)]
    [InlineData(CloudKind.Aws, QuorumSettings.OfficialImages, "7.17.29", "https://plugins.test/repository-s3-7.17.29.zip", 1)]
    [InlineData(CloudKind.Aws, QuorumSettings.OfficialImages, "8.17.2", "", 0)]
    [InlineData(CloudKind.Aws, "registry.test/ours:", "7.17.29", "", 0)]
    [InlineData(CloudKind.Local, QuorumSettings.OfficialImages, "7.17.29", "", 0)]
    public void S3Plugin_WhereSnapshotsLackIt_IsInstalledOnce(CloudKind cloud, string image, string version, string listed, int times)
    {
        _folder.Settings = _folder.Settings with { Cloud = cloud, BaseImage = image + version, ElasticsearchVersion = version };

        Assert.Equal(times, _folder.Write("plugins.txt", listed).Sent("Dockerfile").AsSpan().Count("repository-s3"));
    }

    [Theory]
    [InlineData("analysis-icu, mapper-size", "\"analysis-icu, mapper-size\" is not a plugin")]
    [InlineData("- analysis-icu", "\"- analysis-icu\" is not a plugin")]
    [InlineData("https://me:hunter2@plugins.test/a.zip", "the URL has a login")]
    public void Plugins_WrongLine_IsRefusedWithItsNumber(string line, string says)
    {
        var refusal = _folder.Write("plugins.txt", $"# ours\n{line}\n").Refusal();

        Assert.Contains($"plugins.txt line 2: {says}", refusal);
        Assert.DoesNotContain("hunter2", refusal);
    }
}
