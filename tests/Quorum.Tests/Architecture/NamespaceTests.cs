using Quorum.Tests.Images;

namespace Quorum.Tests.Architecture;

/// <summary>Checks that each type's namespace matches its folder, unless the type was already released in another namespace.</summary>
public sealed class NamespaceTests
{
    private const string ExceptionsFile = "tests/Quorum.Tests/Architecture/released-namespaces.txt";

    private static readonly string[] Projects =
        [.. Directory.EnumerateDirectories(Path.Combine(Repository.Root, "src")).Select(folder => Path.GetFileName(folder))];

    private static string[] ListedExceptions =>
        [.. File.ReadLines(Path.Combine(Repository.Root, ExceptionsFile)).Where(line => !line.StartsWith('#'))];

    [Fact]
    public void Types_OutsideTheNamespaceOfTheirFolder_AreExactlyThoseOfTheList()
    {
        var misplaced = Projects.SelectMany(Misplaced).ToList();

        Assert.NotEmpty(misplaced);
        Assert.Empty(misplaced.Where(type => !type.IsPublic).Select(type => type.FullName));
        Assert.Empty(misplaced.Select(type => type.FullName).Except(ListedExceptions));
        Assert.Empty(ListedExceptions.Except(misplaced.Select(type => type.FullName)));
    }

    private static IEnumerable<DeclaredType> Misplaced(string project) =>
        from type in SourceTree.TypesOf(project)
        let expected = $"{SourceTree.RootNamespaceOf(project)}.{type.Folder.Replace('/', '.')}".TrimEnd('.')
        where type.Namespace != expected
        select type;
}
