using Quorum.Base.Input.Settings;

namespace Quorum.Features.Declarations;

/// <summary>Determines which profile a file such as <c>month.staging.json</c> is for.</summary>
/// <param name="Known">All profiles of the repository.</param>
/// <param name="Active">The profiles of this run. Later profiles override earlier profiles, as with the parameters files.</param>
internal sealed record ProfileNames(IReadOnlyList<string> Known, string[] Active)
{
    public static readonly ProfileNames None = new([], []);

    /// <summary>Common environment names, in groups of synonyms.</summary>
    private static readonly string[][] EnvironmentSynonyms =
    [
        ["prod", "production", "prd", "live"], ["staging", "stage", "stg", "preprod"], ["dev", "development"], ["qa", "uat"],
    ];

    public static bool IsEnvironmentName(string word) => SynonymsOf(word).Length > 0;

    public static ProfileNames Of(QuorumSettings settings)
    {
        string[] clusterFilesProfile = string.IsNullOrEmpty(settings.ClusterFilesOf) ? [] : [settings.ClusterFilesOf];
        string[] activeProfiles = [.. clusterFilesProfile, .. settings.EarlierProfiles, settings.Profile];
        return new([.. activeProfiles.Union(ParameterFile.ProfilesIn(settings.Root))], activeProfiles);
    }

    /// <param name="name">A file's name without its extension.</param>
    /// <returns>The profile that the name ends in, or null if the file is for all profiles.</returns>
    public string? ProfileOf(string name) => Known
        .Where(profile => name.EndsWith($".{profile}", StringComparison.OrdinalIgnoreCase))
        .MaxBy(profile => profile.Length);

    /// <summary>Returns the profile whose name is a synonym of the word, such as "production" for "prod", or null.</summary>
    public string? FindSynonymousProfile(string word) => Known.FirstOrDefault(SynonymsOf(word).Contains);

    /// <summary>Returns a name for a file that declares the definition. A name such as <c>orders.live</c> needs a profile.</summary>
    public string FileNameFor(string name)
    {
        var endsLikeAProfile = Path.GetExtension(name) is ['.', .. var suffix]
            && (IsEnvironmentName(suffix) || TypedText.Nearest(suffix, Known) is not null);
        return endsLikeAProfile ? $"{name}.{Active[^1]}" : name;
    }

    /// <summary>
    /// Returns a file's precedence, based on the profile in its name. With <c>--profile staging</c>, <c>logs.staging.json</c> (rank 1)
    /// overrides <c>logs.json</c> (rank 0), and <c>logs.prod.json</c> (rank -1) is ignored.
    /// </summary>
    public int Precedence(string? profile)
    {
        if (profile is null) return 0;

        return Active.Contains(profile) ? Array.LastIndexOf(Active, profile) + 1 : -1;
    }

    private static string[] SynonymsOf(string word) =>
        Array.Find(EnvironmentSynonyms, row => row.Contains(word, StringComparer.OrdinalIgnoreCase)) ?? [];
}
