using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Seeds;

/// <summary>The kind of name that clients use for an index, and whether it moves to a new index after the first snapshot.</summary>
internal enum Naming { Plain, MovedAlias, RolledOver, DataStream }

/// <summary>A test index whose characteristics are generated from a random seed.</summary>
/// <param name="Name">What clients write to: an index, an alias or a data stream.</param>
internal sealed record SeededIndex(string Name, Naming Naming, int Shards, int Replicas)
{
    public const string ExcludedField = "secret", VectorField = "vector";

    private const int IndicesPerSeed = 9;

    public bool IsClosed { get; init; }

    public bool RefusesWrites { get; init; }

    public bool ExcludesFields { get; init; }

    public bool HasVectors { get; init; }

    public bool HasExternalVersions { get; init; }

    public bool HasRouting { get; init; }

    /// <summary>True if the index is created after the last snapshot.</summary>
    public bool IsNewerThanSnapshot { get; init; }

    /// <summary>True if a team's own snapshot policy has saved the index since the last full snapshot.</summary>
    public bool HasHourlySnapshot { get; init; }

    /// <summary>True if the replica misses the last writes, and the primary is then lost.</summary>
    public bool HasStaleReplica { get; init; }

    /// <summary>The name of the first concrete index. For a data stream, Elasticsearch chooses that name instead.</summary>
    public string FirstIndexName => Naming switch
    {
        Naming.MovedAlias => $"{Name}-v1",
        Naming.RolledOver => $"{Name}-000001",
        _ => Name,
    };

    public static List<SeededIndex> Of(int seed, Random random)
    {
        var indices = Enumerable.Range(0, IndicesPerSeed).Select(number => Generate($"seed{seed}-{number}", random)).ToList();
        var outdated =
            new SeededIndex($"seed{seed}-stale", Naming.Plain, Shards: 1, Replicas: 1) { HasStaleReplica = true };
        if (random.Next(3) == 0) indices.Add(outdated);
        return indices;
    }

    /// <summary>Returns the settings and mappings for a new index or a template.</summary>
    /// <param name="slot">The slot that initially holds the index, if the index starts with a single shard copy.</param>
    public JsonObject Definition(string slot)
    {
        var settings = new JsonObject
        {
            ["number_of_shards"] = Shards,
            ["number_of_replicas"] = HasStaleReplica ? 0 : Replicas,
            ["routing.rebalance.enable"] = "none",
            ["max_result_window"] = 5000,
        };
        if (Shards == 1 && (Replicas == 0 || HasStaleReplica)) settings["routing.allocation.require._name"] = slot;

        var properties = new JsonObject { [ExcludedField] = new JsonObject { ["type"] = "text" } };
        if (HasVectors) properties[VectorField] = new JsonObject { ["type"] = "dense_vector", ["dims"] = 3 };

        var mappings = new JsonObject { ["properties"] = properties };
        if (ExcludesFields) mappings["_source"] = new JsonObject { ["excludes"] = new JsonArray(ExcludedField, VectorField) };
        if (HasRouting) mappings["_routing"] = new JsonObject { ["required"] = true };
        return new() { ["settings"] = settings, ["mappings"] = mappings };
    }

    public JsonObject Document(Random random)
    {
        var document = new JsonObject
        {
            ["@timestamp"] = "2026-01-02T03:04:05Z",
            ["title"] = $"Gödel \"{random.Next()}\"\n第{random.Next(100)}",
            ["count"] = random.NextInt64(),
            ["by"] = new JsonObject { ["tags"] = new JsonArray("a", $"b{random.Next(9)}"), ["absent"] = null },
            [ExcludedField] = "kept",
        };
        if (HasVectors)
            document[VectorField] = new JsonArray(random.NextSingle() + 1, random.NextSingle(), -random.NextSingle());
        return document;
    }

    private static SeededIndex Generate(string name, Random random)
    {
        var naming = random.GetItems([Naming.Plain, .. Enum.GetValues<Naming>()], 1)[0];
        var isStream = naming == Naming.DataStream;
        var shards = random.GetItems([1, 2, 3, 3], 1)[0];
        return new(name, naming, shards, Replicas: OneIn(5) ? 1 : 0)
        {
            IsClosed = OneIn(4),
            RefusesWrites = OneIn(6),
            ExcludesFields = OneIn(4),
            HasVectors = OneIn(2),
            HasExternalVersions = OneIn(2) && !isStream,
            HasRouting = OneIn(3) && !isStream,
            IsNewerThanSnapshot = OneIn(9),
            HasHourlySnapshot = OneIn(3),
        };

        bool OneIn(int odds) => random.Next(odds) == 0;
    }
}
