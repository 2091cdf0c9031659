using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Overrides a disabling setting of <c>elasticsearch.yml</c> with a persistent value for as long as a node has that file. The setting would
/// otherwise block the very roll that removes it.
/// </summary>
internal static class FileOverrides
{
    /// <summary>Each override is noted in the cluster itself, so that any later run can tell it from the team's settings.</summary>
    private const string NotePrefix = "cluster.metadata.quorum-overrides.";

    public static Decision? AreDue(RollView view) => WritesFor(view).Count > 0 ? new(DecisionKind.Override, SlotSet.Empty) : null;

    /// <summary>Returns the value that a setting must be reset to, which is null unless it is overridden.</summary>
    public static string? ResetValueOf(string name, SettingLayers settings) => settings.Persistent.GetValueOrDefault(NotePrefix + name);

    /// <returns>The persistent settings to write. A null value removes a setting.</returns>
    public static Dictionary<string, string?> WritesFor(RollView view)
    {
        var persistent = view.Cluster.Settings.Persistent;
        var inFiles = DisablingSettings.InCluster(SettingLayers.Empty, view.NodeFiles, view.DataNodes).FindAll(each => each.BlocksRolls);
        var isRolling = !(view.Outdated | view.Record.TouchedSlots).IsEmpty;
        Dictionary<string, string?> writes = [];

        foreach (var ((name, _, _), normalValue, _, _) in inFiles.Where(_ => isRolling))
        {
            if (!persistent.ContainsKey(name)) writes[name] = normalValue;
            if (!persistent.ContainsKey(NotePrefix + name)) writes[NotePrefix + name] = normalValue;
        }

        // A slot that is away may come back with the old file.
        if (!(view.Outdated | view.Away).IsEmpty) return writes;

        foreach (var (note, value) in persistent.Where(setting => setting.Key.StartsWith(NotePrefix, StringComparison.Ordinal)))
        {
            var name = note[NotePrefix.Length..];
            if (inFiles.Exists(each => each.Setting.Name == name)) continue;

            writes[note] = null;
            if (persistent.GetValueOrDefault(name) == value) writes[name] = null;
        }

        return writes;
    }
}
