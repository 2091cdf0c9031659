using System.Text.RegularExpressions;
using Quorum.Features.Snapshots.Choice;

namespace Quorum.Operations.Restore.Choice;

/// <summary>Relates the numbered or dated indices that follow each other, such as web-000001 and web-000002, by their names.</summary>
internal static partial class IndexSeries
{
    /// <summary>Orders the indices of one series, the oldest first.</summary>
    public static IComparer<string> ByAge { get; } = Comparer<string>.Create((one, other) =>
    {
        var (first, second) = (IndexNameVariants.OriginalName(one), IndexNameVariants.OriginalName(other));
        return first.Length == second.Length ? string.CompareOrdinal(first, second) : first.Length - second.Length;
    });

    /// <summary>Returns the index's first name without its date and number.</summary>
    public static string NameOf(string index) => DateAndNumber().Replace(IndexNameVariants.OriginalName(index), "");

    [GeneratedRegex(@"([-_.]?\d{4}[-_.]\d\d([-_.]\d\d)?(?!\d))?([-_.]?\d+)?\z")]
    private static partial Regex DateAndNumber();
}
