using System.Text.RegularExpressions;

namespace Build.Tests.Workflows;

/// <summary>A package that is published again under the same version must not run with production's credentials.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed partial class PackageLockTests
{
    [Fact]
    public async Task Restore_PackageWithAnotherContent_IsRefused()
    {
        LinuxOnly.ForWorkflows();
        using var folder = new TemporaryFolder();
        foreach (var file in (string[])["Directory.Build.props", "Directory.Packages.props", "global.json"])
            File.Copy(Path.Combine(ProcessRun.Repository, file), folder.At(file));
        folder.Write("Quorum.slnx", """<Solution><Project Path="some/some.csproj" /></Solution>""");
        folder.Write(
            "some/some.csproj",
            """<Project Sdk="Microsoft.NET.Sdk"><ItemGroup><PackageReference Include="Polly.Core" /></ItemGroup></Project>""");
        var locking = await RunAsync(Path.Combine(ProcessRun.Repository, ".github/scripts/lock-packages.sh"));
        Assert.True(locking.ExitCode == 0, locking.All);

        var lockFile = folder.At("some/packages.lock.json");
        await File.WriteAllTextAsync(lockFile, Content().Replace(await File.ReadAllTextAsync(lockFile), "\"contentHash\": \"AAAA"));

        Assert.Contains("NU1403", (await RestoreAsync("real")).All, StringComparison.Ordinal);
        Assert.Equal(0, (await RestoreAsync("standins")).ExitCode);

        Task<ProcessResult> RestoreAsync(string packages)
        {
            if (Directory.Exists(folder.At("some/obj"))) Directory.Delete(folder.At("some/obj"), recursive: true);
            return RunAsync(ProcessRun.OnPath("dotnet")!, new() { ["QUORUM_PACKAGES"] = packages, ["GITHUB_ACTIONS"] = "true" }, "restore");
        }

        Task<ProcessResult> RunAsync(string program, Dictionary<string, string?>? environment = null, params string[] arguments) =>
            ProcessRun.RunAsync(ProcessRun.Start(program, folder.Path, arguments, environment));
    }

    [GeneratedRegex("\"contentHash\": \"....")]
    private static partial Regex Content();
}
