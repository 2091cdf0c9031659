using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>
/// Reads the values of a team's own parameters from one secret with a line <c>NAME=VALUE</c> for each. A caller cannot give a reusable
/// workflow environment variables of its own.
/// </summary>
internal static class SecretParameters
{
    public const string Variable = "QUORUM_SECRET_PARAMETERS";

    /// <summary>Returns the variables with the secret's values in its place, and masks each value.</summary>
    /// <param name="warn">Is told of each ignored line. That is no error, because an older commit may lack the parameter.</param>
    public static Dictionary<string, string> Expand(BuildShape build, IReadOnlyDictionary<string, string> variables, Action<string> warn)
    {
        var expanded = new Dictionary<string, string>(variables);
        if (!expanded.Remove(Variable, out var secret)) return expanded;

        foreach (var (index, line) in secret.ReplaceLineEndings("\n").Split('\n').Index())
        {
            var parts = line.Split('=', 2, StringSplitOptions.TrimEntries);
            if (parts is [""] or [['#', ..], ..]) continue;

            var value = parts[^1] is [var quote and ('"' or '\''), .. var inner, var end] && end == quote ? inner : parts[^1];
            Redaction.Shared.Add(value);
            var parameter = parts.Length == 2 ? build.FindParameter(parts[0].Replace('_', '-')) : null;
            if (parameter is { IsOfTheTeam: true }) expanded[parameter.Name] = value;
            else warn($"Warning: line {index + 1} of SECRET_PARAMETERS is ignored, because it sets no parameter of your own.");
        }

        return expanded;
    }
}
