namespace Quorum.Cluster.Deployments;

/// <summary>The kind of a deployed item. The member names are stored in the deployment history, so they must not change.</summary>
internal enum ItemKind
{
    /// <summary>A build parameter, or a key of <c>InfraOptions</c>. Settings are recorded even if they have their default value.</summary>
    Setting,

    /// <summary>A key of <c>NodeGroups</c>.</summary>
    GroupSetting,
    File,

    /// <summary>A setting of <c>elasticsearch.yml</c>.</summary>
    NodeSetting,

    /// <summary>The heap size or node attributes of a node group, which are derived from the profile's settings.</summary>
    Task,

    /// <summary>Node properties that a rollback never changes, such as the node count, roles and instance type.</summary>
    Shape,
    Definition,
    Secret,
}

/// <summary>One item of a deployment, such as a setting or a file.</summary>
internal readonly record struct Item(ItemKind Kind, string Name)
{
    /// <summary>True if the item is derived from a setting. Such items are omitted from the change lists that users see.</summary>
    public bool IsDerived => Kind is ItemKind.Task or ItemKind.Shape;
}

/// <summary>An item with its old and new value. A null value means that the item is absent.</summary>
internal sealed record Difference(Item Item, string? From, string? To)
{
    private bool IsHashed => new[] { From, To }.Any(value => value?.StartsWith(Manifest.HashMark) == true);

    private string Verb => (From, To) switch
    {
        (null, _) => "added",
        (_, null) => "removed",
        _ => "changed",
    };

    public override string ToString() => Item.Kind switch
    {
        ItemKind.Secret when From is null || To is null => $"secure setting {Item.Name} ({Verb})",
        ItemKind.Secret => $"secure setting {Item.Name} version {From} → {To}",
        _ when IsHashed => $"{Item.Name} ({Verb})",
        _ => $"{Item.Name} {Shown(From)} → {Shown(To)}",
    };

    private static string Shown(string? value) => string.IsNullOrEmpty(value) ? "(none)" : value;
}
