using Quorum.Base.Input.Values;

namespace Quorum.Features.Declarations.Known;

/// <summary>The named privileges of a version of Elasticsearch.</summary>
internal sealed class KnownPrivileges(NameList list)
{
    private static readonly KnownPrivileges[] Lists =
        [.. NameList.All("privileges").Select(list => new KnownPrivileges(list))];

    public NameList List { get; } = list;

    public Vocabulary ClusterPrivileges { get; } = VocabularyOf(list, "cluster ");

    public Vocabulary IndexPrivileges { get; } = VocabularyOf(list, "index ");

    /// <summary>
    /// Returns the privileges of this Elasticsearch version. If Quorum has no list for it, uses the next newer list, or else the newest.
    /// </summary>
    public static KnownPrivileges For(Version version)
    {
        var inOrder = Lists.OrderBy(each => each.List.Version).ToList();
        var minor = new Version(version.Major, version.Minor);
        return inOrder.Find(each => each.List.Version >= minor) ?? inOrder[^1];
    }

    private static Vocabulary VocabularyOf(NameList list, string scope) => new(
    [
        .. from line in list.Lines
           where line.StartsWith(scope, StringComparison.Ordinal)
           select line[scope.Length..],
    ]);
}
