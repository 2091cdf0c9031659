namespace Quorum.Declarations;

/// <summary>
/// What was last applied, kept in the cluster's own settings. Elasticsearch rewrites what it stores, so a file cannot be compared with the
/// cluster. Each is compared with what it was then.
/// </summary>
/// <param name="Made">False for something that was there before it had a file.</param>
/// <param name="Declared">Hash of the file's definition.</param>
/// <param name="Stored">Hash of what Elasticsearch made of it.</param>
internal sealed record Receipt(Id Id, bool Made, string Declared = Receipt.Pending, string Stored = Receipt.Pending)
{
    public const string Prefix = "cluster.metadata.quorum.", Pending = "-";

    public string Text => $"{Id.Kind.Folder} {(Made ? "made" : "adopted")} {Declared} {Stored} {Id.Name}";

    /// <summary>A setting's name cannot hold every character that a template's can.</summary>
    public static string SettingOf(Id id) => Prefix + JsonTree.Hash($"{id.Kind.Folder}/{id.Name}");

    /// <returns>Null for one that this version does not know.</returns>
    public static Receipt? Parse(string text) => text.Split(' ', 5) is [var folder, var origin, var declared, var stored, var name]
        && Array.Find(Kind.InOrder, each => each.Folder == folder) is { } kind
            ? new(new(kind, name), origin == "made", declared, stored)
            : null;
}
