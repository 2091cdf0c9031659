using System.IO.Enumeration;

namespace Quorum.Features.Declarations.Known;

/// <summary>
/// The cluster settings that a version lets people change while it runs, and the values that they take.
/// </summary>
internal sealed class ChangeableSettings
{
    private static readonly ChangeableSettings[] Lists =
        [.. NameList.All("changeable").Select(list => new ChangeableSettings(list))];

    private readonly SettingForm[] _forms;

    private ChangeableSettings(NameList list)
    {
        List = list;
        _forms = [.. list.Lines.Select(line => new SettingForm(line.Split(' ')))];
    }

    public NameList List { get; }

    public static Version Newest => Lists.Max(each => each.List.Version)!;

    /// <summary>Returns the list of this version, or else the list of the closest version.</summary>
    public static ChangeableSettings For(Version version) => Lists.MinBy(each => each.List.DistanceTo(version))!;

    public static bool InAnyVersion(string name) => Array.Exists(Lists, list => list.Find(name) is not null);

    /// <returns>Null if the list lacks the setting.</returns>
    public SettingForm? Find(string name) =>
        Array.Find(_forms, form => form.Name == name)
        ?? Array.Find(_forms, form => FileSystemName.MatchesSimpleExpression(form.Name, name, ignoreCase: false));
}
