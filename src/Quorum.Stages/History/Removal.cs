using Quorum.Cluster.Deployments;
using Quorum.Declarations;
using Quorum.Foundation;

namespace Quorum.History;

/// <summary>One item that a deployment would remove, or one change that it would make to access control.</summary>
/// <param name="Verb">The action, as a phrase that can follow "a deployment would".</param>
/// <param name="Name">The object of the action. Empty if the phrase already includes the object.</param>
internal sealed record Removal(string Verb, string Name = "")
{
    public const string OfSlot = "remove the slot", OfDisabledLogin = "re-enable";

    /// <summary>Whether the change shortens a retention period. The cluster would delete data sooner, which is irreversible.</summary>
    public bool IsCut { get; init; }

    /// <summary>Whether the change affects access control. Earlier Quorum releases did not require confirmation for such changes.</summary>
    public bool IsOfAccess { get; init; }

    /// <summary>
    /// Whether the change overwrites a deployed value, even if nothing is lost. Earlier Quorum releases did not require confirmation for
    /// such changes.
    /// </summary>
    public bool IsUndoing { get; private init; }

    /// <summary>The id of the affected definition, if any.</summary>
    public string? About { get; init; }

    /// <summary>
    /// Returns whether the given files declare the affected definition exactly as it is deployed. Null if no definition is affected.
    /// </summary>
    public Func<IReadOnlyList<Definition>, bool>? IsDeclaredBy { get; init; }

    /// <summary>Identifies the removal. Two changes that shorten the same retention period to different values have the same key.</summary>
    public string Key => $"{Verb.Split(" → ")[0]} {Name}";

    public static Removal Undoing(Difference change) =>
        new($"undo a deployed change: {change}") { IsUndoing = true, About = change.Item.Name };

    /// <summary>
    /// Returns one line for each action, with the names of all affected items. If a line already says what a definition would lose, the
    /// general "undo a deployed change" line for that definition is omitted.
    /// </summary>
    public static List<string> Lines(IEnumerable<Removal> removals) =>
    [
        .. from removal in removals
           where !removal.IsUndoing || !removals.Any(other => !other.IsUndoing && other.About == removal.About)
           group removal.Name by removal.Verb into names
           select names.Key == OfSlot
               ? $"remove {Words.Count(names.Count(), "slot")}: {Words.List(names)}"
               : $"{names.Key} {Words.List(names)}".TrimEnd(),
    ];
}
