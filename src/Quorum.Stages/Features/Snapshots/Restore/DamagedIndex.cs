namespace Quorum.Features.Snapshots.Restore;

/// <summary>An index that has lost shards, and that the snapshot holds.</summary>
/// <param name="Lost">The numbers of the lost shards.</param>
internal sealed record DamagedIndex(string Name, int Shards, int[] Lost)
{
    /// <summary>
    /// The name of the copy begins with this. The copy is restored and proved before the index is touched.
    /// </summary>
    public const string CopyPrefix = "quorum-refill-";

    public string Copy => CopyPrefix + Name;

    public bool IsAllLost => Lost.Length == Shards;

    public IEnumerable<int> Surviving => Enumerable.Range(0, Shards).Except(Lost);

    /// <summary>Returns the name with the lost shards, such as <c>books[0,2]</c>.</summary>
    public override string ToString() => $"{Name}[{string.Join(',', Lost)}]";
}
