namespace Quorum.Declarations;

/// <summary>
/// Records in the cluster's own settings what was last applied. Elasticsearch rewrites what it stores, so a file cannot
/// be compared with the cluster. The file and the stored definition are each compared with their hash in the receipt.
/// </summary>
/// <param name="Made">False for something that was there before it had a file.</param>
/// <param name="Declared">The hash of the file's definition.</param>
/// <param name="Stored">The hash of the definition as Elasticsearch stored it.</param>
internal sealed record Receipt(Id Id, bool Made, string Declared = Receipt.Pending, string Stored = Receipt.Pending)
{
    public const string Prefix = "cluster.metadata.quorum.", Pending = "-";

    /// <summary>Stands in the place of the file's hash when the file is gone, and its definition had to stay.</summary>
    public const string NoFile = "no-file";

    public string Text => $"{Id.Kind.Folder} {(Made ? "made" : "adopted")} {Declared} {Stored} {Id.Name}";

    /// <summary>
    /// Returns the name of a receipt's setting. It has a hash, because a setting's name cannot hold every character
    /// that a template's name can.
    /// </summary>
    public static string SettingOf(Id id) => Prefix + JsonTree.Hash($"{id.Kind.Folder}/{id.Name}");

    /// <returns>Null if this version does not know the receipt's format or kind.</returns>
    public static Receipt? Parse(string text)
    {
        if (text.Split(' ', 5) is not [var folder, var origin, var declared, var stored, var name]) return null;

        var kind = Array.Find(Kind.InOrder, each => each.Folder == folder);
        return kind is null ? null : new(new(kind, name), Made: origin == "made", declared, stored);
    }
}
