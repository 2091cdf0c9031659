using Quorum.Scenarios.Features.Logins;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>
/// Runs the client samples of <c>docs/guides/clients.md</c> whose packages are available. Like an application, a sample gets new
/// environment variables only when it is restarted.
/// </summary>
internal sealed class ElasticClients(Lab lab) : IDisposable
{
    private const string Application = "shop";

    private static readonly string NodeModules = Environment.GetEnvironmentVariable("QUORUM_NODE_CLIENT") ?? "";

    private static readonly (string Program, string[] Arguments, string Greeting)[] Samples =
    [
        (PythonWriter.Python, ["hello.py"], "hello from Python"),
        ("node", ["hello.mjs"], "hello from Node"),
        ("dotnet", ["built/hello.dll"], "hello from .NET"),
    ];

    // The folder is outside the checkout, so that the checkout's build settings do not apply to the C# sample.
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-clients-").FullName;
    private Dictionary<string, string?> _variables = [];

    public async Task SetUpAsync()
    {
        Assert.True(Directory.Exists(NodeModules), "QUORUM_NODE_CLIENT must name a node_modules that has @elastic/elasticsearch");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "node_modules"), NodeModules);
        foreach (var (file, text) in new Page("docs/guides/clients.md").Files)
            await File.WriteAllTextAsync(Path.Combine(_folder, file), text);

        var build = await RunAsync("dotnet", ["build", "hello.cs", "--output", "built", "--disable-build-servers"]);
        Assert.True(build.ExitCode == 0, build.All);

        await lab.MustAsync($"Application --application-name {Application}");
        await RestartAsync();
    }

    public async Task RestartAsync() => _variables = new(await new ApplicationTask(lab, Application).ReadVariablesAsync());

    /// <returns>The number of nodes that a sample can connect to, which must be the same for all samples.</returns>
    public async Task<int> CountReachableNodesAsync()
    {
        var nodes = await lab.OnClusterAsync(async cluster => await cluster.NodesAsync(lab.Cancellation));
        var counts = new List<int>();
        var printed = "";
        foreach (var (program, arguments, greeting) in Samples)
        {
            var runs = new List<ProcessResult>();
            foreach (var node in nodes)
            {
                _variables["ELASTICSEARCH_URL"] = node.GetLeftPart(UriPartial.Authority);
                runs.Add(await RunAsync(program, arguments));
            }

            counts.Add(runs.Count(run => run.ExitCode == 0 && run.Output.Contains(greeting, StringComparison.Ordinal)));
            printed += string.Concat(runs.Select(run => run.All));
        }

        Assert.True(counts.Distinct().Count() == 1, $"the samples reach {string.Join(", ", counts)} nodes:\n{printed}");
        return counts[0];
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private Task<ProcessResult> RunAsync(string program, string[] arguments) =>
        ProcessRun.RunAsync(ProcessRun.Start(program, _folder, arguments, _variables));
}
