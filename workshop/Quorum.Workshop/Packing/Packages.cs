using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Quorum.Foundation;

namespace Quorum.Workshop.Packing;

/// <summary>Packs the assemblies that this build runs on, and the template that names them.</summary>
internal sealed class Packages(string root)
{
    private const int HashDigits = 10;

    private static readonly Version Present = Version.Parse(typeof(Packages).Assembly.GetName().Version!.ToString(3));

    private readonly SortedDictionary<string, string> _template = Template.Files(root);

    public static bool HaveStandIns { get; } = typeof(Packages).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Any(data => data is { Key: "QuorumPackages", Value: "standins" });

    /// <summary>NuGet keeps the first package that it saw of a version. So only a release goes without a hash of its content.</summary>
    /// <param name="release">The number of a release; null for packages of whatever this clone has.</param>
    public string VersionOf(Version? release) =>
        HaveStandIns ? $"{release ?? Present}-standins.h{Hash()}" : release?.ToString() ?? $"{Present}-local.h{Hash()}";

    /// <summary>The release before this one, by the changelog's headings. Null for the first.</summary>
    public Version? Before(Version release) => File.ReadLines(Path.Combine(root, "CHANGELOG.md"))
        .Select(line => line.Split(' ') is ["##", var text, ..] && Version.TryParse(text, out var version) ? version : null)
        .Where(version => version < release)
        .Max();

    /// <returns>The version.</returns>
    /// <exception cref="StageException">The SDK refuses, e.g. because the API of the release before has changed.</exception>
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
                await File.WriteAllTextAsync(file, text.Replace(Template.Version, version, StringComparison.Ordinal));
            }

            // A new major version may break the API. Stand-ins are other assemblies than those of a release.
            var last = release is not null && !HaveStandIns && Before(release) is { } before && before.Major == release.Major
                ? $"{before}"
                : "";
            if (last != "") await DotNet.RequireAsync(root, "restore", "src/Quorum.Build", $"-p:LastRelease={last}");
            await DotNet.RequireAsync(
                root, "msbuild", "workshop/Template", "-restore", "-t:Pack", "-v:q", "-p:NoBuild=true", $"-p:PackageVersion={version}",
                $"-p:LastRelease={last}", $"-p:TemplateFolder={scratch}/template", $"-p:NuspecOutputPath={scratch}/",
                $"-p:PackageOutputPath={scratch}/packages");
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
