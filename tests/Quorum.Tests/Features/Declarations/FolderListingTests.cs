using Quorum.Base.Input.Text;
using Quorum.Features.Declarations;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Declarations;

public sealed class FolderListingTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly Findings _findings = new("cluster");

    [Theory]
    [InlineData("ilm/a.jsonc", "read")]
    [InlineData("ilm/a.JSON", "read")]
    [InlineData("ilm/.a.json", "read")]
    [InlineData("ilm/readme.json", "read")]
    [InlineData("ilm/a", "refused")]
    [InlineData("ilm/a.json.txt", "refused")]
    [InlineData("ilm/a.json.md", "refused")]
    [InlineData("ilm/a.json.bak", "refused")]
    [InlineData(".ilm/a.json", "refused")]
    [InlineData("ilm/a/b/c/d/e/f.json", "refused")]
    [InlineData("users.yml.off", "refused")]
    [InlineData("ilm/there.json.bak", "stays")]
    [InlineData("ilm/README.md", "stays")]
    [InlineData("ilm/.a.json.swp", "stays")]
    [InlineData("ilm/._a.json", "stays")]
    [InlineData(".DS_Store", "stays")]
    [InlineData(".vscode/settings.json", "stays")]
    public void File_OfAnyName_IsReadOrRefusedUnlessItIsANoteOrALeftover(string path, string expected)
    {
        var isRead = List("local", path, "ilm/there.json").Contains(path);

        Assert.Equal(expected, Record.Exception(_findings.ThrowIfErrors) is not null ? "refused" : isRead ? "read" : "stays");
    }

    [Theory]
    [InlineData("local", "ilm/a.json users.yml")]
    [InlineData("prod", "ilm/a.prod.yml users.yml")]
    [InlineData("staging", "ilm/a.json ilm/b.staging.json users.staging.yml")]
    [InlineData("prod+staging", "ilm/a.prod.yml ilm/b.staging.json users.staging.yml")]
    public void File_NamedAfterAProfile_ReplacesThePlainOneThereOnly(string profiles, string expected) => Assert.Equal(
        expected.Split(' '), List(profiles, "ilm/a.json", "ilm/a.prod.yml", "ilm/b.staging.json", "users.yml", "users.staging.yml"));

    [Fact]
    public void File_NamedAlmostAfterAProfile_IsRefused()
    {
        List("prod", "ilm/a.json", "ilm/a.stagign.json");

        Assert.Contains("did you mean staging?", Assert.Throws<StageException>(_findings.ThrowIfErrors).Message);
    }

    [Theory]
    [InlineData("cluster")]
    [InlineData("cluster/ilm")]
    [InlineData("cluster/users.yml")]
    public void Link_ThatLeadsNowhere_IsNoDeletion(string path)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "It needs a symbolic link.");
        Directory.CreateDirectory(Path.GetDirectoryName(_root[path])!);
        File.CreateSymbolicLink(_root[path], _root["nowhere"]);

        Assert.StartsWith(path, Assert.Throws<StageException>(() => ClusterFolder.Read(_root.Path, new(8, 17, 2))).Message);
    }

    public void Dispose() => _root.Dispose();

    private List<string> List(string profiles, params string[] paths)
    {
        foreach (var path in paths) _root.Write(path, "{}");
        var names = new ProfileNames(["local", "staging", "prod"], profiles.Split('+'));
        return [.. new FolderListing(_root.Path, names, _findings).Files().Select(file => file.Path)];
    }
}
