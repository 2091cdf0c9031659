using System.Collections.Immutable;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Planning;

namespace Quorum.Base.Cluster.Records;

/// <summary>
/// The roll record as JSON, short enough for a standard SSM parameter (4 KB) with 90 slots: revisions are stored by number.
/// A record that is still too long, as with long group names, is stored as Base64 of its gzip.
/// </summary>
internal static class RollRecordText
{
    /// <summary>Largest value of a standard parameter, in characters.</summary>
    public const int MaxLength = 4096;

    private const int MaxReason = 400;

    public static string Write(Goal goal, RollRecord record)
    {
        var first = record.Previous.FirstOrDefault(previous => previous is not null);
        var prefix = first is null ? "" : first.TaskDefinition[..(first.TaskDefinition.LastIndexOf('/') + 1)];
        var wire = new Wire
        {
            Id = record.RollId,
            Fingerprint = record.Fingerprint,
            Back = record.Direction == RollDirection.Back,
            BackReason = Words.Cut(record.BackReason, MaxReason),
            Since = record.Since,
            Prefix = prefix,
            Version = $"{first?.Version}",
            Previous = [],
            Touched =
            [
                .. record.Touched.GroupBy(touch => touch.Set, touch => goal.Slots[touch.Slot].Name).Select(set => string.Join(' ', set)),
            ],
            Open = goal.Names(record.OpenSet),
            Replaced = BySlot(goal, record.Replaced),
            Sets = record.SetsDone,
            Canary = record.CanaryDone,
            Nodes = BySlot(goal, record.Nodes),
            Held = BySlot(goal, record.Held),
            Intended = BySlot(goal, record.Intended),
            Allocation = record.AllocationSet,
            Roles = record.ChangesRoles,
            Pace = Write(record.Pace),
            LastPace = Write(record.LastPace),
            End = record.End.ToString(),
            EndReason = Words.Cut(record.EndReason, MaxReason),
        };
        foreach (var (slot, previous) in record.Previous.Index())
        {
            if (previous is null) continue;
            var found = previous.Found is null ? "" : $"<{Number(previous.Found)}";
            var version = previous.Version == first!.Version ? "" : $"@{previous.Version}";
            wire.Previous[goal.Slots[slot].Name] = $"{Number(previous.TaskDefinition)}{version}{found}";

            string Number(string arn) =>
                arn.StartsWith(Family(prefix, goal, goal.Slots[slot].Name), StringComparison.Ordinal)
                && arn.Split(':')[^1] is var number && number.All(char.IsAsciiDigit) ? number : arn;
        }
        var json = JsonSerializer.Serialize(wire, RollJson.Default.Wire);
        return json.Length <= MaxLength ? json : Gzip.Pack(Encoding.UTF8.GetBytes(json));
    }

    /// <summary>Null when it cannot be read: the roll then starts again from the cluster's present state.</summary>
    public static RollRecord? Read(Goal goal, string text)
    {
        Wire? wire;
        try
        {
            wire = JsonSerializer.Deserialize(text.Contains('{') ? text : Unpack(text), RollJson.Default.Wire);
        }
        catch (Exception unread) when (unread is JsonException or FormatException or InvalidDataException)
        {
            return null;
        }
        if (wire is null) return null;
        SlotTouch[] touched =
            [.. from set in wire.Touched.Index() from slot in Slots(goal, set.Item, ' ') select new SlotTouch(slot, set.Index + 1)];
        return new RollRecord
        {
            RollId = wire.Id,
            Fingerprint = wire.Fingerprint,
            Direction = wire.Back ? RollDirection.Back : RollDirection.Forward,
            BackReason = wire.BackReason,
            Since = wire.Since,
            Previous = [.. goal.Slots.Select(slot => Previous(wire, goal, slot.Name))],
            Touched = [.. touched],
            TouchedSlots = SlotSet.Of([.. touched.Select(touch => touch.Slot)]),
            OpenSet = SlotSet.Of([.. Slots(goal, wire.Open, ',')]),
            Replaced = ReadBySlot(goal, wire.Replaced),
            SetsDone = wire.Sets,
            CanaryDone = wire.Canary,
            Nodes = ReadBySlot(goal, wire.Nodes),
            Held = ReadBySlot(goal, wire.Held),
            Intended = ReadBySlot(goal, wire.Intended),
            AllocationSet = wire.Allocation,
            ChangesRoles = wire.Roles,
            Pace = ReadPace(wire.Pace),
            LastPace = ReadPace(wire.LastPace),
            End = Enum.TryParse<RollEnd>(wire.End, out var end) ? end : RollEnd.Running,
            EndReason = wire.EndReason,
        };
    }

