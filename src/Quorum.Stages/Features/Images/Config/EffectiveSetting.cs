using System.Text.RegularExpressions;

namespace Quorum.Features.Images.Config;

/// <summary>The effective value of a setting, from the settings file or a Dockerfile ENV step, with variables expanded.</summary>
/// <param name="Value">The items of a list are joined by commas.</param>
internal sealed partial record EffectiveSetting(string File, int Line, string Name, string Value)
{
    // YAML has several spellings of true and false.
    public bool IsOn => Value.ToLowerInvariant() is "true" or "yes" or "on";

    public bool IsOff => Value.ToLowerInvariant() is "false" or "no" or "off";

    /// <summary>Returns the settings from the file and from environment variables. A variable overrides the file.</summary>
    /// <param name="variables">The variables set by the Dockerfile's ENV steps.</param>
    /// <param name="settingOf">Returns the name of the setting that a variable sets, or null.</param>
    public static List<EffectiveSetting> Of(
        string file, IEnumerable<Setting> settings, IReadOnlyList<Setting> variables, Func<string, string?> settingOf)
    {
        var fromVariables =
            from variable in variables
            let name = settingOf(variable.Name)
            where name is not null
            select new EffectiveSetting("Dockerfile", variable.Line, name, variable.Values[0]);
        var fromFile =
            from setting in settings
            where fromVariables.All(each => each.Name != setting.Name)
            let value = Placeholder().Replace(string.Join(',', setting.Values), ValueOf)
            select new EffectiveSetting(file, setting.Line, setting.Name, value);
        return [.. fromFile, .. fromVariables];

        string ValueOf(Match placeholder)
        {
            var variable = variables.FirstOrDefault(each => each.Name == placeholder.Groups["name"].Value);
            return variable?.Values[0] ?? placeholder.Groups["else"].Value;
        }
    }

    /// <summary>Returns true if this setting has the given name or is nested under it.</summary>
    public bool IsAtOrBelow(string name) => Name == name || Name.StartsWith($"{name}.", StringComparison.Ordinal);

    /// <summary>
    /// Returns the segments of the setting's name after the given prefix, or an empty array if the prefix does not match.
    /// </summary>
    public string[] PartsBelow(string name) => IsAtOrBelow(name) ? Name.Split('.')[name.Split('.').Length..] : [];

    [GeneratedRegex(@"\$\{(?<name>[\w.]+)(:(?<else>[^}]*))?\}")]
    private static partial Regex Placeholder();
}
