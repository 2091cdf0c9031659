using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Tests.Containers;

/// <summary>
/// Tests when the <c>auto</c> runtime uses a Docker engine. The embedded AWS runs as a separate process, because it finds the engine
/// through environment variables.
/// </summary>
public sealed class RuntimeChoiceTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-auto-").FullName;
    private bool _isInContainer;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("", "containers: the Docker engine 28.0 has base")]
    [InlineData("bind source path does not exist: /x", "; share that folder with its virtual machine")]
    [InlineData("exec format error", "simulated nodes: the Docker engine cannot run base: exec format error")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Auto_WithAnEngine_TakesItOnlyIfItCanServe(string engineError, string expectedText) =>
        Assert.Contains(expectedText, await StartAsync(engineError));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Auto_InADevContainerWithTheHostsEngine_AdvisesTheHostsPath()
    {
        _isInContainer = true;

        var log = await StartAsync("bind source path does not exist: /x");

        Assert.Contains("mount the checkout at the path that it has on the host", log);
        Assert.DoesNotContain("virtual machine", log);
    }

    [Theory]
    [InlineData("lost+found", "simulated nodes: too little memory")]
    [InlineData("es-a1/.quorum-slot", "containers: ")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Auto_WithAnObstacle_HeedsItForANewClusterOnly(string file, string expectedText)
    {
        CreateVolumeFile(file);

        Assert.Contains(expectedText, await StartAsync("", "--obstacle", "too little memory"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restart_WithKeptSimulatedNodes_DoesNotSayThatTheUserRequestedThem()
    {
        CreateVolumeFile("es-a1/quorum/node.json");

        Assert.Contains("simulated nodes: it was created that way", await StartAsync("", "--runtime", "simulated"));
    }

    [Theory]
    [InlineData("quorum/node.json", "", "simulated nodes: it was created that way")]
    [InlineData(".quorum-slot", "exec format error", "This cluster has real nodes, but the Docker engine cannot run base")]
    public async Task Auto_WithKeptData_NeverGivesItToTheOtherRuntime(string file, string engineError, string expectedText)
    {
        CreateVolumeFile($"es-a1/{file}");

        Assert.Contains(expectedText, await StartAsync(engineError));
    }

    [Theory]
    [InlineData("quorum/node.json", "containers", "simulated nodes: it was created that way")]
    [InlineData(".quorum-slot", "simulated", "containers: the Docker engine 28.0 has base")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RequestedRuntime_WithDataOfTheOtherOne_DoesNotGetIt(string file, string runtime, string expectedText)
    {
        CreateVolumeFile($"es-a1/{file}");

        Assert.Contains(expectedText, await StartAsync("", "--runtime", runtime));
    }

    private void CreateVolumeFile(string file)
    {
        var path = Path.Combine(_folder, "volumes", file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
    }

    /// <returns>The program's errors, or its log if it started.</returns>
    private async Task<string> StartAsync(string engineError, params string[] options)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(System.Net.IPAddress.Loopback, 0));
        await using var engine = builder.Build();
        engine.Run(context =>
        {
            (context.Response.StatusCode, var body) = context.Request.Path.Value!.Split('/') switch
            {
                [.., "version"] => (200, """{"Version":"28.0"}"""),
                [.., "containers", "json"] => (200, "[]"),
                [.., "containers", _, "json"] => (404, "{}"),
                [.., "create"] when engineError.Length > 0 => (400, $$"""{"message":"{{engineError}}"}"""),
                _ => (200, "{}"),
            };
            return context.Response.WriteAsync(body);
        });
        await engine.StartAsync();
        string[] arguments = [typeof(World).Assembly.Location, "serve", "--folder", _folder, "--port", "0", "--base-images", "base"];
        var start = new ProcessStartInfo("dotnet", [.. arguments, .. options])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["DOCKER_HOST"] = engine.Urls.First().Replace("http:", "tcp:", StringComparison.Ordinal);
        start.Environment["DOTNET_RUNNING_IN_CONTAINER"] = _isInContainer ? "true" : "false";
        start.Environment["NO_PROXY"] = start.Environment["no_proxy"] = "127.0.0.1";
        using var process = Process.Start(start)!;
        if (await process.StandardOutput.ReadLineAsync() is null) return await process.StandardError.ReadToEndAsync();
        process.Kill();
        await process.WaitForExitAsync();
        return await File.ReadAllTextAsync(Path.Combine(_folder, "log.txt"));
    }
}
