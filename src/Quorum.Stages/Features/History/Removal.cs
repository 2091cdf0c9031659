using Quorum.Base.Cluster.Deployments;
using Quorum.Features.Declarations;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>One item that a deployment would remove, or one change that it would make to access control.</summary>
/// <param name="Verb">The action, as a phrase that can follow "a deployment would".</param>
/// <param name="Name">The object of the action. Empty if the phrase already includes the object.</param>
internal sealed record Removal(string Verb, string Name = "")
{
    public const string RemoveSlotVerb = "remove the slot", ReEnableVerb = "re-enable";

    /// <summary>Whether data could be deleted sooner. A plan puts that first, because it is irreversible.</summary>
    public bool IsOfARetention { get; private init; }

    /// <summary>What is changed, without its values, such as "the retention of the logs". Null if the phrase has no values.</summary>
    public string? Topic { get; init; }

    /// <summary>Whether the change affects access control.</summary>
    public bool AffectsAccess { get; init; }

    /// <summary>Whether the deployment would overwrite a setting or file that was deployed from another checkout.</summary>
    public bool UndoesDeployedChange { get; private init; }

    /// <summary>The ID of the affected item, such as <c>user shop</c>, or null.</summary>
    public string? ItemId { get; init; }

    /// <summary>
    /// Tests whether a commit's <c>cluster/</c> folder defines this item (a user, for example) exactly as it is deployed. Null if the item
    /// does not come from <c>cluster/</c>.
    /// </summary>
    public Func<IReadOnlyList<Definition>, bool>? IsDeclaredBy { get; init; }

    /// <summary>
    /// A key for recognising the same destructive change in two lists. The key omits the values, so cutting the logs' retention to 7 days
    /// or to 14 days counts as the same change.
    /// </summary>
    public string Key => Topic ?? $"{Verb} {Name}";

    public static Removal ForRetention(string verb, string topic) => new(verb) { IsOfARetention = true, Topic = topic };

    public static Removal ForUndoneChange(Difference change) =>
        new($"undo a deployed change: {change}") { UndoesDeployedChange = true, ItemId = change.Item.Name, Topic = $"{change.Item}" };

    /// <summary>
    /// Formats what a deployment would remove, with one line for each action, such as "remove 2 slots: es-a2, es-b2". If two entries
    /// describe the same object, only the more specific entry is shown.
    /// </summary>
    public static List<string> Lines(IEnumerable<Removal> removals) =>
    [
        .. from removal in removals
           where !removal.UndoesDeployedChange || !removals.Any(other => !other.UndoesDeployedChange && other.ItemId == removal.ItemId)
           group removal.Name by removal.Verb into names
           select names.Key == RemoveSlotVerb
               ? $"remove {Words.Count(names.Count(), "slot")}: {Words.List(names)}"
               : $"{names.Key} {Words.OneLine(Words.List(names))}".TrimEnd(),
    ];
}
