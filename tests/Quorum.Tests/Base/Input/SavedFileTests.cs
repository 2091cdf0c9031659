using System.Text;
using Quorum.Features.Declarations;
using Quorum.Features.History;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Kibana;
using Quorum.Features.Inspection;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Base.Input;

/// <summary>A file gives the same result in each encoding that has a byte order mark. Any other text but UTF-8 is refused.</summary>
public sealed class SavedFileTests : IDisposable
{
    private const string Words = "config/analysis/words.txt";

    private static readonly Encoding[] MarkedEncodings = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32];

    private readonly TempFolder _root = new();
    private readonly TeamFolder _image = new();

    /// <summary>Files whose second line is not UTF-8: Windows-1252, the same after a mark, and what PowerShell's >> appends.</summary>
    public static TheoryData<string> GarbledFiles => ["230A23636166E90A", "EFBBBF230A23636166E90A", "230A230061000A00", "230A23EFBFBD0A"];

    public void Dispose()
    {
        _root.Dispose();
        _image.Dispose();
    }

    [Theory]
    [InlineData("synonyms/shop.txt", "café, bistro\n")]
    [InlineData("scripts/find.mustache", "{\n\"query\": \"café\" }\n")]
    [InlineData("ingest/a.json", """{ "description": "café", "processors": [] }""")]
    [InlineData("users.yml", "anna:\n  read: [café-*]\n")]
    public void ClusterFile_WithAMark_IsReadAsInUtf8(string file, string text)
    {
        var expected = BodyOf(Encoding.UTF8.GetBytes(text));

        Assert.All(MarkedEncodings, encoding => Assert.Equal(expected, BodyOf(FromWindows(text, encoding))));

        string BodyOf(byte[] bytes) => $"{Assert.Single(ReadCluster(file, bytes)).Body}";
    }

    [Fact]
    public void SizeLimit_OfAFileInUtf16_CountsItsBytesInUtf8()
    {
        var comment = new string('#', 200 << 10);

        Assert.Single(ReadCluster("users.yml", FromWindows($"{comment}\nanna:\n  read: [a]\n", Encoding.Unicode)));
        Assert.Contains("larger than 256 KiB", RefusalOf("users.yml", FromWindows(comment + comment, Encoding.Unicode)));
    }

    [Theory]
    [InlineData("Dockerfile", null)]
    [InlineData(TeamFolder.Yml, "# café\nnode.attr.a: b\n")]
    [InlineData("config/jvm.options.d/heap.options", "-Xms2g\n-Xmx2g\n")]
    [InlineData("plugins.txt", "analysis-icu\n")]
    [InlineData(Words, "café\nbistro\n")]
    [InlineData("config/log4j2.properties", "status = error\n")]
    [InlineData("config/certs/ca.pem", "-----BEGIN CERTIFICATE-----\n")]
    [InlineData("config/roles.yml", "# café\nreader: {}\n")]
    public void ImageFile_WithAMark_GivesTheSameTagAndHistory(string file, string? text)
    {
        text ??= File.ReadAllText(_image[file]).ReplaceLineEndings("\n");
        var tag = _image.Write(file, text).Tag();
        var history = FileItems.ForNodes(_image.Settings).ToList();

        Assert.All(MarkedEncodings, encoding => Assert.Equal(tag, _image.Write(file, FromWindows(text, encoding)).Tag()));
        Assert.Equal(history, FileItems.ForNodes(_image.Settings));
    }

    [Fact]
    public void DockerIgnore_WithAMark_AppliesItsFirstLine() => Assert.All(
        MarkedEncodings,
        encoding => Assert.True(DockerIgnore.Read(_root.Write(DockerIgnore.FileName, FromWindows("a\n", encoding)).Path).Ignores("a")));

    [Fact]
    public void LinkedFile_InUtf16_IsSentAsUtf8()
    {
        _image.Write("shared/words", FromWindows("café\n", Encoding.Unicode)).Link("config/words.txt", "../shared/words");

        Assert.Equal("café\n", _image.SentContent("config/words.txt"));
    }

    [Theory]
    [InlineData("kibana.yml", "server.name: café\n")]
    [InlineData("config/node.options", "--unhandled-rejections=warn\n")]
    public void KibanaFile_InUtf16_GivesTheSameImage(string file, string text)
    {
        Assert.Equal(TagOf(Encoding.UTF8.GetBytes(text)), TagOf(FromWindows(text, Encoding.Unicode)));

        string TagOf(byte[] bytes)
        {
            var context = KibanaSource.Read(_image.Write($"../kibana/{file}", bytes).Settings.OfKibana).Context;
            return ContentTag.Compute(context, new Dictionary<string, string>(), null, "linux/amd64");
        }
    }

    [Theory]
    [InlineData("config/model.bin", "FFFE61000D000A00", "FFFE61000D000A00")]
    [InlineData("config/words.dat", "EFBBBF61EFBFBD00", "61EFBFBD00")]
    [InlineData("config/words.aff", "EFBBBF61E9", "EFBBBF61E9")]
    [InlineData("config/log4j2.properties", "23E90D0A", "23E90A")]
    [InlineData("config/jvm.options.d/notes.txt", "FFFE6100", "FFFE6100")]
    [InlineData("extra/words.txt", "FFFE6100", "FFFE6100")]
    [InlineData("extra/words.txt", "EFBBBF61", "EFBBBF61")]
    [InlineData("extra/start.sh", "EFBBBF2321E9", "2321E9")]
    public void ImageFile_ThatNeedNotBeUtf8_KeepsTheBytesOfEarlierReleases(string file, string saved, string sent)
    {
        _image.Write("extra/other", "").AppendSteps("COPY extra /extra").Write(file, Convert.FromHexString(saved));

        var entry = _image.Read().Context.Entries.Single(each => each.Path == file);

        Assert.Equal(sent, Convert.ToHexString(entry.Content.Head(int.MaxValue)));
    }

    [Theory, MemberData(nameof(GarbledFiles))]
    public void File_WithAGarbledLine_IsRefusedThereUntilItIsSavedAsUtf8(string hex)
    {
        var garbled = Convert.FromHexString(hex);
        var saved = "#\n#café\n"u8.ToArray();
        const string refusal = "line 2: .*not UTF-8.* save the file as UTF-8";

        Assert.Matches(refusal, RefusalOf("synonyms/shop.txt", garbled));
        Assert.Matches(refusal, Assert.Throws<InputException>(CurlWith(garbled).Check).Message);
        Assert.Contains("line 2 is not UTF-8", Assert.Throws<InputException>(KeystoreWith(garbled).Check).Message);
        Assert.All((string[])[Words, TeamFolder.Yml, "plugins.txt"], file =>
        {
            Assert.Matches($"{file} {refusal}", _image.Write(file, garbled).Refusal());
            Assert.Empty(_image.Write(file, saved).Read().Warnings);
        });

        Assert.Single(ReadCluster("synonyms/shop.txt", saved));
        CurlWith(saved).Check();
        KeystoreWith(saved).Check();
    }

    [Fact]
    public void Secret_InUtf16_MayHaveAsManyCharactersAsInUtf8()
    {
        var longest = new string('a', 8 << 10);

        KeystoreWith(FromWindows(longest, Encoding.Unicode)).Check();
        var tooLong = KeystoreWith(FromWindows($"{longest}a", Encoding.Unicode));
        Assert.Contains("too large", Assert.Throws<InputException>(tooLong.Check).Message);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void CurlBody_PastTheLimit_IsRefused()
    {
        var command = CurlWith([]);
        using (var file = File.Create(_root["body"])) file.SetLength(3L << 30);

        Assert.Contains("larger than 128 MiB", Assert.Throws<InputException>(command.Check).Message);
    }

    private static byte[] FromWindows(string text, Encoding encoding) =>
        [.. encoding.Preamble, .. encoding.GetBytes(text.ReplaceLineEndings("\r\n"))];

    private IReadOnlyList<Definition> ReadCluster(string file, byte[] bytes) =>
        ClusterFolder.Read(_root.Write($"cluster/{file}", bytes).Path, new(8, 19, 21));

    private string RefusalOf(string file, byte[] bytes) => Assert.Throws<StageException>(() => ReadCluster(file, bytes)).Message;

    private CurlCommand CurlWith(byte[] body) => new("/books/_search", null, $"@{_root.Write("body", body)["body"]}", null, null);

    private KeystoreCommand KeystoreWith(byte[] value) =>
        new(_root.Write("value", value).Path, "s3.client.other.secret_key", "value", false, null, null);
}
