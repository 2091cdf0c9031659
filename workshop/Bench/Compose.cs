using System.Text.Json;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>Six real nodes in three zones under Docker Compose, without security. Each has a loopback address of its own.</summary>
internal static class Compose
{
    public const string Peer = "Compose, real nodes";

    private const int Nodes = 6, Masters = 3;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(4), PollInterval = TimeSpan.FromMilliseconds(200);

    public static async Task<double> SecondsToGreenAsync(Shell shell)
    {
        var (image, whyNot) = await BaseImage.FindAsync(shell);
        if (image is null) throw new StageException(whyNot, "");
        string[] command = await shell.WhyNotAsync("docker", "compose", "version") is null ? ["docker", "compose"]
            : await shell.WhyNotAsync("docker-compose", "version") is null ? ["docker-compose"]
            : throw new StageException("Docker Compose is not installed", "");
        using var folder = new TempFolder();
        var (file, port, transport) = (folder["compose.json"], Server.FreePort(), Server.FreePort());
        var services = Enumerable.Range(1, Nodes).ToDictionary(Name, node => Service(image, node, port, transport));
        File.WriteAllText(file, JsonSerializer.Serialize(new { name = $"quorum-bench-{port}", services }));
        try
        {
            return await Measurements.SecondsAsync(async () =>
            {
                await RunAsync("up", "--detach", "--pull", "never");
                await UntilGreenAsync(port);
            });
        }
        finally
        {
            await RunAsync("down", "--volumes", "--timeout", "0");
        }

        Task RunAsync(params string[] words) => shell.RunAsync(command[0], [.. command[1..], "--file", file, .. words]);
    }

    private static object Service(BaseImage image, int node, int port, int transport) => new
    {
        image = image.Name,
        network_mode = "host",
        environment = new Dictionary<string, string>
        {
            ["node.name"] = Name(node),
            ["node.attr.zone"] = $"zone{node % Masters}",
            ["node.roles"] = node <= Masters ? "master,data" : "data",
            ["network.host"] = Address(node),
            ["http.port"] = $"{port}",
            ["transport.port"] = $"{transport}",
            ["discovery.seed_hosts"] = string.Join(',', Enumerable.Range(1, Masters).Select(Address)),
            ["cluster.initial_master_nodes"] = string.Join(',', Enumerable.Range(1, Masters).Select(Name)),
            ["xpack.security.enabled"] = "false",
            ["ES_JAVA_OPTS"] = "-Xms256m -Xmx256m",
        },
    };

    private static async Task UntilGreenAsync(int port)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        for (var end = DateTime.UtcNow + TimeLimit; DateTime.UtcNow < end; await Task.Delay(PollInterval))
        {
            try
            {
                using var answer = await http.GetAsync(
                    $"http://{Address(1)}:{port}/_cluster/health?wait_for_status=green&wait_for_nodes={Nodes}&timeout=5s");
                if (answer.IsSuccessStatusCode) return;
            }
            catch (HttpRequestException)
            {
                // The node does not listen yet.
            }
        }
        throw new StageException($"the Docker Compose cluster was not green after {TimeLimit.TotalMinutes} minutes", "");
    }

    private static string Name(int node) => $"es{node}";

    private static string Address(int node) => $"127.0.9.{node}";
}
