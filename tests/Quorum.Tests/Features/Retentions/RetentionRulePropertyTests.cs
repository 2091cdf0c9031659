using System.Text.Json.Nodes;
using Quorum.Features.Declarations;
using Quorum.Features.Retentions;

namespace Quorum.Tests.Features.Retentions;

/// <summary>Whenever the rule calls a change harmless, no document or snapshot disappears sooner than without the change.</summary>
public sealed class RetentionRulePropertyTests
{
    private const int Pairs = 1500;

    private static readonly string?[] Ages = [null, "1d", "2d", "48h", "5d", "9d", "14d", "20d"];
    private static readonly int?[] Counts = [null, 1, 3, 8];

    private static readonly Dictionary<string, Subject> Subjects = new()
    {
        ["lifecycle policy"] = new(LifecyclePolicy, DeletionModel.Documents, body => RetentionTerms.OfLifecyclePolicy(Flat(body))),
        ["snapshot policy"] = new(SnapshotPolicy, DeletionModel.Snapshots, body => RetentionTerms.OfSnapshotPolicy(Flat(body))),
        ["data stream"] = new(DataStream, DeletionModel.BackingIndices, body => RetentionTerms.OfStream(
            body["lifecycle"] is { } lifecycle ? Flat(lifecycle) : null, (string?)body["default"], (string?)body["max"])),
    };

    /// <summary>Each is an entry that somebody could well add to the list.</summary>
    private static readonly Dictionary<string, Func<FieldChange, bool>> PlantedBugs = new()
    {
        ["only the delete phase's age matters"] = field => field.Path is "warm.min_age" or "cold.min_age",
        ["no expiry is the longest expiry"] = field => field.Path is "retention.expire_after" && field.Rises(double.PositiveInfinity),
        ["a first retention is a rise"] = field => field.Path is "data_retention" && field.Rises(0),
        ["a schedule deletes nothing"] = field => field.Path is "schedule",
    };

    [Theory]
    [InlineData("lifecycle policy")]
    [InlineData("snapshot policy")]
    [InlineData("data stream")]
    public void Change_ThatTheRuleCallsHarmless_DeletesNothingSooner(string subject)
    {
        var harmless = HarmlessPairs(Subjects[subject], RetentionRule.Default).ToList();

        Assert.Null(harmless.Find(Subjects[subject].DeletesSooner));

        // A rule that asked about everything would pass the line above.
        Assert.InRange(harmless.Count(pair => Subjects[subject].DeletesSooner(new(pair.After, pair.Before))), Pairs / 50, Pairs);
    }

    [Theory]
    [InlineData("lifecycle policy", "only the delete phase's age matters")]
    [InlineData("snapshot policy", "no expiry is the longest expiry")]
    [InlineData("snapshot policy", "a schedule deletes nothing")]
    [InlineData("data stream", "a first retention is a rise")]
    public void PlantedBug_InTheList_IsFound(string subject, string bug)
    {
        var rule = new RetentionRule([.. RetentionRule.Harmless, PlantedBugs[bug]]);

        Assert.Contains(HarmlessPairs(Subjects[subject], rule), Subjects[subject].DeletesSooner);
    }

    /// <summary>The second definition repeats most choices of the first, because two unrelated ones are seldom a harmless change.</summary>
    private static IEnumerable<Pair> HarmlessPairs(Subject subject, RetentionRule rule)
    {
        var random = new Random((int)SampleSeed.Value);
        for (var count = 0; count < Pairs; count++)
        {
            var first = Enumerable.Range(0, 16).Select(_ => random.Next()).ToArray();
            var second = first.Select(choice => random.Next(5) == 0 ? random.Next() : choice);
            var pair = new Pair(subject.Make(new(first)), subject.Make(new(second)));
            if (rule.IsHarmless(subject.TermsOf(pair.Before), subject.TermsOf(pair.After))) yield return pair;
        }
    }

    private static JsonObject LifecyclePolicy(Choices choose)
    {
        var rollover = Map(("max_age", choose.From(Ages)), ("max_docs", choose.From(Counts)), ("min_docs", choose.From(Counts)));
        var rollsOver = choose.From(true, false) && (rollover.ContainsKey("max_age") || rollover.ContainsKey("max_docs"));
        var phases = Map(
            ("hot", Map(("min_age", choose.From(null, null, "3d")), ("actions", Map(("rollover", rollsOver ? rollover : null))))),
            ("warm", Phase(null, "forcemerge", "set_priority", "shrink")),
            ("cold", Phase(null, null, "readonly", "downsample")),
            ("delete", Phase(null, "delete", "delete", "delete")));
        return Map(("policy", Map(("phases", phases), ("_meta", Map(("owner", choose.From("ada", "bob")))))));

        JsonObject? Phase(params string?[] actions)
        {
            var (age, action) = (choose.From(Ages), choose.From(actions));
            return action is null ? null : Map(("min_age", age), ("actions", Map((action, Map()))));
        }
    }

    private static JsonObject SnapshotPolicy(Choices choose) => Map(
        ("schedule", choose.From("1d", "2d", "3d")),
        ("name", choose.From("daily", "nightly")),
        ("retention", Map(("expire_after", choose.From(Ages)), ("min_count", choose.From(Counts)), ("max_count", choose.From(Counts)))));

    private static JsonObject DataStream(Choices choose)
    {
        var lifecycle = Map(("enabled", choose.From<bool?>(null, true, true, false)), ("data_retention", choose.From(Ages)));
        return Map(
            ("lifecycle", choose.From(lifecycle, lifecycle, lifecycle, null)),
            ("default", choose.From([null, null, null, .. Ages])),
            ("max", choose.From([null, null, null, .. Ages])));
    }

    private static JsonObject Map(params (string Name, JsonNode? Value)[] fields) =>
        new(fields.Where(field => field.Value is not null).Select(field => KeyValuePair.Create(field.Name, field.Value)));

    private static Dictionary<string, string> Flat(JsonNode body) => JsonTree.Flatten(body);

    private sealed record Pair(JsonObject Before, JsonObject After)
    {
        public override string ToString() => $"{Before.ToJsonString()} → {After.ToJsonString()}";
    }

    private sealed record Subject(
        Func<Choices, JsonObject> Make, Func<JsonObject, JsonObject, int[]> Play, Func<JsonObject, RetentionTerms> TermsOf)
    {
        public bool DeletesSooner(Pair pair) =>
            Play(pair.Before, pair.After).Zip(Play(pair.Before, pair.Before)).Any(days => days.First < days.Second);
    }

    private sealed class Choices(IEnumerable<int> numbers)
    {
        private readonly Queue<int> _numbers = new(numbers);

        public T From<T>(params T[] options) => options[_numbers.Dequeue() % options.Length];
    }
}
