using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Architecture;

public sealed class NamespaceTests
{
    public static TheoryData<string> Projects =>
    [
        .. from parent in (string[])["src", "simulator"]
           from folder in Directory.EnumerateDirectories(Path.Combine(Repository.Root, parent))
           select Path.GetFileName(folder),
    ];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Namespace_OfEachType_FollowsItsFolder(string project)
    {
        var types = SourceTree.TypesOf(project);

        var misplaced = from type in types
                        let expected = $"{SourceTree.RootNamespaceOf(project)}.{type.Folder.Replace('/', '.')}".TrimEnd('.')
                        where type.Namespace != expected
                        select $"{type.FullName} belongs in {expected}";

        Assert.NotEmpty(types);
        Assert.Empty(misplaced);
    }

    /// <summary>The public types of these two projects are in their API lists, which an analyzer checks.</summary>
    [Theory]
    [MemberData(nameof(Projects))]
    public void Types_OutsideTheTwoApis_AreInternal(string project)
    {
        var hasApi = project is "Quorum.Build" or "Quorum.Infra";

        Assert.Equal(hasApi, SourceTree.TypesOf(project).Any(type => type.IsPublic));
    }
}
