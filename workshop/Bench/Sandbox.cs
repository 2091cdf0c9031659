using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>
/// A checkout of its own (parameters and images copied) with an embedded AWS of its own, driven by the real build script.
/// </summary>
internal sealed class Sandbox : IAsyncDisposable
{
    private readonly string _repository;
    private readonly string[] _options;

    public Sandbox(string repository)
    {
        _repository = repository;
        Root = Directory.CreateTempSubdirectory("quorum-bench-").FullName;
        Port = FreePort();
        _options = ["--local-port", $"{Port}", "--local-runtime", "simulated"];
        var images = Directory.EnumerateFiles(Path.Combine(repository, "images"), "*", SearchOption.AllDirectories);
        foreach (var file in images.Append(Path.Combine(repository, ".nuke", "parameters.json")))
        {
            var copy = Path.Combine(Root, Path.GetRelativePath(repository, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        Shell = new Shell(Root, new Dictionary<string, string>
        {
            ["NUKE_ROOT"] = Root,
            ["AWS_ENDPOINT_URL"] = $"http://127.0.0.1:{Port}",
            ["AWS_SHARED_CREDENTIALS_FILE"] = Path.Combine(Root, ".nuke", "temp", "local", "local", "credentials"),
            ["AWS_DEFAULT_REGION"] = "us-east-1",
            ["AWS_PAGER"] = "",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["DOCKER_CONFIG"] = Path.Combine(Root, "docker"),
        });
    }

    public string Root { get; }

    public int Port { get; }

    public Shell Shell { get; }

    public string ConfigFolder => Path.Combine(Root, "images", "elasticsearch", "config");

    private string Script => Path.Combine(_repository, "build.sh");

    public static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    public Task<string> BuildAsync(params string[] words) => Shell.RunAsync(Script, [.. words, .. _options]);

    public Task<Costs> CostsAsync(params string[] words) => Costs.MeasureAsync(Shell, Script, [.. words, .. _options]);

    /// <summary>For calls from this process, with the settings that the build gets.</summary>
    public StageContext Context()
    {
        var file = JsonNode.Parse(File.ReadAllText(Path.Combine(Root, ".nuke", "parameters.json")))!;
        var given = _options.Chunk(2).ToDictionary(pair => pair[0].Replace("-", ""), pair => pair[1], StringComparer.OrdinalIgnoreCase);
        return new(SettingsReader.Read(Root, "local", name => given.GetValueOrDefault(name) ?? (string?)file[name]), SystemClock.Instance);
    }

    /// <returns>A folder for <c>docker build</c>: the image's files, and the entry point that the pipeline adds by itself.</returns>
    public async Task<string> CopyContextAsync()
    {
        const string folder = "script-context";
        await Shell.RunAsync("cp", "-R", "images/elasticsearch", folder);
        await Shell.RunAsync("cp", "-R", $"{_repository}/src/Quorum.Stages/Features/Images/EntryPoint/.", folder);
        return folder;
    }

    /// <summary>How long a stage of the last run took.</summary>
    public double Seconds(string stage)
    {
        var outcome = JsonNode.Parse(File.ReadAllText(Path.Combine(Root, "artifacts", stage + ".json")))!;
        return TimeSpan.Parse($"{outcome["duration"]}").TotalSeconds;
    }

    public async ValueTask DisposeAsync()
    {
        await BuildAsync("LocalDown", "--forget");
        Directory.Delete(Root, recursive: true);
    }
}
