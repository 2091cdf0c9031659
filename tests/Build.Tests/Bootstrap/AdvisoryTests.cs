using System.IO.Compression;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Build.Tests.Bootstrap;

/// <summary>
/// A security advisory must not fail the package restore. One of Pulumi's dependencies has an advisory, and more can appear at any time.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class AdvisoryTests
{
    [Theory]
    [InlineData("Directory.Build.props")]
    [InlineData("workshop/Template/files/Directory.Build.props")]
    public async Task Restore_WithAdvisoriesAndWarningsAsErrors_SucceedsAndWarns(string propsFile)
    {
        await using var advisoryServer = await ServeAdvisoriesAsync();
        using var folder = new TemporaryFolder();
        File.Copy(Path.Combine(ProcessRun.Repository, propsFile), folder.At("Directory.Build.props"));
        WritePackage(folder);
        folder.Write("nuget.config", $"""
            <configuration>
              <packageSources><clear /><add key="folder" value="." /></packageSources>
              <auditSources><clear /><add key="test" value="{advisoryServer.Urls.Single()}/index.json" allowInsecureConnections="true" />
              </auditSources>
            </configuration>
            """);

        // The feed has only a newer version than the requested one, as is common with curated feeds. NuGet warns about that too.
        folder.Write("Team.csproj", """
            <Project Sdk="Microsoft.NET.Sdk"><ItemGroup><PackageReference Include="Flawed" Version="1.0.0" /></ItemGroup></Project>
            """);

        string[] arguments = ["restore", "-p:TreatWarningsAsErrors=true", "-tl:off", "--disable-build-servers"];
        var caches = new Dictionary<string, string?>
        {
            ["NUGET_PACKAGES"] = folder.At("obj/packages"),
            ["NUGET_HTTP_CACHE_PATH"] = folder.At("obj/http"),
        };
        var run = await ProcessRun.RunAsync(ProcessRun.Start(ProcessRun.OnPath("dotnet")!, folder.Path, arguments, caches));

        Assert.True(run.ExitCode == 0, run.All);
        Assert.All(["NU1901", "NU1902", "NU1903", "NU1904"], id => Assert.Contains($"warning {id}:", run.Output));
    }

    private static void WritePackage(TemporaryFolder folder)
    {
        using var package = ZipFile.Open(folder.At("Flawed.1.0.1.nupkg"), ZipArchiveMode.Create);
        using var nuspec = new StreamWriter(package.CreateEntry("Flawed.nuspec").Open());
        nuspec.Write("<package><metadata><id>Flawed</id><version>1.0.1</version></metadata></package>");
    }

    /// <summary>Serves one advisory of each severity in NuGet's protocol.</summary>
    private static async Task<WebApplication> ServeAdvisoriesAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var server = builder.Build();
        server.Urls.Add("http://127.0.0.1:0");
        server.MapGet("/index.json", () =>
            $$"""{"version":"3.0.0","resources":[{"@id":"{{UrlOf("pages")}}","@type":"VulnerabilityInfo/6.7.0"}]}""");
        server.MapGet("/pages", () => $$"""[{"@name":"base","@id":"{{UrlOf("page")}}","@updated":"2025-01-01T00:00:00Z"}]""");
        server.MapGet("/page", () => new { flawed = Enumerable.Range(0, 4).Select(Advisory) });
        await server.StartAsync();
        return server;

        string UrlOf(string path) => $"{server.Urls.Single()}/{path}";

        object Advisory(int severity) => new { severity, url = UrlOf($"advisories/{severity}"), versions = "[1.0.1]" };
    }
}
