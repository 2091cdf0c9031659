using System.Text.Json.Nodes;

namespace Quorum.Bench;

/// <summary>
/// A checkout of its own (parameters and images copied) with an embedded AWS of its own, driven by the real build script.
/// </summary>
internal sealed class Sandbox : IAsyncDisposable
{
    private readonly string _repository;
    private readonly string[] _options;

    public Sandbox(string repository, string runtime)
    {
        _repository = repository;
        Root = Directory.CreateTempSubdirectory("quorum-bench-").FullName;
        Port = Server.FreePort();
        _options = ["--local-port", $"{Port}", "--local-runtime", runtime];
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

    public Task<string> BuildAsync(params string[] words) => Shell.RunAsync(Path.Combine(_repository, "build.sh"), [.. words, .. _options]);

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
