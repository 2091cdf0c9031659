using System.Diagnostics;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Microsoft.AspNetCore.Builder;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Host;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Tests.Host;

/// <summary>An embedded AWS of a test's own: a folder and a port nobody else has, gone with the test.</summary>
internal sealed class TestCloud : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60), PollInterval = TimeSpan.FromMilliseconds(20);
    private readonly Action<WebApplication, World, AwsOperations> _areas;
    private readonly bool _ownsFolder;

    private TestCloud(LocalCloudHost host, string folder, bool ownsFolder, Action<WebApplication, World, AwsOperations> areas)
    {
        (Host, Folder, _ownsFolder, _areas) = (host, folder, ownsFolder, areas);
        Http = Signed(Graphs.Region);
    }

    public LocalCloudHost Host { get; private set; }

    public World World => Host.World;

    /// <summary>Signs what it sends, as the administrator.</summary>
    public HttpClient Http { get; private set; }

    public LocalAccessKey Key => new(KeyFile);

    public string KeyFile => Path.Combine(Folder, "credentials");

    public string Folder { get; }

    public string Url => Host.Address.ToString().TrimEnd('/');

    public static async Task<TestCloud> StartAsync(
        Action<WebApplication, World, AwsOperations>? areas = null, string? folder = null, int port = 0)
    {
        var ownsFolder = folder is null;
        folder ??= Path.Combine(Path.GetTempPath(), $"quorum-cloud-{Guid.NewGuid():N}");
        areas ??= Areas.All;
        return new TestCloud(await LocalCloudHost.StartAsync(Options(folder, port), areas), folder, ownsFolder, areas);
    }

    /// <summary>Reads a file that the embedded AWS is writing, which <c>File.ReadAllText</c> cannot do on Windows.</summary>
    public string Read(string file)
    {
        const FileShare withWriters = FileShare.ReadWrite | FileShare.Delete;
        using var reader = new StreamReader(new FileStream(Path.Combine(Folder, file), FileMode.Open, FileAccess.Read, withWriters));
        return reader.ReadToEnd();
    }

    /// <summary>For a client of the SDK.</summary>
    public T Config<T>(string region = Graphs.Region) where T : ClientConfig, new() =>
        new() { ServiceURL = Url, AuthenticationRegion = region, MaxErrorRetry = 0 };

    public HttpClient Signed(string region)
    {
        var http = Key.Client(region);
        http.BaseAddress = Host.Address;
        return http;
    }

    public static HostOptions Options(string folder, int port = 0) =>
        new(folder, port, "simulated", HostOptions.DefaultIdleTimeout, Background: false, Seed: 1);

    /// <summary>Ends this process's host and starts another on the same folder, as after a crash and a new start.</summary>
    public async Task RestartAsync()
    {
        await Host.DisposeAsync();
        Http.Dispose();
        Host = await LocalCloudHost.StartAsync(Options(Folder), _areas);
        Http = Signed(Graphs.Region);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Host.DisposeAsync();
        if (_ownsFolder) Directory.Delete(Folder, recursive: true);
    }

    /// <summary>A call in AWS JSON, for what the SDK's client would hide.</summary>
    /// <param name="target">X-Amz-Target.</param>
    public static async Task<(int Status, JsonObject Answer)> CallAsync(HttpClient http, string target, string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/") { Content = new StringContent(body) };
        request.Headers.Add("X-Amz-Target", target);
        using var response = await http.SendAsync(request);
        return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync())!.AsObject());
    }

    /// <summary>Waits for a condition that this process brings about; the bound only ends a broken test.</summary>
    public static async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed > Patience) Assert.Fail($"{what} did not come about in {Patience.TotalSeconds} s");
            await Task.Delay(PollInterval);
        }
    }
}
