using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.BuildImage;
using Spectre.Console;

namespace Quorum.Tests.Features.Images;

public sealed class ImageSourceTests : IDisposable
{
    private const string EntryPoint = "quorum-entrypoint.sh";

    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Folder_OfThisRepository_GetsTheEntryPointAndNoWarning()
    {
        var source = _folder.Read();

        Assert.Empty(source.Warnings);
        Assert.False(File.Exists(_folder[EntryPoint]));
        Assert.Equal(
            ["NodeLock.java", "config", TeamFolder.Yml, "config/jvm.options.d", "config/jvm.options.d/quorum.options", EntryPoint],
            source.Context.Entries.Select(entry => entry.Path));
        Assert.True(source.Context.Entries[^1].Executable);
    }

    [Fact]
    public void Folder_OfTheRelease_GetsTheCurrentEntryPointAndItsCopiesAreNamed()
    {
        var builtInEntryPoint = _folder.SentContent(EntryPoint);
        UnpackRelease();

        Assert.Equal(builtInEntryPoint, _folder.SentContent(EntryPoint));
        Assert.Collection(
            _folder.Read().Warnings,
            warning => Assert.Contains($"{EntryPoint}: this copy is no longer used", warning),
            warning => Assert.Contains("NodeLock.java: this copy is no longer used", warning));
    }

    [Fact]
    public void EntryPoint_EditedByTheTeam_IsUsedExecutableAndWithoutItsMark()
    {
        var source = _folder.Write(EntryPoint, "\uFEFF#!/bin/bash\r\nours\r\n").Read();

        Assert.Equal("#!/bin/bash\nours\n", _folder.SentContent(EntryPoint));
        Assert.True(source.Context.Entries[^1].Executable);
        Assert.Contains("instead of Quorum's", Assert.Single(source.Warnings));
    }

    [Theory]
    [InlineData("config/analysis/synonyms.txt")]
    [InlineData("config/log4j2.properties")]
    [InlineData("config/certs/ca.pem")]
    public void File_AddedToConfig_ArrivesWithoutItsMark(string file)
    {
        Assert.Equal("text\n", _folder.Write(file, "\uFEFFtext\n").SentContent(file));
        Assert.Empty(_folder.Read().Warnings);
    }

    [Theory]
    [InlineData("synonyms.txt", false)]
    [InlineData("synonyms.txt", true)]
    [InlineData("config/synonyms.txt", true)]
    public void File_ThatNoCopyTakes_IsNamedAndKeepsTheTag(string file, bool usesReleasedFolder)
    {
        if (usesReleasedFolder) UnpackRelease();
        var before = _folder.Tag();

        Assert.Equal(before, _folder.Write(file, "a, b").Tag());
        Assert.Single(_folder.Read().Warnings, warning => warning.Contains($"/{file}: no COPY step includes", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("COPY [ \"more/a b.txt\", \"/x/\" ]")]
    [InlineData("copy\t--chown=1:0  ./more/*.txt /x/")]
    [InlineData("ARG D=more\nADD ${D}/ /x/")]
    [InlineData("COPY . /x/")]
    public void File_ThatACopyTakes_IsSent(string copyStep)
    {
        File.AppendAllText(_folder["Dockerfile"], copyStep);

        Assert.Equal("a", _folder.Write("more/a b.txt", "a").SentContent("more/a b.txt"));
    }

    [Fact]
    public void Settings_BehindALink_AreChecked()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "links need a privilege there");
        File.Delete(_folder[TeamFolder.Yml]);
        File.CreateSymbolicLink(_folder[TeamFolder.Yml], "../prod.yml");

        Assert.Contains("does not point to a file", _folder.Refusal());
        Assert.Contains("without a master", _folder.Write("prod.yml", "node.roles: [data]").Refusal());
    }

    [Theory]
    [InlineData("FROM elasticsearch:9.1.0", 1)]
    [InlineData("\uFEFFFROM --platform=linux/amd64 r.test:5000/es:9.1.0-amd64@sha256:0", 1)]
    [InlineData("ARG V=9.1.0\nFROM es:${V} AS es\nFROM tools:8.0.0\nFROM es", 2)]
    public void From_AnotherVersion_IsRefusedWithBoth(string dockerfile, int line) => Assert.Contains(
        $"Dockerfile line {line}: FROM has version 9.1.0, but ElasticsearchVersion is 8.17.2",
        _folder.Write("Dockerfile", dockerfile).Refusal());

    [Theory]
    [InlineData("FROM es:8.17.2")]
    [InlineData("FROM ours:1.0.0")]
    [InlineData("ARG ELASTICSEARCH_VERSION=9.1.0\nFROM es:$ELASTICSEARCH_VERSION")]
    public void From_AnotherImage_IsAWarning(string fromLine)
    {
        var rest = File.ReadAllText(_folder["Dockerfile"]).Split("\nFROM ${BASE_IMAGE}")[1];

        Assert.Contains("BaseImage", Assert.Single(_folder.Write("Dockerfile", fromLine + rest).Read().Warnings));
    }

    [Fact]
    public void Folder_ProblemsInSeveralFiles_AreReportedAtOnce()
    {
        File.AppendAllText(_folder["Dockerfile"], "COPY nothing /\nUSER root\n");
        _folder.Write(TeamFolder.Yml, "node.attr.a:\nnode.roles: []")
            .Write("config/elasticsearch.yaml", "")
            .Write("config/synonyms.txt", Encoding.Latin1.GetBytes("café"))
            .Write("plugins.txt", "a b");

        Assert.Equal(7, _folder.Refusal().Split(Environment.NewLine).Length);
    }

    [Fact]
    public async Task DryRun_HarmfulSetting_IsRefusedBeforeAnyRequest()
    {
        var settings = _folder.Write(TeamFolder.Yml, "node.roles: [data]").Settings;
        var command = new BuildImageCommand();
        await using var runner = new CommandRunner(settings, SystemClock.Instance, [command], new NoOutput()) { DryRun = true };

        var error = await Assert.ThrowsAnyAsync<StageException>(() => runner.RunAsync(command, CancellationToken.None));

        Assert.Contains("without a master", error.Message);
    }

    [Fact]
    public void Warning_OfTheFolder_IsPrintedBelowItsStage()
    {
        using var output = new StringWriter();
        var outcome = StageOutcome.Changed("BuildImage", "built").With(_folder.Write(TeamFolder.Yml, "node.name: a").Read().Facts);

        RunSummary.WriteStage(AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(output) }), outcome);

        Assert.Contains("\n  warning: images/elasticsearch/config/elasticsearch.yml line 1: node.name: a is ignored", $"{output}");
    }

    private void UnpackRelease()
    {
        Directory.Delete(_folder[""], recursive: true);
        var archive = Path.Combine(Repository.Root, "tests", "Quorum.Tests", "Features", "Images", "released-folder.tar.gz");
        using var stream = new GZipStream(File.OpenRead(archive), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(stream, Directory.CreateDirectory(_folder[""]).FullName, overwriteFiles: false);
    }
}
