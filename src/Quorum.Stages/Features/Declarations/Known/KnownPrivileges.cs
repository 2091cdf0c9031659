using Quorum.Base.Input.Values;

namespace Quorum.Features.Declarations.Known;

/// <summary>The named privileges of a version of Elasticsearch.</summary>
internal sealed class KnownPrivileges
{
    private static readonly KnownPrivileges[] Lists =
        [.. NameList.All("privileges").Select(list => new KnownPrivileges(list))];

    private KnownPrivileges(NameList list)
    {
        List = list;
        ClusterPrivileges = VocabularyOf("cluster ");
        IndexPrivileges = VocabularyOf("index ");
    }

    public NameList List { get; }

    public Vocabulary ClusterPrivileges { get; }

    public Vocabulary IndexPrivileges { get; }

    /// <summary>
    /// Returns the privileges of this Elasticsearch version. If Quorum has no list for it, uses the next newer list, or else the newest.
    /// </summary>
    public static KnownPrivileges For(Version version)
    {
        var inOrder = Lists.OrderBy(each => each.List.Version).ToList();
        var minor = new Version(version.Major, version.Minor);
        return inOrder.Find(each => each.List.Version >= minor) ?? inOrder[^1];
    }

    private Vocabulary VocabularyOf(string scope) => new(
    [
        .. from line in List.Lines
           where line.StartsWith(scope, StringComparison.Ordinal)
           select line[scope.Length..],
    ]);
}
