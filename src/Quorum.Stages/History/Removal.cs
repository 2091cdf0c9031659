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
    /// Whether the deployment would overwrite a setting or file that was deployed from another checkout. Older Quorum releases did this
    /// without asking for confirmation.
    /// </summary>
    public bool IsUndoing { get; private init; }

    /// <summary>The ID of the affected item, such as <c>user shop</c>, or null.</summary>
    public string? About { get; init; }

    /// <summary>
    /// Tests whether a commit's <c>cluster/</c> folder defines this item (a user, for example) exactly as it is deployed. Null if the item
    /// does not come from <c>cluster/</c>.
    /// </summary>
    public Func<IReadOnlyList<Definition>, bool>? IsDeclaredBy { get; init; }

    /// <summary>Identifies the removal. Two changes that shorten the same retention period to different values have the same key.</summary>
    public string Key => $"{Verb.Split(" → ")[0]} {Name}";

    public static Removal Undoing(Difference change) =>
        new($"undo a deployed change: {change}") { IsUndoing = true, About = change.Item.Name };

    /// <summary>
    /// Formats the removals, one line for each action, such as "disable user shop, user support". An item that is listed under a
    /// specific action is not listed again under "undo a deployed change".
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
