using System.Text.Json.Nodes;

namespace Quorum.Tests.Features.Retentions;

/// <summary>
/// Plays Elasticsearch's deleting services day by day, and notes when each piece of data disappears. It follows Elasticsearch's source, and
/// shares no code with the rule. A definition is replaced on <see cref="SwitchDay"/>, and only the data of that day is followed.
/// </summary>
internal static class DeletionModel
{
    public const int SwitchDay = 12, Never = int.MaxValue;

    private const int LastDay = 90;

    private static readonly string[] Phases = ["hot", "warm", "cold", "delete"];

    /// <summary>A series gets one document a day. Without a rollover, it also gets one index a day.</summary>
    /// <returns>For each day's document, the day on which it is deleted or downsampled.</returns>
    public static int[] Documents(JsonObject policy, JsonObject nextPolicy)
    {
        var indices = new List<ManagedIndex>();
        var gone = Enumerable.Repeat(Never, SwitchDay).ToArray();
        for (var day = 0; day <= LastDay; day++)
        {
            var phases = (day < SwitchDay ? policy : nextPolicy)["policy"]!["phases"]!;
            var rollover = phases["hot"]?["actions"]?["rollover"];
            if (rollover is null || indices is [] || indices[^1].RolledOver is not null || indices[^1].Phase > 0) indices.Add(new(day));
            indices[^1].Documents.Add(day);

            foreach (var index in indices.Where(each => each.Advance(phases, day)))
            {
                foreach (var document in index.Documents.Where(written => written < SwitchDay))
                    gone[document] = Math.Min(gone[document], day);
            }
        }

        return gone;
    }

    /// <summary>Every fourth snapshot is partial. The schedule is the number of days between two snapshots.</summary>
    public static int[] Snapshots(JsonObject policy, JsonObject nextPolicy)
    {
        var kept = new List<(int Day, bool IsComplete)>();
        var gone = Enumerable.Repeat(Never, SwitchDay).ToArray();
        for (var day = 0; day <= LastDay; day++)
        {
            var current = day < SwitchDay ? policy : nextPolicy;
            if (day % Days(current["schedule"]) == 0) kept.Add((day, day % 4 != 3));
            if (current["retention"] is not JsonObject { Count: > 0 } retention) continue;

            foreach (var snapshot in kept.FindAll(each => IsEligible(each, kept, retention, day)))
            {
                kept.Remove(snapshot);
                if (snapshot.Day < SwitchDay) gone[snapshot.Day] = day;
            }
        }

        return gone;
    }

    /// <summary>A stream rolls over every day. Each version has the fields <c>lifecycle</c>, <c>default</c> and <c>max</c>.</summary>
    public static int[] BackingIndices(JsonObject stream, JsonObject nextStream)
    {
        return [.. Enumerable.Range(0, SwitchDay).Select(FirstDayWithout)];

        int FirstDayWithout(int rolledOver) => Enumerable.Range(rolledOver, LastDay)
            .FirstOrDefault(day => Deletes(day < SwitchDay ? stream : nextStream, day - rolledOver), Never);

        static bool Deletes(JsonObject version, int age)
        {
            if (version["lifecycle"] is not { } lifecycle || (bool?)lifecycle["enabled"] == false) return false;

            return age >= Days(version["max"]) || age >= Days(lifecycle["data_retention"] ?? version["default"]);
        }
    }

    private static bool IsEligible((int Day, bool IsComplete) snapshot, List<(int Day, bool IsComplete)> all, JsonObject retention, int day)
    {
        var newerComplete = all.Count(other => other.IsComplete && other.Day > snapshot.Day);
        var expiry = Days(retention["expire_after"]);
        if (expiry is null && !snapshot.IsComplete && newerComplete > 0) return true;

        // Everything up to the newest surplus complete snapshot goes, and so do the partial ones right after it.
        var max = (int?)retention["max_count"];
        if (all.Count(other => other.IsComplete) > max && newerComplete >= max) return true;
        if (snapshot.IsComplete && newerComplete < (int?)retention["min_count"]) return false;

        return day - snapshot.Day > expiry;
    }

    private static int? Days(JsonNode? age) => $"{age}" switch
    {
        "" => null,
        [.. var hours, 'h'] => int.Parse(hours, provider: null) / 24,
        var days => int.Parse(days.TrimEnd('d'), provider: null),
    };

    private sealed class ManagedIndex(int created)
    {
        private bool _isPhaseDone = true;

        public List<int> Documents { get; } = [];

        public int? RolledOver { get; private set; }

        public int Phase { get; private set; } = -1;

        /// <returns>Whether the index loses its documents today.</returns>
        public bool Advance(JsonNode phases, int day)
        {
            while (true)
            {
                if (!_isPhaseDone)
                {
                    var actions = phases[Phases[Phase]]?["actions"];
                    if (actions?["rollover"] is { } rollover && !TryRollOver(rollover, day)) return false;
                    if (actions?["delete"] is not null || actions?["downsample"] is not null) return true;

                    _isPhaseDone = true;
                }

                // An index moves only to the next phase that the policy has, and only when it is old enough for that one.
                var next = Array.FindIndex(Phases, Phase + 1, name => phases[name] is not null);
                if (next < 0 || day - (RolledOver ?? created) < Days(phases[Phases[next]]!["min_age"])) return false;

                (Phase, _isPhaseDone) = (next, false);
            }
        }

        private bool TryRollOver(JsonNode limits, int day)
        {
            var isDue = day - created >= Days(limits["max_age"]) || Documents.Count >= (int?)limits["max_docs"];
            if (isDue && !(Documents.Count < (int?)limits["min_docs"])) RolledOver = day;
            return RolledOver is not null;
        }
    }
}
