namespace Quorum.Rollout;

/// <summary>An Elasticsearch version; a suffix such as <c>-SNAPSHOT</c> is dropped, because data paths do not know it either.</summary>
internal readonly record struct ElasticsearchVersion(int Major, int Minor, int Patch) : IComparable<ElasticsearchVersion>
{
    public static readonly ElasticsearchVersion Unknown;

    public bool IsKnown => Major > 0;

    /// <summary>Reads <c>8.17.2</c> or <c>8.17.2-SNAPSHOT</c>; <see cref="Unknown"/> for anything else.</summary>
    public static ElasticsearchVersion Parse(string? text)
    {
        var numbers = text?.Split('-')[0];
        // As written, so that no sign or blank passes.
        return Version.TryParse(numbers, out var read) && read is { Build: >= 0, Revision: < 0 } && numbers == read.ToString()
            ? new ElasticsearchVersion(read.Major, read.Minor, read.Build)
            : Unknown;
    }

    /// <summary>A node restores snapshots of its own and older versions, back to the previous major version.</summary>
    public bool CanRestore(ElasticsearchVersion snapshot) => snapshot <= this && (!snapshot.IsKnown || snapshot.Major >= Major - 1);

    public int CompareTo(ElasticsearchVersion other) => (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));

    public static bool operator <(ElasticsearchVersion a, ElasticsearchVersion b) => a.CompareTo(b) < 0;

    public static bool operator >(ElasticsearchVersion a, ElasticsearchVersion b) => a.CompareTo(b) > 0;

    public static bool operator <=(ElasticsearchVersion a, ElasticsearchVersion b) => a.CompareTo(b) <= 0;

    public static bool operator >=(ElasticsearchVersion a, ElasticsearchVersion b) => a.CompareTo(b) >= 0;

    public override string ToString() => IsKnown ? $"{Major}.{Minor}.{Patch}" : "unknown";
}
