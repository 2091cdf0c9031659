using System.Text;
using Quorum.Base.Input.Settings;
using Quorum.Features.History;
using Quorum.Features.Images.Pinning;
using Quorum.Features.Images.Registry;
using Quorum.Features.Secrets;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images;

/// <summary>A file outside <c>cluster/</c> takes effect as its author means it, or is refused with its real cause.</summary>
public sealed class MisreadFileTests : IDisposable
{
    private const string Profile = "../../.nuke/parameters.prod.json", ProdYml = "elasticsearch.prod.yml";
    private const string Options = "config/jvm.options.d/heap.options", Synonyms = "config/analysis/synonyms.txt";

    private readonly TeamFolder _image = new();

    public void Dispose() => _image.Dispose();

    [Fact]
    public void ProfilesYml_ThatNoProfileNames_IsRefusedUntilOneDoes()
    {
        const string line = $"\"ElasticsearchYml\": \"{ProdYml}\"";
        _image.Write(ProdYml, "http.compression: true").Write(Profile, $"{{\n// {line}\n}}");
        Assert.Matches($"{ProdYml}: no profile uses this file.* → set ElasticsearchYml", _image.Refusal());

        Assert.Empty(_image.Write(Profile, $"{{ {line} }}").Read().Warnings);

        _image.Write(Profile, "{}").Settings = _image.Settings with { ElasticsearchYml = ProdYml };
        Assert.Empty(_image.Read().Warnings);
    }

    [Fact]
    public void ProfilesYml_BesideALink_IsRefusedUnlessTheLinkLeadsToIt()
    {
        _image.Write(ProdYml, "http.compression: true").Link("config/other", "elasticsearch.yml");
        Assert.Contains("no profile uses this file", _image.Refusal());

        File.Delete(_image[TeamFolder.Yml]);
        _image.Link(TeamFolder.Yml, $"../{ProdYml}").Read();
    }

    [Theory]
    [InlineData("plugins.prod.txt", "analysis-icu")]
    [InlineData("Dockerfile.prod", "FROM a")]
    [InlineData("config/jvm.options.d/heap.prod.options", "-Xms2g\n-Xmx2g")]
    public void File_WithAProfilesSuffixThatHasNoEffect_IsRefused(string file, string text)
    {
        _image.Write(file, text).Read();

        Assert.Matches($"{file}: .*profile prod.* → .*settings-per-profile", _image.Write(Profile, "{}").Refusal());
    }

    [Theory]
    [InlineData(Synonyms, "a, b\n// couch, sofa", "a, b\n# couch, sofa")]
    [InlineData("config/synonyms.csv", "a, b\ncouch;sofa", "a, b\ncouch, sofa")]
    [InlineData("config/stopwords.txt", "a\n```", "a")]
    [InlineData(TeamFolder.Yml, "\nnode.attr.a: b // ours", "node.attr.a: b # ours")]
    public void Text_OfAnotherFormat_IsRefusedAtItsLine(string file, string wrong, string right)
    {
        Assert.Contains($"{file} line 2: ", _image.Write(file, wrong).Refusal());
        Assert.Empty(_image.Write(file, right).Read().Warnings);
    }

    [Fact]
    public void Yml_WithATabOnAnEmptyLineOrBeforeAComment_GivesTheSameImage() => Assert.Equal(
        _image.Write(TeamFolder.Yml, "node.attr.a: b\n\n# ours\nnode.attr.c: d\n").Tag(),
        _image.Write(TeamFolder.Yml, "node.attr.a: b\n\t\n\t# ours\nnode.attr.c: d\n").Tag());

    [Fact]
    public void Synonym_WithANoBreakSpace_IsSentWithASpace() =>
        Assert.Equal("tee shirt, top\n", _image.Write(Synonyms, "tee\u00A0shirt, top\n").SentContent(Synonyms));

    [Theory]
    [InlineData("config/synonyms.csv")]
    [InlineData("config/WORDS.TXT")]
    [InlineData("config/stopwords")]
    [InlineData("config/hunspell/de/de.dic")]
    public void WordList_InUtf16_IsSentAsUtf8WhateverItsName(string file)
    {
        byte[] saved = [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("café, bistro\r\n")];

        Assert.Equal("café, bistro\n", _image.Write(file, saved).SentContent(file));
    }

    [Theory]
    [InlineData("config/words.csv")]
    [InlineData("config/WORDS.TXT")]
    public void WordList_InWindows1252_IsRefused(string file) =>
        Assert.Contains($"{file} line 1: this line is not UTF-8", _image.Write(file, Encoding.Latin1.GetBytes("café")).Refusal());

