using System.Text.Json.Serialization;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>The kind of a deployed item. The member names are stored in the deployment history, so they must not change.</summary>
internal enum ItemKind
{
    /// <summary>
    /// A build parameter or a key of <c>InfraOptions</c>. The deployment history stores its value, even if that is the default, to show
    /// what changed between deployments.
    /// </summary>
    Setting,

    /// <summary>A key of <c>NodeGroups</c>.</summary>
    GroupSetting,
    File,

    /// <summary>A setting of <c>elasticsearch.yml</c>.</summary>
    NodeSetting,

    /// <summary>A deployed value that is stored in a node group's ECS task definition: the heap size or the node attributes.</summary>
    Task,

    /// <summary>Node properties that a rollback never changes, such as the node count, roles and instance type.</summary>
    Shape,
    Definition,
    Secret,
}

/// <summary>One item of a deployment, such as a setting or a file.</summary>
internal readonly record struct Item(ItemKind Kind, string Name)
{
    /// <summary>
    /// True for a value that Quorum calculates from the profile's settings, such as the heap size. A plan omits such values, because it
    /// already shows the setting. History lists them, because a failed run may apply the setting to the stack but not to the slots.
    /// </summary>
    [JsonIgnore]
    public bool IsDerived => Kind is ItemKind.Task or ItemKind.Shape;
}

/// <summary>An item with its old and new value. A null value means that the item is absent.</summary>
internal sealed record Difference(Item Item, string? From = null, string? To = null)
{
    public const string Masked = "(secret)";

    [JsonIgnore]
    public bool IsHashed => new[] { From, To }.Any(value => value?.StartsWith(Manifest.HashPrefix) == true);

    private string Verb => (From, To) switch
    {
        (null, _) => "added",
        (_, null) => "removed",
        _ => "changed",
    };

    public Difference Reversed() => new(Item, To, From);

    public override string ToString() => Words.OneLine(Describe());

    private string Describe() => Item.Kind switch
    {
        ItemKind.Secret when From is null || To is null => $"secure setting {Item.Name} ({Verb})",
        ItemKind.Secret => $"secure setting {Item.Name} version {From} → {To}",
        _ when IsHashed => $"{Item.Name} ({Verb})",
        _ => $"{Item.Name} {FormatValue(From)} → {FormatValue(To)}",
    };

    // The redaction of the output cannot recognise a secret by its name here, because no = or : follows the name.
    private string FormatValue(string? value) =>
        string.IsNullOrEmpty(value) ? "(none)"
        : SecretPatterns.IsSecretField(Item.Name, value) ? Masked
        : value;
}
