namespace Quorum.Rollout.Observing;

/// <summary>
/// Tells Quorum's entries in a list of excluded nodes from those of others. Such a list has no field for a label, so Quorum adds a dummy
/// node name that ends in <c>.by-quorum</c>.
/// </summary>
internal static class NodeNames
{
    public const string Setting = "cluster.routing.allocation.exclude._name";

    private const string OwnerSuffix = ".by-quorum";

    public static string[] Items(string list) => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static string[] WithOwnerMarker(string slot) => [slot, slot + OwnerSuffix];

    /// <summary>Returns the slot names that Quorum added to a filter or to the voting exclusions.</summary>
    public static IEnumerable<string> OwnNames(IEnumerable<string> names) => names
        .Where(name => name.EndsWith(OwnerSuffix, StringComparison.Ordinal))
        .Select(name => name[..^OwnerSuffix.Length]);

    /// <summary>Returns true while Quorum's own filter drains a slot.</summary>
    public static bool IsDraining(SettingLayers settings) => OwnNames(Items(settings.Find(Setting)?.Value ?? "")).Any();
}
