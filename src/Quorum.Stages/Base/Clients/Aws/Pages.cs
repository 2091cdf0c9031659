namespace Quorum.Base.Clients.Aws;

/// <summary>Reads the listings that AWS returns in pages.</summary>
internal static class Pages
{
    /// <param name="read">Reads the page that a token names, or the first page if the token is null.</param>
    /// <param name="nextTokenOf">Returns null or an empty token for the last page.</param>
    public static async Task<List<TPage>> ReadAllAsync<TPage>(Func<string?, Task<TPage>> read, Func<TPage, string?> nextTokenOf)
    {
        List<TPage> pages = [await read(null)];
        while (nextTokenOf(pages[^1]) is [_, ..] token) pages.Add(await read(token));
        return pages;
    }
}
