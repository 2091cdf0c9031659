using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>Generates cluster settings from the names that the node itself lists.</summary>
/// <param name="defaults">The node's default settings, with flat names.</param>
internal sealed class SettingSamples(RandomChoices random, JsonObject defaults)
{
    private const string Watermark = "cluster.routing.allocation.disk.watermark.";
    private const string MixedValues =
        "true | 'yes' | 0 | 1 | -1 | 50 | 100000 | 0.5 | '1s' | '5M' | '2h' | '1w' | '64mb' "
        + "| '1GiB' | '40%' | '140%' | 'all' | 3000000000";

    private readonly string[] _names = [.. defaults.Select(setting => setting.Key).Order(StringComparer.Ordinal)];

    public JsonObject Settings()
    {
        if (random.WithChance(10)) return Watermarks();

        var name = random.Pick(_names);
        if (random.WithChance(5)) return new() { [name + random.Pick(["s", ".more"])] = 1 };

        var value = random.WithChance(50) ? defaults[name]?.DeepClone() : random.Value(MixedValues, MixedValues);
        return new() { [name] = value };
    }

    private JsonObject Watermarks()
    {
        var isInBytes = random.WithChance(30);
        var values = isInBytes ? "'20gb' | '10gb' | '5gb'" : "'80%' | '88%' | 0.92 | '97%'";
        var settings = random.Object(
            (Watermark + "high", 70, Threshold),
            (Watermark + "flood_stage", 70, Threshold),
            (Watermark + "low.max_headroom", 15, Headroom),
            (Watermark + "high.max_headroom", 15, Headroom),
            (Watermark + "flood_stage.max_headroom", 15, Headroom));
        settings[Watermark + "low"] = Threshold();
        return settings;

        JsonNode? Threshold() => random.Value(values, "'10gb' | '90%' | 85 | '110%'");

        JsonNode? Headroom() => random.Value("'50gb' | '120gb' | '300gb'", "'-1' | '5%'");
    }
}
