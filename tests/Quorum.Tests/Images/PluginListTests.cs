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
