namespace Quorum.Clients.Elasticsearch;

/// <summary>Sizes pages in bytes. Elasticsearch counts a page in items, and a document or a snapshot may have megabytes.</summary>
internal static class PageSize
{
    /// <summary>A page that is larger is asked for again in smaller ones, unless it has only one item.</summary>
    public const int MostBytes = 8 * UsualBytes;

    /// <summary>A tunnel carries this in about a second.</summary>
    private const int UsualBytes = 1 << 20;

    /// <summary>Returns how many items fit into a page, if they are like those of this answer.</summary>
    public static int Fitting(int items, long bytes, int most) => (int)Math.Clamp(UsualBytes * (long)items / Math.Max(1, bytes), 1, most);

    /// <summary>Returns the size to try after a page was too large.</summary>
    public static int Smaller(int items) => Math.Max(1, items / (MostBytes / UsualBytes));
}
