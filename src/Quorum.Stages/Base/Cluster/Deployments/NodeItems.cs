using Quorum.Infra.Config;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>Separates the items of the nodes' manifests into those that Rollback undoes and those that it keeps.</summary>
internal static class NodeItems
{
    public const string Slots = "slots", InstanceType = "instance type";

    public static Item OfGroup(ItemKind kind, string propertyName, string group) => new(kind, $"the {propertyName} of the group {group}");

    public static bool IsGroupItem(Item item, string propertyName) => item == OfGroup(ItemKind.Shape, propertyName, GroupOf(item));

    /// <summary>Lists the changes that Rollback can undo. A new group has no earlier heap or attributes to return to.</summary>
    public static List<Difference> ReversibleChanges(Manifest before, Manifest after) => before.ChangesTo(after).FindAll(
        change => change.Item.Kind switch
        {
            ItemKind.Shape => false,
            ItemKind.Task => HasGroupOf(before, change.Item) && HasGroupOf(after, change.Item),
            _ => true,
        });

    public static List<Difference> ShapeChanges(Manifest before, Manifest after) =>
        before.ChangesTo(after).FindAll(change => change.Item.Kind == ItemKind.Shape);

    /// <summary>Returns true for a setting that the stack only passes on to the nodes, so that Rollback undoes its effect.</summary>
    public static bool IsAppliedByTheNodes(Item item) =>
        item.Kind == ItemKind.GroupSetting && item.Name.Split('.')[^1] is nameof(NodeGroup.Heap) or nameof(NodeGroup.Attributes);

    /// <summary>Returns whether these nodes have the value of a setting for which <see cref="IsAppliedByTheNodes"/> is true.</summary>
    /// <param name="value">The value in the stack's manifest, or null if the setting is absent.</param>
    public static bool HasStackValue(Manifest nodes, Item setting, string? value)
    {
        var parts = setting.Name.Split('.');
        var unit = parts[^1] == nameof(NodeGroup.Heap) && value is not null ? "m" : "";
        var nodesValue = nodes[OfGroup(ItemKind.Task, parts[^1].ToLowerInvariant(), group: parts[^2])];
        return (nodesValue ?? "") == value + unit;
    }

    private static bool HasGroupOf(Manifest nodes, Item item) => nodes[OfGroup(ItemKind.Shape, Slots, GroupOf(item))] is not null;

    private static string GroupOf(Item item) => item.Name.Split(' ')[^1];
}
