using Quorum.Infra.Config;

namespace Quorum.Cluster.Deployments;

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

    private static bool HasGroupOf(Manifest nodes, Item item) => nodes[OfGroup(ItemKind.Shape, Slots, GroupOf(item))] is not null;

    private static string GroupOf(Item item) => item.Name.Split(' ')[^1];
}
