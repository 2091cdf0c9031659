using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Input.Settings;

/// <summary>Shows an invalid infrastructure option in the syntax that a profile uses.</summary>
internal static class OptionSyntax
{
    /// <summary>Shows the option as JSON, unless it came from the command line or the environment, which use key=value.</summary>
    public static InputProblem AsWritten(InputProblem problem)
    {
        if (problem.Parameter != InfraOptions.Parameter || problem.Place is { IsFile: false }) return problem;
        if (problem.Value.Split('=', 2) is not [var key, var value] || InfraOptions.FormOf(key) is not { } form) return problem;

        var json = InfraOptions.TakesJson(key) ? value : ToJson(value, form);
        return problem with { AsJson = $"{{ {Quoted(key)}: {json} }}" };
    }

    private static string ToJson(string value, ValueForm form)
    {
        if (form.IsList) return OptionText.List(value.Split(',', StringSplitOptions.RemoveEmptyEntries));

        var isLiteral = form.Type != typeof(string) && (value is "true" or "false" || long.TryParse(value, out _));
        return isLiteral ? value : Quoted(value);
    }

    private static string Quoted(string text) => $"\"{text}\"";
}
