using Quorum.Base.Clients.Git;

namespace Quorum.Tests.Base.Clients.Git;

public sealed class LfsPointerSizeTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quorum-lfs-");

    private string FilePath => Path.Combine(_folder.FullName, "words.txt");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(1024, true)]
    [InlineData(1025, false)]
    public void File_ThatBeginsLikeAPointer_IsOneOnlyIfItIsSmall(int bytes, bool isPointer)
    {
        var hash = new string('a', 64);
        File.WriteAllText(FilePath, $"version https://git-lfs.github.com/spec/v1\noid sha256:{hash}\nsize 1\n".PadRight(bytes));

        Assert.Equal(isPointer ? hash : null, LfsPointer.HashIn(FilePath));
    }

    [Fact]
    public void File_ThatIsMissing_IsNoPointer() => Assert.Null(LfsPointer.HashIn(FilePath));
}
