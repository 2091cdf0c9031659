using Docker.DotNet;
using Docker.DotNet.Models;
using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Scenarios.Operations.Moving;

namespace Quorum.Scenarios.EndToEnd.Moving;

/// <summary>A real single-node cluster that Quorum did not create.</summary>
internal sealed class OldNode : SourceCluster, IAsyncDisposable
{
    /// <summary>A word list and a node attribute that the old node has and the new cluster lacks.</summary>
    public const string WordList = "stop-words.txt", Attribute = "box";

    private readonly DockerClient _engine = new DockerClientBuilder().Build();
    private readonly Lab _lab;
    private readonly int _port = TestPorts.FindFree();
    private string? _container;

    public OldNode(Lab lab)
    {
        _lab = lab;
        var handler = new SocketsHttpHandler { UseProxy = false };
        Client = new(new HttpClient(handler) { BaseAddress = new(Address), Timeout = TimeSpan.FromMinutes(10) }, lab);
    }

    public override string Address => $"http://127.0.0.1:{_port}";

    public override PlainClient Client { get; }

    /// <summary>A callback that receives the container's id before the container starts.</summary>
    public Func<string, Task>? BeforeStart { get; init; }

    protected override string BucketPath => "/backups";

    public async Task StartAsync(string image)
    {
        var bucket = Directory.CreateDirectory(Path.Combine(_lab.Settings.LocalSnapshotFolder, Bucket));
        if (!OperatingSystem.IsWindows()) bucket.UnixFileMode |= UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
        await File.WriteAllTextAsync(_lab.PathOf(WordList), "the\n");

        var created = await _engine.Containers.CreateContainerAsync(new CreateContainerParameters
        {
            Image = image,
            Env =
            [
                "discovery.type=single-node", "network.host=127.0.0.1", $"http.port={_port}", $"transport.port={TestPorts.FindFree()}",
                "path.repo=/backups", $"node.attr.{Attribute}=large", "cluster.routing.allocation.disk.threshold_enabled=false",
                "xpack.security.enabled=false", "ES_JAVA_OPTS=-Xms1g -Xmx1g",
            ],
            HostConfig = new()
            {
                NetworkMode = "host",
                Binds = [$"{bucket.FullName}:/backups", $"{_lab.PathOf(WordList)}:/usr/share/elasticsearch/config/{WordList}:ro"],
            },
        });
        _container = created.ID;
        if (BeforeStart is not null) await BeforeStart(_container);
        await _engine.Containers.StartContainerAsync(_container, new ContainerStartParameters());
        await _lab.UntilAsync(RespondsAsync);
    }

    public async ValueTask DisposeAsync()
    {
        if (_container is not null) await _engine.Containers.RemoveContainerAsync(_container, new() { Force = true, RemoveVolumes = true });
        _engine.Dispose();
        Client.Dispose();
    }

    private async Task<bool> RespondsAsync()
    {
        try
        {
            return (await Client.TrySendAsync("GET", "/_cluster/health?wait_for_status=yellow", null)).IsSuccess;
        }
        catch (HttpRequestException)
        {
            var container = await _engine.Containers.InspectContainerAsync(_container!);
            GuaranteeViolatedException.Require(container.State is { Running: true }, "the old node has ended");
            return false;
        }
    }
}
