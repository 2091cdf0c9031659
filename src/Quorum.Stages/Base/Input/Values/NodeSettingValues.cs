namespace Quorum.Base.Input.Values;

/// <summary>The values that a node accepts for the dynamic settings and the common static settings when it starts.</summary>
/// <remarks>The simulated nodes of the embedded AWS share the source files in this folder.</remarks>
internal sealed class NodeSettingValues(Version version)
{
    private static readonly NameList[] StaticLists = NameList.All("static");

    private readonly NameList _staticList = StaticLists.MinBy(list => list.DistanceTo(version))!;

    /// <summary>False if the formats come from another minor version, which may accept other values.</summary>
    public bool AreCertain => _staticList.DistanceTo(version) == 0;

    /// <summary>Returns what Elasticsearch makes of a YAML value without quotes. It reads the Booleans of YAML 1.1, such as yes.</summary>
    public static string OfUnquoted(string text) => text switch
    {
        "True" or "TRUE" or "yes" or "Yes" or "YES" or "on" or "On" or "ON" => "true",
        "False" or "FALSE" or "no" or "No" or "NO" or "off" or "Off" or "OFF" => "false",
        _ => text,
    };

    /// <returns>A description of the expected value, or null if the value is valid or the setting's format is unknown.</returns>
    public string? ExpectedIfInvalid(string name, string value)
    {
        var line = Array.Find(_staticList.Lines, each => each.StartsWith($"{name} ", StringComparison.Ordinal));
        var format = line is null ? ChangeableSettings.For(version).Find(name) : new SettingFormat(line.Split(' '));
        return format?.ExpectedIfInvalid(value);
    }
}
