using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Snapshots.Repair;

/// <summary>Decides the settings of the scratch copies, and gives the mended index today's settings.</summary>
/// <param name="today">The damaged index.</param>
/// <param name="deadFilters">Its allocation filters that match no node. With them, no restore would start.</param>
internal sealed class MendSettings(IndexDefinition today, IReadOnlyList<string> deadFilters)
{
    private const string Replicas = "index.number_of_replicas", AutoExpand = "index.auto_expand_replicas";

    /// <summary>Elasticsearch keeps these for itself.</summary>
    private static readonly string[] Internal =
    [
        "index.uuid", "index.history.uuid", "index.provided_name", "index.creation_date", "index.version.*",
        "index.verified_*", "index.routing.allocation.initial_recovery.*",
    ];

    /// <summary>No restore takes these from a snapshot. A copy must take documents unchanged, and must stay.</summary>
    private static readonly string[] NeverRestored =
    [
        "index.blocks.*", "index.verified_*", "index.lifecycle.*", "index.default_pipeline", "index.final_pipeline",
        "index.routing.allocation.*",
    ];

    /// <summary>
    /// A copy has these as the index has them today, so that it finds the same nodes and takes its mappings.
    /// </summary>
    private static readonly string[] Shared =
    [
        "index.routing.allocation.require.*", "index.routing.allocation.include.*",
        "index.routing.allocation.exclude.*", "index.analysis.*", "index.similarity.*",
        "index.mapping.*.limit", "index.max_*_diff",
    ];

    public IndexOrder ForCopy(string name, string copy)
    {
        var settings = TodaysWhere(setting => IsAmong(Shared, setting));
        settings[Replicas] = "0";
        if (today[AutoExpand] is not null) settings[AutoExpand] = "false";
        return new(name, copy, settings, NeverRestored);
    }

    /// <param name="copy">A copy that was restored from the same snapshot. It shows what settings that holds.</param>
    public IndexOrder InPlace(string name, string index, IndexDefinition copy)
    {
        // Equal settings are not sent, because a restore refuses some of them even with the value that they have.
        var settings = TodaysWhere(setting => IsSetForCopies(setting) || today[setting] != copy[setting]);
        var removedSince = copy.Settings
            .Select(setting => setting.Key)
            .Where(setting => today[setting] is null && !IsAmong(Internal, setting))
            .ToList();

        // A restore cannot leave this one out.
        if (removedSince.Remove(AutoExpand)) settings[AutoExpand] = "false";
        return new(name, index, settings, [.. NeverRestored, .. removedSince]);
    }

    private static bool IsSetForCopies(string setting) =>
        setting is Replicas or AutoExpand || IsAmong(NeverRestored, setting) || IsAmong(Shared, setting);

    private JsonObject TodaysWhere(Func<string, bool> isWanted)
    {
        var usable = today.Settings.Where(setting => setting.Value is not null && !deadFilters.Contains(setting.Key));
        var wanted = usable.Where(setting => isWanted(setting.Key) && !IsAmong(Internal, setting.Key));
        return new(wanted.Select(setting => KeyValuePair.Create(setting.Key, setting.Value?.DeepClone())));
    }

    private static bool IsAmong(string[] patterns, string setting) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, setting, ignoreCase: false));
}
