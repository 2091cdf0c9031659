using System.Text.RegularExpressions;

namespace Quorum.Images.Config;

/// <summary>A setting as the program gets it, from its file or an ENV step, with its variables filled in.</summary>
/// <param name="Value">The items of a list are joined by commas.</param>
internal sealed partial record SettingInForce(string File, int Line, string Name, string Value)
{
    // YAML has several words for each truth value.
    public bool IsOn => Value.ToLowerInvariant() is "true" or "yes" or "on";

    public bool IsOff => Value.ToLowerInvariant() is "false" or "no" or "off";

    /// <summary>Returns the settings of the file and of the variables. A variable wins over the file.</summary>
    /// <param name="variables">What the Dockerfile's ENV steps set.</param>
    /// <param name="settingOf">Returns the setting that a variable stands for, or null.</param>
    public static List<SettingInForce> Of(
        string file, IEnumerable<Setting> settings, IReadOnlyList<Setting> variables, Func<string, string?> settingOf)
    {
        var fromVariables =
            from variable in variables
            let name = settingOf(variable.Name)
            where name is not null
            select new SettingInForce("Dockerfile", variable.Line, name, variable.Values[0]);
        var fromFile =
            from setting in settings
            where fromVariables.All(each => each.Name != setting.Name)
            let value = Placeholder().Replace(string.Join(',', setting.Values), ValueOf)
            select new SettingInForce(file, setting.Line, setting.Name, value);
        return [.. fromFile, .. fromVariables];

        string ValueOf(Match placeholder)
        {
            var variable = variables.FirstOrDefault(each => each.Name == placeholder.Groups["name"].Value);
            return variable?.Values[0] ?? placeholder.Groups["else"].Value;
        }
    }

    /// <summary>Returns true for the setting of this name, and for each one below it.</summary>
    public bool IsAtOrBelow(string name) => Name == name || Name.StartsWith($"{name}.", StringComparison.Ordinal);

    /// <summary>Returns the parts of the name after this beginning. There are none for another beginning.</summary>
    public string[] PartsBelow(string name) => IsAtOrBelow(name) ? Name.Split('.')[name.Split('.').Length..] : [];

    [GeneratedRegex(@"\$\{(?<name>[\w.]+)(:(?<else>[^}]*))?\}")]
    private static partial Regex Placeholder();
}
