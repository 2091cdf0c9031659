using System.Text;
using System.Text.Unicode;
using CsCheck;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images;

/// <summary>
/// Tests that large files, which are streamed from disk, are handled in the same way as files that are loaded into memory.
/// </summary>
public sealed class LargeContextTests
{
    private const string WordsFile = "config/words.txt";
    private const int LineCount = BuildContext.MaxBytesInMemory / 4;

    /// <summary>Generates files with line endings, NUL bytes and UTF-8 sequences near the boundary between two read blocks.</summary>
    private static readonly Gen<byte[]> Files =
        from block in Gen.OneOf(8, 4096, 8000, 16000)
        from before in Gen.Int[0, 8]
        from parts in Gen.OneOf<byte[]>([13, 10], [13], [10], [0], [0xE2, 0x82, 0xAC], [0xE2], [97]).Array[0, 6]
        select Enumerable.Repeat((byte)'\n', block - before).Concat(parts.SelectMany(part => part)).ToArray();

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void OpenTar_LargeFile_IsNeverInMemory()
    {
        const int size = 32 << 20;
        using var folder = new TeamFolder();
        using (var file = File.Create(folder["config/model.bin"])) file.SetLength(size);
        var before = GC.GetAllocatedBytesForCurrentThread();

        using var archive = folder.Read().Context.OpenTar();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, size / 2);
        Assert.True(archive.Length > size);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Read_LargeTextFromWindows_LosesItsMarkAndCarriageReturns()
    {
        using var windows = new TeamFolder().Write(WordsFile, "\uFEFF" + Text("\r\n"));
        using var linux = new TeamFolder().Write(WordsFile, Text("\n"));

        Assert.Equal(linux.Tag(), windows.Tag());
        Assert.Equal(Text("\n"), windows.SentContent(WordsFile));
    }

    [Fact]
    public void Read_LargeTextWithALatin1Byte_NamesItsLine()
    {
        using var folder = new TeamFolder().Write(WordsFile, [.. Encoding.UTF8.GetBytes(Text("\n")), 0xE4]);

        Assert.Contains($"{LineCount + 1}: this line is not UTF-8", folder.Refusal());
    }

    [Fact]
    public void OpenTar_FileChangedOrGoneSinceTheTag_IsRefused()
    {
        using var folder = new TeamFolder().Write(WordsFile, Text("\n"));
        var context = folder.Read().Context;
        ContentTag.Compute(context, new Dictionary<string, string>(), null, "linux/amd64");

        folder.Write(WordsFile, Text(" "));
        Assert.Contains("words.txt changed during the build", Assert.Throws<StageException>(context.OpenTar).Message);
        File.Delete(folder[WordsFile]);
        Assert.Contains("words.txt can no longer be read", Assert.Throws<StageException>(context.OpenTar).Message);
    }

    [Fact]
    public void LineEndings_ReadInBlocks_AreJudgedAsAWhole() => Assert.All(
        Samples(),
        bytes => Assert.Equal(
            bytes.Contains((byte)'\r') && !bytes.Take(8000).Contains((byte)0)
                && !Encoding.Latin1.GetString(bytes).Replace("\r\n", "\n").Contains('\r'),
            LineEndings.IsTextWithCrLf(new MemoryStream(bytes))));

    [Fact]
    public void Text_ReadInBlocks_IsJudgedAsAWhole() => Assert.All(
        Samples(),
        bytes =>
        {
            Utf8.ToUtf16(bytes, new char[bytes.Length], out var validBytes, out _, replaceInvalidSequences: false);
            var textBytes = bytes.Take(validBytes).TakeWhile(each => each != 0).ToList();
            int? expectedLine = textBytes.Count == bytes.Length ? null : textBytes.Count(each => each == '\n') + 1;

            Assert.Equal(expectedLine, TextFile.FirstGarbledLine(TextFile.Decode(new MemoryStream(bytes), TextFile.MaxBytes)!));
        });

    private static IEnumerable<byte[]> Samples()
    {
        var random = new PCG(1, 2026);
        for (var count = 0; count < 2000; count++) yield return Files.Generate(random, null, out _);
    }

    private static string Text(string lineEnd) => string.Concat(Enumerable.Repeat("a€" + lineEnd, LineCount));
}
