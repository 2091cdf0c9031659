using System.Collections.Concurrent;
using System.Diagnostics;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Reindex;

/// <summary>
/// Two nodes of OpenSearch on loopback, so that an index can have a replica. This fork of Elasticsearch has <c>_reindex</c> and ingest
/// processors, which the test images lack.
/// </summary>
public sealed class OpenSearchNodes : IAsyncDisposable
{
    internal const string Installer = ".github/scripts/install-opensearch.sh";

    private static readonly string Tools = Path.Combine(ProcessRun.Repository, ".nuke", "temp", "tools", "opensearch");
    private static readonly string Home = Path.Combine(Tools, "libexec", "opensearch");

    private readonly List<Process> _processes = [];
    private readonly ConcurrentQueue<string?> _log = new();
    private TemporaryFolder? _folder;
    private Task<Uri>? _starting;

    internal static bool IsInstalled => File.Exists(Path.Combine(Tools, "installed"));

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _folder?.Dispose();
    }

    /// <summary>Starts the nodes at the first call, and returns the address of one.</summary>
    internal Task<Uri> AddressAsync(Lab lab) => _starting ??= StartAsync(lab);

    private async Task<Uri> StartAsync(Lab lab)
    {
        Require(IsInstalled, $"OpenSearch is missing: run {Installer}");
        _folder = new();
        int[] ports = [.. Enumerable.InfiniteSequence(0, 1).Select(_ => TestPorts.FindFree()).Distinct().Take(4)];
        var starts = new[] { Prepare("first", ports[0], ports[1], ports[1]), Prepare("second", ports[2], ports[3], ports[1]) };
        if (Environment.IsPrivilegedProcess) ProcessRun.Must("chown", "-R", "nobody", _folder.Path);
        foreach (var start in starts)
        {
            var process = Process.Start(start)!;
            _processes.Add(process);
            process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data);
            process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
            process.BeginOutputReadLine();
            process.BeginErrorReadLine();
        }

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{ports[0]}") };
        await lab.UntilAsync(() => HaveJoinedAsync(http, lab.Cancellation));
        return http.BaseAddress;
    }

    private ProcessStartInfo Prepare(string name, int httpPort, int transportPort, int seedPort)
    {
        var folder = _folder!.At(name);
        _folder.Write($"{name}/config/log4j2.properties", File.ReadAllText(Path.Combine(Home, "config", "log4j2.properties")));

        // The package's own options write logs into the installation. Without its limits for G1, garbage trips the circuit breaker.
        _folder.Write($"{name}/config/jvm.options", """
            -Xms1g
            -Xmx1g
            -XX:+UseG1GC
            -XX:G1ReservePercent=25
            -XX:InitiatingHeapOccupancyPercent=30
            -javaagent:agent/opensearch-agent.jar
            """);
        _folder.Write($"{name}/config/opensearch.yml", $"""
            node.name: {name}
            network.host: 127.0.0.1
            http.port: {httpPort}
            transport.port: {transportPort}
            discovery.seed_hosts: ["127.0.0.1:{seedPort}"]
            cluster.initial_cluster_manager_nodes: [first]
            cluster.routing.allocation.disk.threshold_enabled: false
            path.data: "{folder}/data"
            path.logs: "{folder}/logs"
            """);
        var start = ProcessRun.Start(Path.Combine(Home, "bin", "opensearch"), folder, [], new Dictionary<string, string?>
        {
            ["OPENSEARCH_JAVA_HOME"] = Path.Combine(Tools, "lib", "jvm"),
            ["OPENSEARCH_PATH_CONF"] = Path.Combine(folder, "config"),
            ["OPENSEARCH_TMPDIR"] = folder,
        });

        // OpenSearch refuses to run as root.
        if (Environment.IsPrivilegedProcess) start.UserName = "nobody";
        return start;
    }

    private async Task<bool> HaveJoinedAsync(HttpClient http, CancellationToken cancellation)
    {
        Require(!_processes.Exists(process => process.HasExited), $"a node of OpenSearch has ended:\n{string.Join('\n', _log)}");
        try
        {
            using var response = await http.GetAsync("/_cluster/health?wait_for_nodes=2&wait_for_status=green&timeout=5s", cancellation);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
