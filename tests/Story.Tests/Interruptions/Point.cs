using Quorum.Testing.Machine;

namespace Quorum.Stories.Interruptions;

/// <summary>One way to interrupt a command.</summary>
/// <param name="Number">Of the write among those that count, from 1.</param>
/// <param name="Place">Of the write among all that the command sends, from 0.</param>
/// <param name="IsWritten">The runner dies after the write, and never sees the answer.</param>
/// <param name="Other">A command that somebody runs before they look at <c>Status</c>.</param>
internal sealed record Point(int Number, int Place, Write Write, bool IsWritten, string? Other = null)
{
    /// <summary>As <c>--interruptions</c> takes it after the situation's name, e.g. <c>7-after</c>.</summary>
    public string Name => $"{Number}-{Kind}";

    public int ArrivedWrites => IsWritten ? Place + 1 : Place;

    public string Kind => this switch
    {
        { IsWritten: false } => "before",
        { Other: null } => "after",
        _ => "between",
    };

    /// <summary>
    /// Returns three points for each write. Of writes that are repeated, the first, the second and the last count: for
    /// the lock, those are its taking, a heartbeat and its release. The other commands take turns.
    /// </summary>
    public static List<Point> AllOf(List<Write> writes, string[] others)
    {
        var places = Enumerable.Range(0, writes.Count).Where(Counts);
        return [.. places.SelectMany((place, index) => Around(index + 1, place))];

        bool Counts(int place)
        {
            var write = writes[place];
            if (!write.IsRepeated) return true;

            return writes.Take(place).Count(IsAlike) < 2 || writes.FindLastIndex(IsAlike) == place;

            bool IsAlike(Write other) => other.Name == write.Name;
        }

        Point[] Around(int number, int place)
        {
            var after = new Point(number, place, writes[place], IsWritten: true);
            return [after with { IsWritten = false }, after, after with { Other = others[number % others.Length] }];
        }
    }

    public override string ToString()
    {
        var death = $"the runner dies {(IsWritten ? "after" : "before")} write {Number}, {Write.Name}";
        return Other is null ? death : $"{death}; then somebody runs {Other}";
    }
}
