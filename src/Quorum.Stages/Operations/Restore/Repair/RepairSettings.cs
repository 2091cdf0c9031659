using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// Chooses the index settings for each restore during the repair of a red index. The index keeps its current settings, instead of getting
/// the snapshot's.
/// </summary>
/// <param name="current">The current definition of the red index.</param>
/// <param name="unsatisfiableFilters">The index's allocation filters that match no node and would prevent any restore.</param>
internal sealed class RepairSettings(IndexDefinition current, IReadOnlyList<string> unsatisfiableFilters)
{
    private const string ReplicasSetting = "index.number_of_replicas", AutoExpand = "index.auto_expand_replicas";

    /// <summary>
    /// The settings that are never restored from a snapshot, because they could make a temporary copy reject or alter documents, or let a
    /// lifecycle policy delete the copy.
    /// </summary>
    private static readonly string[] NeverRestored =
    [
        "index.blocks.*", "index.verified_*", "index.lifecycle.*", "index.default_pipeline", "index.final_pipeline",
        "index.routing.allocation.*",
    ];

    /// <summary>
    /// The settings that a temporary copy takes from the live index, so that the copy is allocated to the same nodes and accepts the same
    /// mappings.
    /// </summary>
    private static readonly string[] InheritedSettings =
    [
        "index.routing.allocation.require.*", "index.routing.allocation.include.*",
        "index.routing.allocation.exclude.*", "index.analysis.*", "index.similarity.*",
        "index.mapping.*.limit", "index.max_*_diff",
    ];

    public IndexRestoreRequest CopyRequest(string sourceIndex, string copy)
    {
        var settings = CurrentSettingsWhere(setting => MatchesAny(InheritedSettings, setting));
        settings[ReplicasSetting] = "0";
        if (current[AutoExpand] is not null) settings[AutoExpand] = "false";
        return new(sourceIndex, copy, settings, NeverRestored);
    }

    /// <summary>Builds the restore request that overwrites the damaged index but keeps its current settings.</summary>
    /// <param name="copy">A temporary index with the same settings as the snapshot. The request overrides the settings that differ.</param>
    public IndexRestoreRequest InPlaceRequest(string sourceIndex, string index, IndexDefinition copy)
    {
        // Unchanged settings are not sent, because a restore rejects some settings even if their value stays the same.
        var settings = CurrentSettingsWhere(setting => IsOverriddenInCopies(setting) || current[setting] != copy[setting]);
        var removedSettings = copy.Settings
            .Select(setting => setting.Key)
            .Where(setting => current[setting] is null && !MatchesAny(IndexDefinition.InternalSettings, setting))
            .ToList();

        // Settings that the user has removed since the snapshot go into ignore_index_settings. Elasticsearch does not accept
        // auto_expand_replicas there, so turn that setting off explicitly.
        if (removedSettings.Remove(AutoExpand)) settings[AutoExpand] = "false";
        return new(sourceIndex, index, settings, [.. NeverRestored, .. removedSettings]);
    }

    private static bool IsOverriddenInCopies(string setting) =>
        setting is ReplicasSetting or AutoExpand || MatchesAny(NeverRestored, setting) || MatchesAny(InheritedSettings, setting);

    private JsonObject CurrentSettingsWhere(Func<string, bool> isWanted)
    {
        var usable = current.Settings.Where(setting => setting.Value is not null && !unsatisfiableFilters.Contains(setting.Key));
        var wanted = usable.Where(setting => isWanted(setting.Key) && !MatchesAny(IndexDefinition.InternalSettings, setting.Key));
        return new(wanted.Select(setting => KeyValuePair.Create(setting.Key, setting.Value?.DeepClone())));
    }

    private static bool MatchesAny(string[] patterns, string setting) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, setting, ignoreCase: false));
}
