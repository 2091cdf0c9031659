using Quorum.Testing.Machine;

namespace Quorum.Stories.Interruptions;

/// <summary>One way to interrupt a command.</summary>
/// <param name="Number">The write's position among the writes that are tested, starting at 1.</param>
/// <param name="Place">The write's position among all writes of the command, starting at 0.</param>
/// <param name="IsWritten">Whether the runner dies after the write takes effect, without receiving the response.</param>
/// <param name="Other">Another command that runs after the interruption and before <c>Status</c>.</param>
internal sealed record InterruptionPoint(int Number, int Place, Write Write, bool IsWritten, string? Other = null)
{
    /// <summary>The name that follows the situation's name in <c>--interruptions</c>, e.g. <c>7-after</c>.</summary>
    public string Name => $"{Number}-{Kind}";

    public int ArrivedWrites => IsWritten ? Place + 1 : Place;

    public string Kind => this switch
    {
        { IsWritten: false } => "before",
        { Other: null } => "after",
        _ => "between",
    };

    /// <summary>
    /// Returns three interruption points for each write. If a write is repeated, only its first, second and last occurrence are tested. For
    /// the lock, these are the acquisition, a heartbeat and the release. The intervening commands are used in rotation.
    /// </summary>
    public static List<InterruptionPoint> AllOf(List<Write> writes, string[] others)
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

        InterruptionPoint[] Around(int number, int place)
        {
            var after = new InterruptionPoint(number, place, writes[place], IsWritten: true);
            return [after with { IsWritten = false }, after, after with { Other = others[number % others.Length] }];
        }
    }

    public override string ToString()
    {
        var death = $"the runner dies {(IsWritten ? "after" : "before")} write {Number}, {Write.Name}";
        return Other is null ? death : $"{death}; then somebody runs {Other}";
    }
}
