using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Quorum.Foundation;

namespace Quorum.Workshop.Packing;

/// <summary>Packs this build's assemblies, and the template that references them, as NuGet packages.</summary>
internal sealed class Packages(string root)
{
    private const int HashDigits = 10;

    private static readonly Version CurrentVersion = Version.Parse(typeof(Packages).Assembly.GetName().Version!.ToString(3));

    private readonly SortedDictionary<string, string> _template = Template.Files(root);

    public static bool HaveStandIns { get; } = typeof(Packages).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Any(data => data is { Key: "QuorumPackages", Value: "standins" });

    /// <summary>
    /// Returns the package version. Except for releases, it includes a hash of the content, because NuGet caches packages by version and
    /// would ignore changed content.
    /// </summary>
    /// <param name="release">The release version, or null for a development build of this clone.</param>
    public string VersionOf(Version? release) =>
        HaveStandIns ? $"{release ?? CurrentVersion}-standins.h{Hash()}" : release?.ToString() ?? $"{CurrentVersion}-local.h{Hash()}";

    /// <summary>Returns the previous release according to the changelog's headings, or null if there is none.</summary>
    public Version? PreviousRelease(Version release) => File.ReadLines(Path.Combine(root, "CHANGELOG.md"))
        .Select(line => line.Split(' ') is ["##", var text, ..] && Version.TryParse(text, out var version) ? version : null)
        .Where(version => version < release)
        .Max();

    /// <returns>The version.</returns>
    /// <exception cref="StageException">Packing failed, for example because the API is incompatible with the previous release.</exception>
    public async Task<string> PackAsync(string feed, Version? release)
    {
        var version = VersionOf(release);
        var scratch = Directory.CreateTempSubdirectory("quorum-pack-").FullName;
        try
        {
            foreach (var (path, text) in _template)
            {
                var file = Path.Combine(scratch, "template", path);
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                await File.WriteAllTextAsync(file, text.Replace(Template.VersionPlaceholder, version, StringComparison.Ordinal));
            }

            // Skip the API compatibility check for a new major version, which may break the API, and for a build with stand-in packages,
            // whose assemblies differ from the released ones.
            var baselineRelease =
                release is not null && !HaveStandIns && PreviousRelease(release) is { } previous && previous.Major == release.Major
                    ? $"{previous}"
                    : "";
            if (baselineRelease != "")
                await DotNet.RunOrThrowAsync(root, "restore", "src/Quorum.Build", $"-p:LastRelease={baselineRelease}");
            await DotNet.RunOrThrowAsync(
                root, "msbuild", "workshop/Template", "-restore", "-t:Pack", "-v:q", "-p:NoBuild=true", $"-p:PackageVersion={version}",
                $"-p:LastRelease={baselineRelease}", $"-p:TemplateFolder={scratch}/template", $"-p:NuspecOutputPath={scratch}/",
                $"-p:PackageOutputPath={scratch}/packages");
            ApiDocumentation.AddTo(Path.Combine(scratch, "packages"), version);

            Directory.CreateDirectory(feed);
            foreach (var package in Directory.GetFiles(Path.Combine(scratch, "packages")))
                File.Move(package, Path.Combine(feed, Path.GetFileName(package)), overwrite: true);
            return version;
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var assemblies = Directory.EnumerateFiles(AppContext.BaseDirectory, "*.dll", SearchOption.AllDirectories);
        foreach (var file in assemblies.Order(StringComparer.Ordinal).Append(Path.Combine(root, "src/Quorum.Build/Quorum.Build.targets")))
            hash.AppendData(File.ReadAllBytes(file));
        hash.AppendData(Encoding.UTF8.GetBytes(string.Concat(_template)));
        return Convert.ToHexStringLower(hash.GetHashAndReset())[..HashDigits];
    }
}
