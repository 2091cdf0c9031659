using System.IO.Enumeration;
using Quorum.Base.Input.Settings;

namespace Quorum.Features.Images.Config;

/// <summary>
/// The setting names that a version of Elasticsearch accepts in <c>elasticsearch.yml</c>. The tool in workshop/known-settings extracts the
/// names from Elasticsearch's jars. This file is also compiled into the embedded AWS, whose simulated nodes use it.
/// </summary>
internal sealed class KnownSettings(string version)
{
    private const string ResourcePrefix = "Quorum.Settings.";
    private const string Modules = "modules", Index = "index";
    private const int MaxTypingMistakes = 2;

    private static readonly string[] ModuleSettings = Load(Modules);
    private static readonly string[] IndexSettings = Load(Index);

    private static readonly KnownSettings[] Lists =
    [
        .. from resource in typeof(KnownSettings).Assembly.GetManifestResourceNames()
           where resource.StartsWith(ResourcePrefix, StringComparison.Ordinal) && char.IsAsciiDigit(resource[ResourcePrefix.Length])
           select new KnownSettings(resource[ResourcePrefix.Length..]),
    ];

    private readonly string[] _names = Load(version);

    /// <summary>The major and minor Elasticsearch version that the setting names were extracted from.</summary>
    public Version Version { get; } = Version.Parse(version);

    /// <summary>Returns the setting names of the given Elasticsearch version, or of the closest version that Quorum knows.</summary>
    public static KnownSettings For(int major, int minor) =>
        Lists.MinBy(list => Math.Abs((list.Version.Major - major) * 1000L + list.Version.Minor - minor))!;

    /// <summary>Returns true if any known version of Elasticsearch declares the setting.</summary>
    public static bool ExistsInAnyVersion(string name) => Lists.Any(list => Matches(list._names, name));

    /// <summary>Returns true for an index setting that no known version accepts as a node setting.</summary>
    public static bool IsOnlyForIndices(string name) =>
        FirstSegment(name) == Index && Matches(IndexSettings, name) && !ExistsInAnyVersion(name);

    public bool Contains(string name) => Matches(_names, name) || Matches(ModuleSettings, name);

    /// <summary>
    /// Returns true if the name is accepted only because it matches a pattern for X-Pack or module settings. The spelling of such a name
    /// cannot be checked.
    /// </summary>
    public bool MatchesOnlyModulePattern(string name) => Contains(name) && !Matches(_names, name);

    public bool KnowsFirstSegmentOf(string name) => _names.Any(known => FirstSegment(known) == FirstSegment(name));

    /// <summary>Returns true if a setting that this version does not know existed in an older version.</summary>
    public bool ExistedInOlderVersion(string name) => Lists.Any(older => older.Version < Version && older.Contains(name));

    /// <summary>Returns true if no version has the setting, but a known setting has a very similar name.</summary>
    public bool IsMisspelt(string name) =>
        !Lists.Any(other => other.Contains(name)) && Nearest(name, MaxTypingMistakes) is not null;

    /// <summary>Returns the most similar name, or null when more than a quarter of the letters differ.</summary>
    public string? Nearest(string name, int maxDistance = int.MaxValue)
    {
        // A name that is built from a pattern need not exist, so it is suggested only for a typing mistake.
        var maxDistanceToPattern = FirstSegment(name) == Index || ExistedInOlderVersion(name) ? -1 : MaxTypingMistakes;
        var candidates =
            from pattern in _names.Concat(ModuleSettings)
            let known = FillWildcards(pattern, name)
            let allowedDistance = Math.Min(pattern.Contains('*') ? maxDistanceToPattern : maxDistance, pattern.Length / 4)
            where Math.Abs(known.Length - name.Length) <= allowedDistance
            let distance = Spelling.Distance(known, name)
            where distance <= allowedDistance
            orderby distance
            select known;
        return candidates.FirstOrDefault();
    }

    private static string FirstSegment(string name) => name.Split('.')[0];

    // An asterisk matches one user-defined segment of a name, such as the name of a remote cluster. A trailing asterisk matches all
    // remaining segments.
    private static string FillWildcards(string pattern, string name)
    {
        if (!pattern.Contains('*')) return pattern;

        var parts = pattern.Split('.');
        var nameParts = name.Split('.', parts.Length);
        var filled = parts.Select((part, index) => part == "*" && index < nameParts.Length ? nameParts[index] : part);
        return string.Join('.', filled);
    }

    private static bool Matches(string[] patterns, string name) =>
        Array.Exists(patterns, pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    public static string[] Load(string list)
    {
        using var reader = new StreamReader(typeof(KnownSettings).Assembly.GetManifestResourceStream(ResourcePrefix + list)!);
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
        return [.. lines.Where(line => line is [not '#', ..])];
    }
}
