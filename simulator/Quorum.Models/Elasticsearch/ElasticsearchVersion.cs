using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Quorum.Models.Elasticsearch;

/// <summary>A released version such as <c>8.17.2</c>. Qualifiers (<c>-SNAPSHOT</c>) are not modelled.</summary>
internal readonly record struct ElasticsearchVersion(int Major, int Minor, int Patch) : IComparable<ElasticsearchVersion>
{
    /// <summary>
    /// The oldest version from which a node of this one opens a data path and joins a cluster: the last minor of the previous major.
    /// 9.0 came out with 8.18, before there was an 8.19.
    /// </summary>
    public ElasticsearchVersion MinimumCompatible => Major switch
    {
        9 => new(8, Minor == 0 ? 18 : 19, 0),
        8 => new(7, 17, 0),
        7 => new(6, 8, 0),
        _ => new(Major - 1, 0, 0),
    };

    /// <summary>Value of <c>index.version.created</c>. From 8.11 on it counts changes of the format; only the major is exact.</summary>
    internal int IndexVersion => this < new ElasticsearchVersion(8, 11, 0)
        ? (Major * 1_000_000) + (Minor * 10_000) + (Patch * 100) + 99
        : (Major * 1_000_000) + (Major == 8 ? 500_000 : 0) + (Minor * 1000);

    /// <summary>Then the other version cannot restore a snapshot of this one.</summary>
    public bool IsOfNewerFormatThan(ElasticsearchVersion other) => IndexVersion > other.IndexVersion;

    /// <summary>Calls a shutdown record's time <c>shutdown_started_millis</c>: github.com/elastic/elasticsearch/pull/139910.</summary>
    internal bool HasNewShutdownField =>
        this >= new ElasticsearchVersion(9, 2, 5)
        || (this >= new ElasticsearchVersion(9, 1, 10) && Minor == 1)
        || (this >= new ElasticsearchVersion(8, 19, 10) && Major == 8);

    public static ElasticsearchVersion Parse(string text) =>
        TryParse(text, out var version) ? version : throw new FormatException($"'{text}' is not an Elasticsearch version such as 8.17.2");

    public static bool TryParse([NotNullWhen(true)] string? text, out ElasticsearchVersion version)
    {
        var numbers = text?.Split('.').Select(part => int.TryParse(part, NumberStyles.None, null, out var number) ? number : -1).ToArray();
        version = numbers is [>= 0 and var major, >= 0 and var minor, >= 0 and var patch] ? new(major, minor, patch) : default;
        return version != default;
    }

    public int CompareTo(ElasticsearchVersion other) => (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));

    public static bool operator <(ElasticsearchVersion left, ElasticsearchVersion right) => left.CompareTo(right) < 0;
    public static bool operator >(ElasticsearchVersion left, ElasticsearchVersion right) => left.CompareTo(right) > 0;
    public static bool operator <=(ElasticsearchVersion left, ElasticsearchVersion right) => left.CompareTo(right) <= 0;
    public static bool operator >=(ElasticsearchVersion left, ElasticsearchVersion right) => left.CompareTo(right) >= 0;

    public override string ToString() => $"{Major}.{Minor}.{Patch}";
}
