using System.Globalization;

namespace Quorum.Declarations.Known;

/// <summary>The values that a setting accepts.</summary>
/// <param name="line">The setting's name, followed by its type. A numeric type is followed by its minimum and maximum, where * means
/// unbounded. Any remaining words are additional accepted values.</param>
internal sealed class SettingFormat(string[] line)
{
    private static readonly string[] LogLevels = ["off", "fatal", "error", "warn", "info", "debug", "trace", "all"];

    public string Name => line[0];

    /// <summary>False if the setting's type is unknown, so that only Elasticsearch can validate the value.</summary>
    public bool IsKnown => Format.Length > 0;

    private string Format => Name switch
    {
        "logger.*" => "level",
        "slm.retention_schedule" => "cron",
        _ => line.ElementAtOrDefault(1) ?? "",
    };

    /// <returns>A description of the expected value, such as "true or false", or null if the value is valid.</returns>
    public string? Expected(string value) => Format switch
    {
        "flag" => Unless(value is "true" or "false", "true or false"),
        "word" => OneOf(line[2..], value),
        "memory" => Unless((EsValue.Bytes(value) ?? EsValue.Percent(value)) is not null, "a size or a percentage"),
        "share" => Unless((EsValue.Share(value) ?? EsValue.Bytes(value)) is not null, "a percentage or a size"),
        "whole" => InBounds(value, EsValue.Integer(value), "a whole number", bound => $"{bound:0}"),
        "thousandths" => InBounds(value, EsValue.Number(value) * 1000, "a number", Thousandths),
        "time" => InBounds(value, EsValue.Milliseconds(value), "a time span such as 30s,", bound => $"{bound:0}ms"),
        "size" => InBounds(value, EsValue.Bytes(value), "a size such as 50mb,", bound => $"{bound:0}b"),
        "level" => OneOf(LogLevels, value),
        "cron" => Unless(IsCron(value), "a schedule such as 0 30 1 * * ?"),
        _ => null,
    };

    private static bool IsCron(string value) => value == "" || new Cron(value) is { Interval: null, Problem: null };

    private static string Thousandths(double bound) => (bound / 1000).ToString(CultureInfo.InvariantCulture);

    private static string? Unless(bool fits, string expected) => fits ? null : expected;

    private static string? OneOf(string[] choices, string value)
    {
        var inLowerCase = choices.Select(word => word.ToLowerInvariant()).Distinct().ToList();
        return Unless(inLowerCase.Contains(value.ToLowerInvariant()), $"one of {string.Join(", ", inLowerCase)}");
    }

    private string? InBounds(string value, double? number, string what, Func<double, string> show)
    {
        // The value that disables a time or size setting has several spellings, such as -1 and -1ms.
        var others = line[4..];
        if (others.Contains(value) || (number < 0 && Format is "time" or "size" && others.Contains("-1"))) return null;

        var min = EsValue.Number(line[2]) ?? double.MinValue;
        var max = EsValue.Number(line[3]) ?? double.MaxValue;
        if (number >= min && number <= max) return null;

        var from = min > int.MinValue ? $" from {show(min)}" : "";
        var upTo = max < int.MaxValue || (number > max) ? $" up to {show(max)}" : "";
        return $"{what}{from}{upTo}".TrimEnd(',');
    }
}
