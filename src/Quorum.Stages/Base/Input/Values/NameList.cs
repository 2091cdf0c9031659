namespace Quorum.Base.Input.Values;

/// <summary>
/// The setting names or privilege names of one Elasticsearch version. The tool in <c>workshop/known-settings</c> extracts them from
/// Elasticsearch's jars.
/// </summary>
/// <param name="Version">The version of the jars, with its patch number.</param>
internal sealed record NameList(Version Version, string[] Lines)
{
    /// <param name="filePrefix">The prefix of the list files' names, such as <c>privileges</c>.</param>
    public static NameList[] All(string filePrefix) =>
    [
        .. from resource in typeof(NameList).Assembly.GetManifestResourceNames()
           where resource.StartsWith($"Quorum.Settings.{filePrefix}-", StringComparison.Ordinal)
           select Load(resource),
    ];

    /// <summary>
    /// Returns how many minor versions apart this list's Elasticsearch version and the given version are: 8.17 and 8.19 give 2. A major
    /// version counts as 1000.
    /// </summary>
    public long DistanceTo(Version other) =>
        Math.Abs((Version.Major - other.Major) * 1000L + Version.Minor - other.Minor);

    /// <summary>Returns whether the list is certain to contain every name that exists in the given version.</summary>
    public bool IsCompleteFor(Version other) => DistanceTo(other) == 0 && other <= Version;

    private static NameList Load(string resource)
    {
        using var reader = new StreamReader(typeof(NameList).Assembly.GetManifestResourceStream(resource)!);
        var header = reader.ReadLine()!.Split(' ');
        var version = header[Array.IndexOf(header, "Elasticsearch") + 1].TrimEnd('.');

        const StringSplitOptions splitOptions = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        return new(Version.Parse(version), reader.ReadToEnd().Split('\n', splitOptions));
    }
}
