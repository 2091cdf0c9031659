namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>
/// Chooses the number of items per page from their size in bytes, because one document or snapshot can be several megabytes.
/// </summary>
internal static class PageSize
{
    /// <summary>The maximum size of a page with several items. A larger page is requested again with fewer items.</summary>
    public const int MaxBytes = 8 * TargetBytes;

    /// <summary>The target page size, which a tunnel transfers in about a second.</summary>
    private const int TargetBytes = 1 << 20;

    /// <summary>Returns how many items fit into a page, based on the average item size in an earlier response.</summary>
    public static int ItemsThatFit(int items, long bytes, int max) =>
        (int)Math.Clamp(TargetBytes * (long)items / Math.Max(1, bytes), 1, max);

    /// <summary>Returns the size to try after a page was too large.</summary>
    public static int Smaller(int items) => Math.Max(1, items / (MaxBytes / TargetBytes));
}
