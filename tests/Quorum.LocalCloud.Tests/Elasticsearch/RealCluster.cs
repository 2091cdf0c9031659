using System.Diagnostics;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>Real nodes in containers on loopback addresses of their own, for the same scenario as the simulated ones.</summary>
public sealed class RealCluster : INodeController
{
    public const string Version = "8.17.2", OlderVersion = "8.16.6";
    private const string Repository = "quorum.test/elasticsearch";
    private const string Label = "quorum.test-cluster";
    public static readonly string[] Three = ["es-a1", "es-b1", "es-c1"];
    private readonly IDockerClient _engine;
    private readonly string _id = Guid.NewGuid().ToString("N")[..8];
    private readonly string _network = $"127.{100 + Environment.ProcessId % 50}.{Environment.ProcessId / 50 % 250}";
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-real-").FullName;
    private readonly Dictionary<string, string> _containers = [];
    private readonly string _version;

    private RealCluster(IDockerClient engine, string[] names, string version)
    {
        (_engine, Names, _version) = (engine, names, version);
        Nodes = Names.ToDictionary(name => name, name => new Uri($"http://{Address(name)}:9200/"));
    }

    public IReadOnlyDictionary<string, Uri> Nodes { get; }

    private string[] Names { get; }

    public static async Task<RealCluster> StartAllAsync(string[]? names = null, string version = Version)
    {
        var cluster = new RealCluster(new DockerClientBuilder().Build(), names ?? Three, version);
        try
        {
            foreach (var name in cluster.Names) await cluster.StartAsync(name);
            using var client = new NodeClient(cluster.Nodes);
            // A new cluster is red until its state is recovered, which can be after all nodes have joined.
            var formed = $"_cluster/health?wait_for_nodes={cluster.Names.Length}&wait_for_status=green&timeout=20s";
            await NodeClient.UntilAsync(() => client.SendAsync("es-a1", "GET", formed), answer => answer.Status == 200);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async Task StartAsync(string name, string? version = null)
    {
        var data = Path.Combine(_folder, name);
        var empty = !Directory.Exists(data);
        if (empty)
        {
            Directory.CreateDirectory(data);
            using var chown = Process.Start("chown", ["1000:0", data]);
            await chown.WaitForExitAsync();
        }
        if (_containers.TryGetValue(name, out var former))
            await _engine.Containers.RemoveContainerAsync(former, new ContainerRemoveParameters { Force = true });
        var environment = new Dictionary<string, string>
        {
            ["node.name"] = name,
            ["cluster.name"] = "test",
            ["network.host"] = Address(name),
            ["node.attr.zone"] = name[3].ToString(),
            ["discovery.seed_hosts"] = string.Join(',', Names.Select(Address)),
            ["cluster.routing.allocation.awareness.attributes"] = "zone",
            ["cluster.routing.allocation.awareness.force.zone.values"] = "a,b,c",
            ["ES_JAVA_OPTS"] = "-Xms256m -Xmx256m",
        };
        if (empty)
            environment["cluster.initial_master_nodes"] = string.Join(',', Names);
        var created = await _engine.Containers.CreateContainerAsync(
            new CreateContainerParameters
            {
                Name = $"quorum-test-{_id}-{name}-{Guid.NewGuid().ToString("N")[..4]}",
                Image = $"{Repository}:{version ?? _version}",
                Env = [.. environment.Select(pair => $"{pair.Key}={pair.Value}")],
                Labels = new Dictionary<string, string> { [Label] = _id },
                HostConfig = new HostConfig
                {
                    NetworkMode = "host",
                    Binds = [$"{data}:/usr/share/elasticsearch/data"],
                    ExtraHosts = [$"{Environment.MachineName}:{Address(name)}"],
                },
            });
        _containers[name] = created.ID;
        await _engine.Containers.StartContainerAsync(created.ID, new ContainerStartParameters());
    }

    public async Task StopAsync(string name) =>
        await _engine.Containers.StopContainerAsync(_containers[name], new ContainerStopParameters { WaitBeforeKillSeconds = 60 });

    public async Task KillAsync(string name)
    {
        await _engine.Containers.KillContainerAsync(_containers[name], new ContainerKillParameters { Signal = "SIGKILL" });
        await _engine.Containers.WaitContainerAsync(_containers[name], CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var container in _containers.Values)
            await _engine.Containers.RemoveContainerAsync(container, new ContainerRemoveParameters { Force = true });
        _engine.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string Address(string name) => $"{_network}.{11 + Array.IndexOf(Names, name)}";
}
