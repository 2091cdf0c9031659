using System.IO.Enumeration;
using Quorum.Base.Input.Settings;

namespace Quorum.Base.Input.Values;

/// <summary>The dynamic cluster settings of an Elasticsearch version, and the values that they accept.</summary>
internal sealed class ChangeableSettings(NameList list)
{
    private static readonly ChangeableSettings[] Lists =
        [.. NameList.All("changeable").Select(list => new ChangeableSettings(list))];

    private readonly SettingFormat[] _formats = [.. list.Lines.Select(line => new SettingFormat(line.Split(' ')))];

    public NameList List { get; } = list;

    public static Version NewestVersion => Lists.Max(each => each.List.Version)!;

    /// <summary>Returns the dynamic settings of this Elasticsearch version, or of the closest version that Quorum has a list for.</summary>
    public static ChangeableSettings For(Version version) => Lists.MinBy(each => each.List.DistanceTo(version))!;

    public static bool InAnyVersion(string name) => Array.Exists(Lists, list => list.Find(name) is not null);

    /// <summary>Whether this list of dynamic settings includes the <c>xpack.security.*</c> settings.</summary>
    public bool CoversSecurity => Array.Exists(_formats, format => IsSecuritySetting(format.Name));

    public static bool IsSecuritySetting(string name) => name.StartsWith("xpack.security.", StringComparison.Ordinal);

    /// <returns>The values that the setting accepts, or null if it is not a known dynamic setting.</returns>
    public SettingFormat? Find(string name)
    {
        // logger.level matches logger.*, but it is the node's default log level, which is not dynamic.
        if (name == "logger.level") return null;

        return Array.Find(_formats, format => format.Name == name)
            ?? Array.Find(_formats, format => FileSystemName.MatchesSimpleExpression(format.Name, name, ignoreCase: false));
    }

    /// <returns>The listed name that differs from this one by a single letter, or null if there is none.</returns>
    public string? Suggest(string name) => Array.Find(_formats, format => Spelling.Distance(format.Name, name) == 1)?.Name;
}
