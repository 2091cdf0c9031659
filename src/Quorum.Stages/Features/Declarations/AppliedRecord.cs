namespace Quorum.Features.Declarations;

/// <summary>
/// A record in the cluster settings of what Quorum last applied for one definition. Elasticsearch normalizes what it stores, so a file
/// cannot be compared directly with the cluster. Instead, the record has one hash for the file and one for the stored definition.
/// </summary>
/// <param name="IsCreatedByQuorum">True if Quorum created the definition, and false if the definition existed before it had a file.</param>
/// <param name="DeclaredHash">The hash of the file's definition.</param>
/// <param name="StoredHash">The hash of the definition as Elasticsearch stored it.</param>
internal sealed record AppliedRecord(
    Id Id, bool IsCreatedByQuorum, string DeclaredHash = AppliedRecord.PendingHash, string StoredHash = AppliedRecord.PendingHash)
{
    public const string Prefix = "cluster.metadata.quorum.", PendingHash = "-";

    /// <summary>
    /// A placeholder for the hash of a file that was deleted from <c>cluster/</c>. It marks an item that Quorum could not remove from
    /// Elasticsearch, such as a lifecycle policy that is still in use.
    /// </summary>
    public const string DeletedFileHash = "no-file";

    public string Text => $"{Id.Kind.Folder} {(IsCreatedByQuorum ? "made" : "adopted")} {DeclaredHash} {StoredHash} {Id.Name}";

    /// <summary>
    /// Returns the name of the cluster setting that records what Quorum last applied for a definition. The name uses a hash, because
    /// template names allow characters that setting names do not.
    /// </summary>
    public static string SettingOf(Id id) => Prefix + JsonTree.Hash($"{id.Kind.Folder}/{id.Name}");

    /// <returns>Null if this Quorum release does not know the text's format or its kind of definition.</returns>
    public static AppliedRecord? Parse(string text)
    {
        if (text.Split(' ', 5) is not [var folder, var origin, var declared, var stored, var name]) return null;

        var kind = Array.Find(Kind.InApplyOrder, each => each.Folder == folder);
        return kind is null ? null : new(new(kind, name), IsCreatedByQuorum: origin == "made", declared, stored);
    }
}
