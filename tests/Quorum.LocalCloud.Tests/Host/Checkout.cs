using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Quorum.Base.Input.Settings;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Tests.Host;

/// <summary>Sets up a copy of this repository's cluster with one slot per zone, on an embedded AWS in the test process.</summary>
internal static class Checkout
{
    /// <param name="root">An empty folder that the repository's files are copied to.</param>
    public static async Task<(TestCloud Cloud, QuorumSettings Settings)> StartAsync(
        string root, Action<WebApplication, World, AwsOperations>? configureServices = null, params (string Name, string Value)[] overrides)
    {
        var repository = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(repository.FullName, "Quorum.slnx"))) repository = repository.Parent!;
        var profile = Path.Combine(repository.FullName, ".nuke", "parameters.json");
        var images = Directory.GetFiles(Path.Combine(repository.FullName, "images"), "*", SearchOption.AllDirectories);
        foreach (var file in images.Append(profile))
        {
            var copy = Path.Combine(root, Path.GetRelativePath(repository.FullName, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        var cloud = await TestCloud.StartAsync(configureServices, Path.Combine(root, ".nuke", "temp", "local", "local"));
        var parameters = JsonNode.Parse(await File.ReadAllTextAsync(profile))!;
        (parameters["LocalPort"], parameters["SlotsPerZone"]) = ($"{cloud.World.Port}", "1");
        foreach (var (name, value) in overrides) parameters[name] = value;
        return (cloud, SettingsReader.Read(root, "local", name => (string?)parameters[name]));
    }
}
