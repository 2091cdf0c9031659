using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>
/// Temporarily replaces the assemblies of the build and the embedded AWS with precompiled (ReadyToRun) versions. Precompiling saves time
/// after about 30 runs, and the tests start hundreds. Disposal restores the originals, so that Bench and Pack use the same assemblies as
/// users do.
/// </summary>
internal sealed class PrecompiledBuild(string root) : IDisposable
{
    /// <summary>The most heavily used assemblies. Precompiling the others would take more time than it saves.</summary>
    private static readonly string[] MostUsedAssemblies =
    [
        "Quorum.Stages", "localcloud/Quorum.LocalCloud", "localcloud/Quorum.Models", "Quorum.Build", "Quorum.Foundation",
        "Quorum.Infra", "Quorum.Rollout", "AWSSDK.Core", "Nuke.Build", "Serilog",
    ];

    /// <summary>Folders of programs that tests start often and that have their own copies of the assemblies.</summary>
    private static readonly string[] TestFolders =
    [
        "tests/Scenario.Tests/bin/Debug/localcloud",
        "tests/Build.Tests/bin/Debug/localcloud",
        "tests/Shared/PulumiDouble/bin/Debug",
    ];

    /// <summary>
    /// The project that downloads the ReadyToRun compiler. It is separate from the build because a NuGet feed may lack that package.
    /// </summary>
    private static readonly string CrossgenProjectXml = $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net{Environment.Version.ToString(2)}</TargetFramework>
          </PropertyGroup>
          <ItemGroup>
            <PackageDownload
              Include="Microsoft.NETCore.App.Crossgen2.$(NETCoreSdkPortableRuntimeIdentifier)" Version="[{Environment.Version}]" />
          </ItemGroup>
        </Project>
        """;

    private readonly List<string> _replacedAssemblies = [];

    /// <summary>Precompiles the assemblies. A failure is only logged, because the build still works, although more slowly.</summary>
    public async Task TryCompileAsync(Action<string> log)
    {
        // Windows does not let a running program replace its own files.
        if (OperatingSystem.IsWindows()) return;
        try
        {
            log("precompiling the build");
            var compiler = await FetchCompilerAsync();
            var assemblies = Array.ConvertAll(MostUsedAssemblies, name => Path.Combine(root, "build", "bin", "Debug", $"{name}.dll"));
            await Parallel.ForEachAsync(assemblies, async (assembly, _) => await CompileAsync(compiler, assembly));
            foreach (var assembly in assemblies)
            {
                var copies = TestFolders.Select(folder => Path.Combine(root, folder, Path.GetFileName(assembly)));
                foreach (var copy in copies.Where(File.Exists))
                {
                    File.Copy($"{assembly}.native", $"{copy}.native", overwrite: true);
                    Replace(copy);
                }
                Replace(assembly);
            }
        }
        catch (StageException failure)
        {
            log($"continuing without precompiling the build: {failure.Message.Split('\n')[0]}");
        }
    }

    public void Dispose()
    {
        foreach (var assembly in _replacedAssemblies) File.Move($"{assembly}.plain", assembly, overwrite: true);
    }

    private void Replace(string assembly)
    {
        File.Replace($"{assembly}.native", assembly, $"{assembly}.plain");
        _replacedAssemblies.Add(assembly);
    }

    private static async Task CompileAsync(string compiler, string assembly)
    {
        var folder = Path.GetDirectoryName(assembly)!;
        var runtime = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "*.dll");
        var webRuntime = runtime.Replace("Microsoft.NETCore.App", "Microsoft.AspNetCore.App", StringComparison.Ordinal);
        string[] references = ["-r", Path.Combine(folder, "*.dll"), "-r", runtime, "-r", webRuntime];
        string[] arguments = [assembly, "-O", "-o", $"{assembly}.native", .. references];
        if (await DotNet.RunToolAsync(compiler, folder, arguments) is (not 0, var output))
            throw new StageException($"{assembly}: {output.Trim()}", Advice.Rerun);
    }

    private async Task<string> FetchCompilerAsync()
    {
        var folder = Directory.CreateDirectory(Path.Combine(root, ".nuke", "temp", "crossgen")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "crossgen.csproj"), CrossgenProjectXml);
        await DotNet.RunOrThrowAsync(folder, "restore", "-v:q", "-p:ImportDirectoryBuildProps=false;ImportDirectoryBuildTargets=false");
        var assets = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "obj", "project.assets.json")))!;
        var programs = from cache in assets["packageFolders"]!.AsObject()
                       from package in assets["project"]!["frameworks"]![0]!["downloadDependencies"]!.AsArray()
                       let name = $"{package["name"]}".ToLowerInvariant()
                       select Path.Combine(cache.Key, name, $"{Environment.Version}", "tools", "crossgen2");
        return programs.FirstOrDefault(File.Exists)
            ?? throw new StageException("the Crossgen2 package has no compiler for this platform", Advice.Rerun);
    }
}
