namespace Quorum.Cluster.Deployments;

/// <summary>The names are part of the stored format.</summary>
internal enum ItemKind
{
    /// <summary>A parameter, or a key of <c>InfraOptions</c>. It always has a value, unless the release does not know it.</summary>
    Setting,

    /// <summary>A key of <c>NodeGroups</c>.</summary>
    GroupSetting,
    File,

    /// <summary>A setting of <c>elasticsearch.yml</c>.</summary>
    NodeSetting,

    /// <summary>The heap or the attributes that a group's nodes get from the settings.</summary>
    Task,

    /// <summary>What else the nodes get from the settings, such as their number, roles and type. No rollback changes it.</summary>
    Shape,
    Definition,
    Secret,
}

/// <summary>One thing that a deployment brings to a cluster.</summary>
internal readonly record struct Item(ItemKind Kind, string Name)
{
    /// <summary>It only repeats what a setting says, so lists for people leave it out.</summary>
    public bool IsDerived => Kind is ItemKind.Task or ItemKind.Shape;
}

/// <summary>An item with two values. Null means that the item is absent.</summary>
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
