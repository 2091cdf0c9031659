using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>Shows an invalid infrastructure option in the syntax that a profile uses.</summary>
internal static class OptionSyntax
{
    /// <summary>Shows the option as JSON, unless it came from the command line or the environment, which use key=value.</summary>
    public static InputProblem AsWritten(InputProblem problem)
    {
        if (problem.Parameter != InfraOptions.Parameter || problem.Place is { IsFile: false }) return problem;
        if (problem.Value.Split('=', 2) is not [var key, var value] || InfraOptions.FormatOf(key) is not { } format) return problem;

        var json = InfraOptions.TakesJson(key) ? value : ToJson(value, format);
        return problem with { AsJson = $"{{ {Quote(key)}: {json} }}" };
    }

    private static string ToJson(string value, ValueForm format)
    {
        if (format.IsList) return OptionText.List(value.Split(',', StringSplitOptions.RemoveEmptyEntries));

        var isLiteral = format.Type != typeof(string) && (value is "true" or "false" || long.TryParse(value, out _));
        return isLiteral ? value : Quote(value);
    }

    private static string Quote(string text) => $"\"{text}\"";
}
