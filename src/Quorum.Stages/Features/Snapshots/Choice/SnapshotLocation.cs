using System.Text.RegularExpressions;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>A snapshot location as the user types it: <c>BUCKET/FOLDER/@REGION</c>, or a cluster's name.</summary>
/// <param name="Name">A bucket or a cluster. Null means this cluster's own bucket.</param>
/// <param name="Folder">The folder without leading or trailing slashes. It is empty for the root of the bucket.</param>
internal sealed partial record SnapshotLocation(string? Name, string Folder, string? Region)
{
    public const string ExpectedFormat = "a cluster's name in lower case; or BUCKET/FOLDER/@REGION, where @REGION is optional "
        + "(e.g. my-backups/prod/@eu-west-1); or a lower-case folder in this cluster's own bucket, with a final slash, e.g. moved/";
    /// <returns>Null if the text is not a valid location.</returns>
    public static SnapshotLocation? Parse(string text)
    {
        var match = SyntaxPattern().Match(text);
        if (!match.Success) return null;

        var name = match.Groups["name"].Value;
        if (text == $"{name}/") return new(Name: null, Folder: name, Region: null);

        var folders = match.Groups["folder"].Captures.Select(folder => folder.Value).ToList();
        if (folders.Exists(folder => folder is "." or "..")) return null;

        var region = match.Groups["region"];
        return new(name, string.Join('/', folders), region.Success ? region.Value : null);
    }

    [GeneratedRegex(
        @"^(s3://)?(?<name>[a-z0-9][a-z0-9_.-]{0,62})(/(?<folder>[A-Za-z0-9_.=-]{1,255}))*/?"
        + @"(@(?<region>[a-z]{2}(-[a-z]+)+-[0-9]+))?\z")]
    private static partial Regex SyntaxPattern();
}
