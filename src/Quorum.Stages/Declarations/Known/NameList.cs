namespace Quorum.Declarations.Known;

/// <summary>A list that workshop/known-settings has made from the jars of one version of Elasticsearch.</summary>
/// <param name="Version">The version of the jars, with its patch number.</param>
internal sealed record NameList(Version Version, string[] Lines)
{
    /// <param name="kind">What the names of the files begin with, such as <c>privileges</c>.</param>
    public static NameList[] All(string kind) =>
    [
        .. from resource in typeof(NameList).Assembly.GetManifestResourceNames()
           where resource.StartsWith($"Quorum.Settings.{kind}-", StringComparison.Ordinal)
           select Load(resource),
    ];

    /// <summary>The smallest distance marks the list that fits a version best.</summary>
    public long DistanceTo(Version other) =>
        Math.Abs((Version.Major - other.Major) * 1000L + Version.Minor - other.Minor);

    /// <summary>Whether the version can have no name that the list lacks.</summary>
    public bool IsCompleteFor(Version other) => DistanceTo(other) == 0 && other <= Version;

    private static NameList Load(string resource)
    {
        using var reader = new StreamReader(typeof(NameList).Assembly.GetManifestResourceStream(resource)!);
        var header = reader.ReadLine()!.Split(' ');
        var version = header[Array.IndexOf(header, "Elasticsearch") + 1].TrimEnd('.');

        const StringSplitOptions trimmed = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        return new(Version.Parse(version), reader.ReadToEnd().Split('\n', trimmed));
    }
}
