using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Interruptions;

/// <summary>One way to interrupt a command.</summary>
/// <param name="Number">The write's position among the writes that are tested, starting at 1.</param>
/// <param name="WriteIndex">The write's position among all writes of the command, starting at 0.</param>
/// <param name="DiesAfterWrite">Whether the runner dies after the write takes effect, without receiving the response.</param>
/// <param name="OtherCommand">Another command that runs after the interruption and before <c>Status</c>.</param>
internal sealed record InterruptionPoint(int Number, int WriteIndex, Write Write, bool DiesAfterWrite, string? OtherCommand = null)
{
    /// <summary>The name that follows the situation's name in <c>--interruptions</c>, e.g. <c>7-after</c>.</summary>
    public string Name => $"{Number}-{Kind}";

    public int AppliedWriteCount => DiesAfterWrite ? WriteIndex + 1 : WriteIndex;

    public string Kind => this switch
    {
        { DiesAfterWrite: false } => "before",
        { OtherCommand: null } => "after",
        _ => "between",
    };

    /// <summary>
    /// Returns three interruption points for each write. If a write is repeated, only its first, second and last occurrence are tested. For
    /// the lock, these are the acquisition, a heartbeat and the release. The intervening commands are used in rotation.
    /// </summary>
    public static List<InterruptionPoint> AllOf(List<Write> writes, string[] otherCommands)
    {
        var positions = Enumerable.Range(0, writes.Count).Where(IsSelected);
        return [.. positions.SelectMany((position, index) => PointsAround(index + 1, position))];

        bool IsSelected(int position)
        {
            var write = writes[position];
            if (!write.IsRepetitive) return true;

            return writes.Take(position).Count(IsSameCall) < 2 || writes.FindLastIndex(IsSameCall) == position;

            bool IsSameCall(Write other) => other.Name == write.Name;
        }

        InterruptionPoint[] PointsAround(int number, int position)
        {
            var after = new InterruptionPoint(number, position, writes[position], DiesAfterWrite: true);
            return
            [
                after with { DiesAfterWrite = false },
                after,
                after with { OtherCommand = otherCommands[number % otherCommands.Length] }
            ];
        }
    }

    public override string ToString()
    {
        var description = $"the runner dies {(DiesAfterWrite ? "after" : "before")} write {Number}, {Write.Name}";
        return OtherCommand is null ? description : $"{description}; then somebody runs {OtherCommand}";
    }
}
