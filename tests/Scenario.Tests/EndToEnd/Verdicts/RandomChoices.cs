using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>Makes seeded random choices. The candidates are written as JSON with single quotes, separated by |.</summary>
internal sealed class RandomChoices(int seed)
{
    private readonly Random _random = new(seed);

    public bool WithChance(int percent) => _random.Next(100) < percent;

    public T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    /// <summary>Returns a normal value most of the time, so that a definition rarely has two mistakes where one hides the other.</summary>
    public JsonNode? Value(string usualValues, string unusualValues)
    {
        var choices = WithChance(10) ? unusualValues : usualValues;
        return JsonNode.Parse(Pick(choices.Split(" | ")).Replace('\'', '"'));
    }

    /// <summary>Returns an object that includes each field with the given probability, in percent.</summary>
    public JsonObject Object(params (string Name, int Chance, Func<JsonNode?> Value)[] fields)
    {
        var chosen = fields.Where(field => WithChance(field.Chance)).ToList();
        return new(chosen.Select(field => KeyValuePair.Create(field.Name, field.Value())));
    }

    public JsonNode? Time() => Value(
        "'1d' | '7d' | '30d' | '30D' | '12h' | '90m' | '0ms' | '45 d' | '600S'",
        "'1w' | '1M' | '1y' | '30' | 30 | '1.5d' | '0' | '' | null | '7 days' | ['1d']");

    public JsonNode? Size() => Value(
        "'50gb' | '50GB' | '1.5gb' | '500mb' | '1t' | '10 g'",
        "'50GiB' | '50' | 50 | '0b' | '1.5b' | '-5gb' | 'large' | null");

    public JsonNode? Number() =>
        Value("1 | 2 | 5 | 100 | '3'", "0 | -1 | -2 | 1.5 | 'one' | true | null | 3000000000 | '' | [1]");

    public JsonNode? Flag() => Value("true | false", "'true' | 'yes' | 1 | null | 'True'");
}
