using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>The specification of Elasticsearch's REST API that Elastic publishes on npm.</summary>
internal static class ApiSpecification
{
    public const string Version8 = "8.19.1", Version9 = "9.5.0";

    private const string Package = "@elastic/request-converter";

    private static readonly ConcurrentDictionary<string, Lazy<Task<JsonNode>>> SchemaCache = new();

    /// <summary>Returns a validator for the given version. Skips the test if the npm package cannot be downloaded.</summary>
    public static async Task<ApiValidator> ValidatorAsync(string version) =>
        new(await SchemaCache.GetOrAdd(version, _ => new(() => LoadAsync(version))).Value);

    private static async Task<JsonNode> LoadAsync(string version)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "Quorum.slnx")))
            root = root.Parent ?? throw new InvalidOperationException("No Quorum.slnx above the tests.");
        var archive = Path.Combine(root.FullName, ".nuke", "temp", "elastic-specification", $"{version}.tgz");
        if (!File.Exists(archive)) await DownloadAsync(version, archive);
        await using var tar = new TarReader(new GZipStream(File.OpenRead(archive), CompressionMode.Decompress));
        while (await tar.GetNextEntryAsync() is { } entry)
            if (entry.Name == "package/dist/schema.json")
                return (await JsonNode.ParseAsync(entry.DataStream!))!;
        throw new InvalidDataException($"{archive} has no dist/schema.json.");
    }

    // The package is downloaded but not installed, because only one file is needed. None of its code runs, and no dependencies are fetched.
    private static async Task DownloadAsync(string version, string archive)
    {
        var folder = Directory.CreateDirectory($"{archive}.{Environment.ProcessId}");
        string[] pack = ["pack", "--ignore-scripts", "--loglevel=error", "--pack-destination", folder.FullName, $"{Package}@{version}"];
        try
        {
            using var npm = Process.Start(new ProcessStartInfo("npm", pack)
            {
                WorkingDirectory = folder.FullName,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            var output = await Task.WhenAll(npm.StandardError.ReadToEndAsync(), npm.StandardOutput.ReadToEndAsync());
            await npm.WaitForExitAsync();
            Assert.SkipWhen(npm.ExitCode != 0, $"npm cannot get Elasticsearch's API specification: {output[0].Trim()}");
            folder.GetFiles("*.tgz").Single().MoveTo(archive, overwrite: true);
        }
        catch (Win32Exception)
        {
            Assert.Skip("Elasticsearch's API specification is not installed: npm is not on PATH.");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
