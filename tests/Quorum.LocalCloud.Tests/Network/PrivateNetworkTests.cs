using System.Net;
using System.Net.Sockets;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Tests.Elasticsearch;
using Quorum.LocalCloud.Tests.Host;
using Quorum.LocalCloud.Tests.Ssm;

namespace Quorum.LocalCloud.Tests.Network;

/// <summary>
/// Tests the embedded AWS's private network. <c>tests/desks</c> covers machines on which the loopback addresses or the ports are
/// unavailable.
/// </summary>
public sealed class PrivateNetworkTests : IAsyncLifetime
{
    private static readonly string[] Slots = ["es-a1", "es-b1", "es-c1"];
    private readonly string _root = Directory.CreateTempSubdirectory("quorum-desk-").FullName;
    private TestCloud? _cloud;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_cloud is not null) await _cloud.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Deploy_AnotherProgramHasTheNodesPorts_IsGreenAndLeavesItAlone()
    {
        Assert.SkipWhen(OperatingSystem.IsMacOS(), "nobody can listen on these addresses");
        var (settings, addresses) = await StartAsync();
        var foreignListeners = addresses.ConvertAll(address => new TcpListener(address));
        try
        {
            foreignListeners.ForEach(other => other.Start());

            await DeployAsync(settings);

            Assert.DoesNotContain(foreignListeners, other => other.Pending());
            using var context = new StageContext(settings, SystemClock.Instance);
            var cluster = await context.FindClusterAsync(default);
            Assert.Equal(Quorum.Rollout.Observing.HealthStatus.Green, (await cluster.Status.ReadAsync(default)).Health);
        }
        finally
        {
            foreignListeners.ForEach(other => other.Dispose());
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Deploy_ANodeCannotListen_StopsItsTaskAndReportsWhy()
    {
        var (settings, addresses) = await StartAsync();
        using var occupiedAddress = _cloud!.World.Get<PrivateNetwork>().Open(addresses[1], _ => throw new SocketException());

        var failed = await Assert.ThrowsAnyAsync<StageException>(() => DeployAsync(settings));

        Assert.Contains($"Failed to bind to {addresses[1]}", failed.Message);
        await TestCloud.UntilAsync(() => Task.FromResult(_cloud.World.Get<SimulatedNodes>().Node(Slots[1]) is null), "the node's end");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Node_WithAPortThatDoesNotExist_ExitsWithTheReason()
    {
        await using var cluster = new SimulatedCluster(["es-a1"]) { Config = "http.port: 70000" };

        await cluster.StartAsync("es-a1");

        Assert.Equal(1, await cluster.ExitAsync("es-a1"));
        Assert.StartsWith($"Failed to bind to {cluster.Address("es-a1")}:70000", cluster.Reasons[0]);
    }

    [Fact]
    public async Task Gateway_AskedForAnotherPortOfThisMachine_Refuses()
    {
        _cloud = await TestCloud.StartAsync();
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        using var http = new HttpClient(new SocketsHttpHandler { Proxy = new WebProxy($"socks4://127.0.0.1:{_cloud.World.Port}") });

        var failed = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://{other.LocalEndpoint}/"));

        Assert.Equal((HttpRequestError.ProxyTunnelError, false), (failed.HttpRequestError, other.Pending()));
    }

    /// <summary>The pipeline retries a write on the next node only if curl exits with code 7 (connection refused).</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Bastion_ANodeThatIsDown_ReportsARefusedConnection()
    {
        await using var bastion = await BastionFixture.StartAsync();
        bastion.Route.Dispose();

        var invocation = await bastion.EndAsync(await bastion.SendAsync(BastionFixture.Script()));

        Assert.Matches("^quorum [0-9a-f]{32} 7 ", invocation.StandardOutputContent);
    }

    private static Task DeployAsync(QuorumSettings settings) => LocalDeployment.RunAsync(settings);

    private async Task<(QuorumSettings Settings, List<IPEndPoint> Addresses)> StartAsync()
    {
        (_cloud, var settings) = await Checkout.StartAsync(_root);
        var inventory = _cloud.World.Get<Inventory>();
        return (settings, _cloud.World.Do(() => Slots.Select(slot => IPEndPoint.Parse($"{inventory.AddressOf(slot)}:9200")).ToList()));
    }
}
