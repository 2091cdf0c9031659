using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <param name="Names">The column's name, then its aliases, separated by blanks.</param>
/// <param name="Hidden">Shown only when <c>h</c> names it.</param>
internal sealed record CatColumn<T>(string Names, Func<T, object?> Value, bool Hidden = false)
{
    public string Name { get; } = Names.Split(' ')[0];

    public bool IsCalled(string name) =>
        Names.Split(' ').Contains(name) || FileSystemName.MatchesSimpleExpression(name, Name, ignoreCase: false);
}

/// <summary>Shown as <c>1.5kb</c>, or with <c>bytes=b</c> as a number.</summary>
internal readonly record struct ByteSize(long Bytes);

/// <summary>A <c>_cat</c> answer. Text stands on the left of its column, all else on the right.</summary>
internal static class CatTable
{
    private static readonly string[] Units = ["b", "kb", "mb", "gb", "tb"];

    public static RestReply Make<T>(RestCall call, IEnumerable<T> rows, params CatColumn<T>[] columns)
    {
        if (call.Flag("help"))
            return new RestReply(200, null, string.Concat(columns.Select(c => $"{c.Name} | {c.Names[c.Name.Length..].Trim()}\n")));
        var shown = call.Query("h") is { } asked
            ? asked.Split(',', StringSplitOptions.TrimEntries).SelectMany(name => Named(call, columns, name)).ToArray()
            : [.. columns.Where(c => !c.Hidden).Select(c => (c.Name, Column: c))];
        var cells = Sorted(call, rows, columns).Select(row => shown.Select(c => c.Column.Value(row)).ToArray()).ToArray();
        var texts = cells.Select(row => row.Select(cell => Text(call, cell)).ToArray()).ToList();
        if (call.Query("format") == "json")
            return RestReply.Of(texts.Select(row =>
                new JsonObject(shown.Zip(row, (column, text) => KeyValuePair.Create(column.Name, (JsonNode?)text)))));
        if (call.Query("format") is { } other and not "text") throw RestError.NotModelled(call, $"format={other}");
        if (call.Flag("v")) texts.Insert(0, [.. shown.Select(column => column.Name)]);
        var right = shown.Select((_, i) => Array.Exists(cells, row => row[i] is not (null or string))).ToArray();
        return new RestReply(200, null, Aligned(texts, right));
    }

    private static IEnumerable<(string Name, CatColumn<T> Column)> Named<T>(RestCall call, CatColumn<T>[] columns, string name)
    {
        var found = Array.FindAll(columns, column => column.IsCalled(name));
        if (found.Length == 0) throw RestError.NotModelled(call, $"column {name}");
        return name.Contains('*') ? found.Select(column => (column.Name, column)) : [(name, found[0])];
    }

    private static IEnumerable<T> Sorted<T>(RestCall call, IEnumerable<T> rows, CatColumn<T>[] columns)
    {
        foreach (var key in (call.Query("s") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Reverse())
        {
            var (name, order) = key.Split(':') is [var one, var two] ? (one, two) : (key, "asc");
            var value = Named(call, columns, name).First().Column.Value;
            Func<T, object?> by = row => value(row) is ByteSize size ? size.Bytes : value(row);
            rows = order == "desc" ? rows.OrderByDescending(by) : rows.OrderBy(by);
        }
        return rows;
    }

    private static string? Text(RestCall call, object? cell) => cell switch
    {
        null => null,
        TimeSpan time => TimeValue.Format(time),
        ByteSize size => call.Query("bytes") switch
        {
            null => Text(size.Bytes),
            "b" => $"{size.Bytes}",
            var unit => throw RestError.NotModelled(call, $"bytes={unit}"),
        },
        _ => $"{cell}",
    };

    private static string Text(double size)
    {
        var unit = 0;
        for (; size >= 1024 && unit < Units.Length - 1; unit++) size /= 1024;
        return $"{Math.Floor(size * 10) / 10:0.#}{Units[unit]}";
    }

    private static string Aligned(List<string?[]> lines, bool[] right)
    {
        var widths = right.Select((_, i) => lines.Count == 0 ? 0 : lines.Max(line => line[i]?.Length ?? 0)).ToArray();
        string Cell(string? text, int i) =>
            right[i] ? (text ?? "").PadLeft(widths[i])
            : i == widths.Length - 1 ? text ?? ""
            : (text ?? "").PadRight(widths[i]);
        return string.Concat(lines.Select(line => string.Join(' ', line.Select(Cell)) + "\n"));
    }
}
