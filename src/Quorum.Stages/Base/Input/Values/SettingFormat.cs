using System.Globalization;

namespace Quorum.Base.Input.Values;

/// <summary>The values that a setting accepts.</summary>
/// <param name="specWords">The setting's name, followed by its type. A numeric type is followed by its minimum and maximum, where * means
/// unbounded. Any remaining words are additional accepted values.</param>
internal sealed class SettingFormat(string[] specWords)
{
    private static readonly string[] LogLevels = ["off", "fatal", "error", "warn", "info", "debug", "trace", "all"];

    public string Name => specWords[0];

    public string Format => Name switch
    {
        "logger.*" => "level",
        "slm.retention_schedule" => "cron",
        _ => specWords.ElementAtOrDefault(1) ?? "",
    };

    /// <returns>A description of the expected value, such as "true or false", or null if the value is valid.</returns>
    public string? ExpectedIfInvalid(string value) => Format switch
    {
        "flag" => ExpectedUnless(value is "true" or "false", "true or false"),
        "word" => CheckChoice(specWords[2..], value),
        "memory" => ExpectedUnless((EsValue.Bytes(value) ?? EsValue.Percent(value)) is not null, "a size or a percentage"),
        "share" => ExpectedUnless((EsValue.PercentOrRatio(value) ?? EsValue.Bytes(value)) is not null, "a percentage or a size"),
        "whole" => CheckBounds(value, EsValue.Integer(value), "a whole number", bound => $"{bound:0}"),
        "thousandths" => CheckBounds(value, EsValue.Number(value) * 1000, "a number", FormatThousandths),
        "time" => CheckBounds(value, EsValue.Milliseconds(value), "a time span such as 30s,", bound => $"{bound:0}ms"),
        "size" => CheckBounds(value, EsValue.Bytes(value), "a size such as 50mb,", bound => $"{bound:0}b"),
        "level" => CheckChoice(LogLevels, value),
        "cron" => ExpectedUnless(IsCron(value), "a schedule such as 0 30 1 * * ?"),
        _ => null,
    };

    private static bool IsCron(string value) => value == "" || new Cron(value) is { Interval: null, Problem: null };

    private static string FormatThousandths(double bound) => (bound / 1000).ToString(CultureInfo.InvariantCulture);

    private static string? ExpectedUnless(bool isValid, string expected) => isValid ? null : expected;

    private static string? CheckChoice(string[] choices, string value)
    {
        var inLowerCase = choices.Select(word => word.ToLowerInvariant()).Distinct().ToList();
        return ExpectedUnless(inLowerCase.Contains(value.ToLowerInvariant()), $"one of {string.Join(", ", inLowerCase)}");
    }

    private string? CheckBounds(string value, double? number, string typeDescription, Func<double, string> formatBound)
    {
        // The value that disables a time or size setting has several spellings, such as -1 and -1ms.
        var extraValues = specWords[4..];
        if (extraValues.Contains(value) || (number < 0 && Format is "time" or "size" && extraValues.Contains("-1"))) return null;

        var min = EsValue.Number(specWords[2]) ?? double.MinValue;
        var max = EsValue.Number(specWords[3]) ?? double.MaxValue;
        if (number >= min && number <= max) return null;

        var from = min > int.MinValue ? $" from {formatBound(min)}" : "";
        var upTo = max < int.MaxValue || (number > max) ? $" up to {formatBound(max)}" : "";
        return $"{typeDescription}{from}{upTo}".TrimEnd(',');
    }
}