    private static IEnumerable<int> Slots(Goal goal, string names, char separator) =>
        names.Split(separator, StringSplitOptions.TrimEntries).Select(goal.IndexOf).Where(slot => slot >= 0);

    // One text, because a set of 30 slots must fit too.
    private static string? BySlot(Goal goal, ImmutableArray<string?> values) =>
        string.Join(' ', values.Index().Where(each => each.Item is not null).Select(each => $"{goal.Slots[each.Index].Name}={each.Item}"))
            is { Length: > 0 } text ? text : null;

    private static ImmutableArray<string?> ReadBySlot(Goal goal, string? text)
    {
        if (text is null) return [];
        var bySlot = text.Split(' ').Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[^1]);
        return [.. goal.Slots.Select(slot => bySlot.GetValueOrDefault(slot.Name))];
    }

    private static string Unpack(string text)
    {
        using var reader = new StreamReader(new GZipStream(new MemoryStream(Convert.FromBase64String(text)), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }

    private static string Family(string prefix, Goal goal, string slot) => $"{prefix}{TaskDefinitionSpec.Family(goal.ClusterName, slot)}:";

    // revision@version<found, where the version is left out when it is the one of most.
    private static PreviousRevision? Previous(Wire wire, Goal goal, string slot)
    {
        if (!wire.Previous.TryGetValue(slot, out var text)) return null;
        var found = text.Split('<', 2);
        var revision = found[0].Split('@', 2);
        return new PreviousRevision(
            Arn(revision[0]),
            ElasticsearchVersion.Parse(revision.Length > 1 ? revision[1] : wire.Version),
            found.Length > 1 ? Arn(found[1]) : null);

        string Arn(string number) => number.Contains(':', StringComparison.Ordinal) ? number : Family(wire.Prefix, goal, slot) + number;
    }

    // Sets and their seconds: with data, without.
    private static List<long>? Write(RollPace pace) =>
        pace.IsKnown ? [pace.Data, (long)pace.DataTime.TotalSeconds, pace.Others, (long)pace.OtherTime.TotalSeconds] : null;

    private static RollPace ReadPace(List<long>? pace) =>
        pace is [var data, var dataSeconds, var others, var otherSeconds]
            ? new RollPace((int)data, TimeSpan.FromSeconds(dataSeconds), (int)others, TimeSpan.FromSeconds(otherSeconds))
            : default;

    internal sealed record Wire(
        string Id = "", string Fingerprint = "", bool Back = false, string BackReason = "", DateTimeOffset Since = default,
        string Prefix = "", string Version = "", string Open = "", string? Replaced = null, int Sets = 0,
        DateTimeOffset? Canary = null, string? Nodes = null, bool Allocation = false, List<long>? Pace = null,
        List<long>? LastPace = null, string End = "", string EndReason = "", bool Roles = false, string? Held = null,
        string? Intended = null)
    {
        public Dictionary<string, string> Previous { get; init; } = [];

        public List<string> Touched { get; init; } = [];
    }

    /// <param name="Host">Where the holder runs. Earlier releases wrote the machine's name alone, and find no match in ours.</param>
    /// <param name="Follows">The parameter's version that the writer had read; 0 for a write that always counts.</param>
    internal sealed record LockText(string Name, string Token, DateTimeOffset Heartbeat, string Host, int Process, long Follows = 0);
}
