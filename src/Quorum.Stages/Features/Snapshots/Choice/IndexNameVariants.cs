using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Lifecycles;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>
/// Relates the names that an index has during its life. ILM replaces web-000001 with shrink-x1y2-web-000001 or downsample-1h-web-000001,
/// and each of these is a form of the same index. A snapshot shows no settings, so only the names and the numbers of shards can tell.
/// </summary>
/// <param name="shardCountOf">Returns an index's number of shards, or null if that is not known.</param>
internal sealed partial class IndexNameVariants(IEnumerable<string> indices, Func<string, int?> shardCountOf)
{
    private readonly ILookup<string, string> _byOriginalName = indices.ToLookup(OriginalName);

    /// <remarks>If no shard of an index was saved, the snapshot lists the index only under its failures.</remarks>
    public static IndexNameVariants From(SnapshotContent snapshot) => new(
        snapshot.Indices.Union(snapshot.Failures.Select(failure => failure.Index)),
        index => snapshot.IndexDetails.GetValueOrDefault(index)?.ShardCount);

    /// <summary>Returns the name with which the index was created.</summary>
    public static string OriginalName(string index) => index[IlmPrefixes().Match(index).Length..];

    public static bool IsDownsampled(string index) => IlmPrefixes().Match(index).Groups["downsample"].Success;

    /// <summary>
    /// Like <see cref="OriginalName(string)"/>, but it does not mistake a team's own index shrink-wrap-orders for a form of orders.
    /// </summary>
    public static string OriginalName(IndexSettings index) => MayBeManagedByIlm(index) ? OriginalName(index.Name) : index.Name;

    public static bool MayBeManagedByIlm(IndexSettings index) =>
        IsNumbered(index.Name) || index.All.Keys.Any(setting => setting.Split('.') is [_, "lifecycle" or "resize" or "downsample", ..]);

    /// <summary>
    /// Returns the form that applications used, or null if there is none. That is the earliest form, because ILM deletes it in the same
    /// step in which it moves the aliases to the next.
    /// </summary>
    public string? VariantInUse(string originalName) => _byOriginalName[originalName].MinBy(LifecycleOrder);

    /// <summary>Returns the name by which applications know the index.</summary>
    public string ClientFacingName(string index) => VariantInUse(OriginalName(index)) == index ? OriginalName(index) : index;

    /// <returns>The index from which ILM was still building this one, or null.</returns>
    public string? SourceOf(string index)
    {
        var source = VariantInUse(OriginalName(index));
        if (source is null || source == index) return null;

        return IsNumbered(index) || IsDownsampled(index) || shardCountOf(index) < shardCountOf(source) ? source : null;
    }

    /// <summary>Returns true for the name of a rolled-over or dated index. Other names may begin like ILM's only by chance.</summary>
    public static bool IsNumbered(string index) => char.IsAsciiDigit(index[^1]);

    private static (TimeSpan Interval, int Length) LifecycleOrder(string index)
    {
        var intervals = IlmPrefixes().Match(index).Groups["downsample"].Captures;
        var coarsest = intervals.Max(interval => LifecycleRule.ParseDuration(interval.Value));
        return (coarsest ?? TimeSpan.Zero, index.Length);
    }

    // The random ID has four characters, and can contain a hyphen.
    [GeneratedRegex(@"^((shrink|fm-clone)-[a-z0-9_-]{4}-(?=.)|downsample-(?<downsample>[0-9]+(ms|[smhd]))-(?=.))+")]
    private static partial Regex IlmPrefixes();
}
