namespace Quorum.StandIns;

internal static class Text
{
    public static string Lines<T>(IEnumerable<T> items, Func<T, string> line) => string.Join("\n", items.Select(line));

    public static string Camel(string name) => char.ToLowerInvariant(name[0]) + name.Substring(1);
}
