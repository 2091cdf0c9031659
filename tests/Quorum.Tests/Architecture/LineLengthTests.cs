using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Architecture;

public sealed class LineLengthTests
{
    private const int Columns = 140;

    [Theory]
    [InlineData("src")]
    [InlineData("build")]
    [InlineData("infra")]
    [InlineData("simulator")]
    [InlineData("workshop")]
    [InlineData("tests/Quorum.Lab")]
    [InlineData("tests/Scenario.Tests")]
    public void Code_OfAFolder_HasNoLineThatNobodyReadsToItsEnd(string folder)
    {
        var files = Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.Split(Path.DirectorySeparatorChar).Intersect(["bin", "obj"]).Any())
            .ToList();
        Assert.NotEmpty(files);

        var tooLong = from file in files
                      from line in File.ReadLines(file).Index()
                      where line.Item.Length > Columns
                      select $"{Path.GetRelativePath(Repository.Root, file)}:{line.Index + 1}: {line.Item.Length} columns";

        Assert.Empty(tooLong);
    }
}
