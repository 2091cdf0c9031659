using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorum.Base.Input.Values;

/// <summary>The year field of a schedule. Elasticsearch accepts any number there, and Quartz only the years of about one century.</summary>
internal static partial class CronYears
{
    private const int FirstYear = 1970, LastYear = 2099;

    /// <returns>The years up to <see cref="LastYear"/> that the field selects, or null if Elasticsearch refuses it.</returns>
    public static int[]? Parse(string field)
    {
        var years = new SortedSet<int>();
        foreach (var text in field.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var item = ItemPattern().Match(text);
            var first = Number("first") ?? FirstYear;
            var isOpen = item.Groups["step"].Success || !item.Groups["first"].Success;
            var last = Number("last") ?? (isOpen ? LastYear : first);
            if (!item.Success || last < first) return null;

            var step = Math.Max(Number("step") ?? 1, 1);
            years.UnionWith(Enumerable.Range(FirstYear, LastYear - FirstYear + 1).Where(IsSelected));

            bool IsSelected(int year) => year >= first && year <= last && (year - first) % step == 0;

            int? Number(string name) => int.TryParse(item.Groups[name].Value, CultureInfo.InvariantCulture, out var number) ? number : null;
        }
        return [.. years];
    }

    [GeneratedRegex(@"\A(\*|(?<first>[0-9]+)(-(?<last>[0-9]+))?)?(/(?<step>[0-9]+))?\z")]
    private static partial Regex ItemPattern();
}
