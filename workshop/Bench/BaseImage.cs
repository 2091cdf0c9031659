using Quorum.Base.Input.Settings;

namespace Quorum.Bench;

/// <summary>An Elasticsearch image that the Docker engine already has, so that no measurement includes a download.</summary>
internal sealed record BaseImage(string Name, Version Version)
{
    /// <summary>The only test image of 9.x has a known problem, in a feature that no measurement uses.</summary>
    public const string AllowedVersions = "time-series-divergence-9.5";

    public bool HasSecurity => !Name.StartsWith(QuorumSettings.TestImages, StringComparison.Ordinal);

    /// <returns>The newest image, preferring images with security, or the reason why no image is available.</returns>
    public static async Task<(BaseImage? Image, string SkipReason)> FindAsync(Shell shell)
    {
        if (await shell.WhyNotAsync("docker", "version") is not null) return (null, "no Docker engine answers");
        var names = await shell.RunAsync(
            "docker", "images", "--filter", "reference=*/*/elasticsearch", "--filter", "reference=quorum.test/elasticsearch*",
            "--format", "{{.Repository}}:{{.Tag}}");
        var newest = names.Split('\n', StringSplitOptions.TrimEntries)
            .Select(name => Version.TryParse(name.Split(':')[^1], out var version) ? new BaseImage(name, version) : null)
            .MaxBy(image => (image?.HasSecurity, image?.Version));
        return (newest, newest is null ? "the Docker engine has no Elasticsearch image" : "");
    }
}