    [Theory]
    [InlineData("-XX:MaxRAMPercentage=50%", "-XX:MaxRAMPercentage=50")]
    [InlineData("-XX:MaxRAMPercentage=150", "-XX:MaxRAMPercentage=62.5")]
    [InlineData("-XX:MaxDirectMemorySize=1.5g", "-XX:MaxDirectMemorySize=1536m")]
    [InlineData("-XX:G1ReservePercent=25%", "-XX:G1ReservePercent=25")]
    [InlineData("-XX:MaxGCPauseMillis=200ms", "-XX:MaxGCPauseMillis=200")]
    [InlineData("-XX:ActiveProcessorCount=1.5", "-XX:ActiveProcessorCount=2")]
    [InlineData("-Xss1.5m", "-Xss1536k")]
    public void JvmOption_WithANumberThatJavaCannotRead_IsRefused(string wrong, string right)
    {
        Assert.Matches("line 1: Java does not start with .* → .*whole", _image.Write(Options, wrong).Refusal());
        Assert.Empty(_image.Write(Options, right).Read().Warnings);
    }

    [Theory]
    [InlineData("-Xmx2g", true)]
    [InlineData("-Xms1791m", true)]
    [InlineData("-Xms1792m", false)]
    public void Heap_WithOnlyOneSize_IsRefusedIfJavaChoosesAnother(string option, bool isRefused)
    {
        _image.Write(Options, option);
        if (isRefused) Assert.Matches("line 1: .*without a matching.*would not start → give -Xms and -Xmx", _image.Refusal());
        else Assert.Contains("without a matching", Assert.Single(_image.Read().Warnings));

        _image.Settings = _image.Settings with { NodeGroups = """{ "data": { "Heap": "1g" } }""" };
        Assert.Contains("without a matching", Assert.Single(_image.Read().Warnings));
    }

    [Theory]
    [InlineData("hunter2 \r\n")]
    [InlineData(" hunter2")]
    [InlineData("hunter2\u200B\n")]
    public void Secret_WithAnInvisibleCharacterAtAnEnd_IsRefusedWithItsCause(string text)
    {
        var refusal = Assert.Throws<InputException>(KeystoreWith(text).Check).Message;

        Assert.Matches("space.*echo.*Command Prompt", refusal);
        Assert.DoesNotContain("hunter2", refusal);
        KeystoreWith("hunter 2\r\n").Check();
        KeystoreWith(" {\n} \n").Check();
    }

    [Theory]
    [InlineData("../../infra/dump.sql")]
    [InlineData("../known-versions.json")]
    [InlineData("base.lock.json")]
    [InlineData("scan-exceptions.json")]
    [InlineData("Dockerfile")]
    [InlineData(".dockerignore")]
    public void File_ThatIsTooLargeToReadWhole_IsRefusedWithItsNameAndTheLimit(string file)
    {
        _image.Write(".dockerignore", "Dockerfile\n*.json").Write(file, "");
        using (var stream = File.Create(_image[file])) stream.SetLength((64 << 20) + 1);

        Assert.Matches($"{Path.GetFileName(file)} is larger than 64 MiB", Assert.Throws<StageException>(ReadEverything).Message);
        File.Delete(_image[file]);
        if (file != "Dockerfile") ReadEverything();

        void ReadEverything()
        {
            _ = FileItems.ForInfra(_image.Settings.Root).Count();
            KnownVersionsFile.OrBuiltIn(_image.Settings.Root);
            BaseLock.Read(_image.Settings.Root);
            ScanException.Read(_image.Settings.ImageFolder);
            _image.Read();
        }
    }

    [Fact]
    public void OtherJsonFile_AsPeopleWriteIt_IsReadLikeThoseOfTheCluster()
    {
        const string entry = """{ "name": "CVE-1", "until": "2030-01-31", "reason": "unused" }""";

        _image.Write(ScanException.FileName, $"[\n  # ours\n  {entry},\n]");
        Assert.Single(ScanException.Read(_image.Settings.ImageFolder));

        _image.Write(ScanException.FileName, "[\n  None ]");
        Assert.Matches("line 2: .*None", Assert.Throws<StageException>(() => ScanException.Read(_image.Settings.ImageFolder)).Message);
    }

    private KeystoreCommand KeystoreWith(string text) =>
        new(_image.Settings.Root, "s3.client.other.secret_key", _image.Write("value", text)["value"], false, null, null);
}
