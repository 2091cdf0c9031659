using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Access;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Ssm;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Ssm;

/// <summary>Tests Session Manager sessions under the nightly IAM role, with the resources that the real Pulumi program declares.</summary>
public sealed class SessionTests : IAsyncLifetime
{
    private const string Document = "quorum-test-tunnel", Node = "es-a1.quorum-test.internal";
    private static readonly InfraConfig Config = new()
    {
        ClusterName = "quorum-test",
        Region = "eu-west-1",
        AccountId = World.Account,
        GitHubRepository = "octo-org@1234/octo-repo@5678",
    };

    private TestCloud _cloud = null!;
    private AmazonSimpleSystemsManagementClient _ssm = null!;

    private SessionArea SessionManager => _cloud.World.Get<SessionArea>();

    public async ValueTask InitializeAsync()
    {
        _cloud = await TestCloud.StartAsync();
        await Graphs.ApplyAsync(_cloud, JsonNode.Parse(await GraphExport.ExportAsync(Config, "test"))!.AsObject());
        _ssm = ClientForJob("first");
        await BastionFixture.AgentAsync(_ssm, RunningInstance("")!.Id);
    }

    [Theory]
    [InlineData("AWS-StartPortForwardingSessionToRemoteHost", "host", Node, "AccessDeniedException")]
    [InlineData(null, "host", Node, "AccessDeniedException")]
    [InlineData(Document, "host", "es-a1.another.internal", "InvalidParameters")]
    [InlineData(Document, "host", Node + ".example", "InvalidParameters")]
    [InlineData(Document, "portNumber", "9300", "InvalidParameters")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task StartSession_AnotherDocumentHostOrPort_IsRefused(string? document, string name, string value, string code) =>
        Assert.Equal(code, await ErrorCodeAsync(() => _ssm.StartSessionAsync(new()
        {
            Target = RunningInstance("")!.Id,
            DocumentName = document,
            Parameters = new() { ["host"] = [Node], [name] = [value] },
        })));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Sessions_OfAJob_AreTerminatedOnlyByThatJobAndThrottled()
    {
        var id = (await StartAsync()).SessionId;
        using var other = ClientForJob("second");
        Assert.Equal("AccessDeniedException", await ErrorCodeAsync(() => other.TerminateSessionAsync(new() { SessionId = id })));
        await _ssm.TerminateSessionAsync(new() { SessionId = id });
        Assert.Empty(SessionManager.Active);

        await TestCloud.UntilAsync(
            async () => (await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => ErrorCodeAsync(StartAsync))))
                .Contains("ThrottlingException"),
            "throttling");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Tunnel_KilledIdleOrWithANewBastionOrNode_IsReopenedAndClosesWithItsOwner()
    {
        var plugin = new SessionPlugin(RealPlugin.Require(), Config.Region, _cloud.Url, _cloud.KeyFile);
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        _ = EchoAsync(server);
        using var route = _cloud.World.Get<PrivateNetwork>().Open(
            new(IPAddress.Parse(RunningInstance("es-a1")!.Address), 9200),
            cancellation => PrivateNetwork.DialLoopbackAsync(((IPEndPoint)server.LocalEndpoint).Port, cancellation));
        using var ec2 = new AmazonEC2Client(_cloud.Key, _cloud.Config<AmazonEC2Config>());
        var clock = new ManualClock { OnDelay = Task.Delay };
        using var tunnels = new SessionTunnels(_ssm, new(ec2, _ssm, Config.ClusterName, clock), plugin, Config.ClusterName, clock);
        await Task.WhenAll(RoundTripAsync(200_000), RoundTripAsync(1), RoundTripAsync(1025));

        RealPlugin.Kill([Assert.Single(tunnels.ProcessIds)]);
        await RoundTripAsync(10);

        SessionManager.IdleLimit = TimeSpan.Zero;
        await UntilAsync(() => tunnels.ProcessIds.Count == 0, "the idle end");
        SessionManager.IdleLimit = TimeSpan.MaxValue;
        await RoundTripAsync(10);

        await ReplaceInstanceAsync("");
        await UntilAsync(() => tunnels.ProcessIds.Count == 0, "the end of the old bastion's session");
        await RoundTripAsync(10);
        Assert.Equal(RunningInstance("")!.Id, Assert.Single(SessionManager.Active).Target);

        await ReplaceInstanceAsync("es-a1");
        await Assert.ThrowsAsync<IOException>(() => RoundTripAsync(1));
        clock.Advance(SessionTunnels.SuspectTunnelLifetime);
        await RoundTripAsync(10);

        // This test's AWS client does not retry, so a single throttled call would fail the test.
        await Task.WhenAll("a2 b1 b2 c1 c2".Split(' ').Select(async slot =>
            await (await tunnels.ConnectAsync($"es-{slot}.quorum-test.internal", default)).DisposeAsync()));
        var processIds = tunnels.ProcessIds;
        tunnels.Dispose();
        Assert.Empty(SessionManager.Active);
        Assert.All(processIds, id => Assert.Null(RealPlugin.Find(id)));

        async Task RoundTripAsync(int bytes)
        {
            var (sent, received) = (new byte[bytes], new byte[bytes]);
            new Random(bytes).NextBytes(sent);
            await using var stream = await tunnels.ConnectAsync(Node, default);
            await Task.WhenAll(stream.WriteAsync(sent).AsTask(), stream.ReadExactlyAsync(received).AsTask())
                .WaitAsync(TimeSpan.FromMinutes(1));
            Assert.Equal(sent, received);
        }

        async Task ReplaceInstanceAsync(string slot)
        {
            await ec2.TerminateInstancesAsync(new() { InstanceIds = [RunningInstance(slot)!.Id] });
            await UntilAsync(() => RunningInstance(slot) is not null, "the next instance");
            await BastionFixture.AgentAsync(_ssm, RunningInstance(slot)!.Id);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _ssm.Dispose();
        await _cloud.DisposeAsync();
    }

    private static Task UntilAsync(Func<bool> condition, string what) => TestCloud.UntilAsync(() => Task.FromResult(condition()), what);

    private static async Task<string?> ErrorCodeAsync(Func<Task> call) =>
        (await Record.ExceptionAsync(call) as AmazonServiceException)?.ErrorCode;

    private static async Task EchoAsync(TcpListener server)
    {
        while (true)
        {
            var stream = (await server.AcceptTcpClientAsync()).GetStream();
            _ = stream.CopyToAsync(stream);
        }
    }

    private Task<Amazon.SimpleSystemsManagement.Model.StartSessionResponse> StartAsync() =>
        _ssm.StartSessionAsync(new()
        {
            Target = RunningInstance("")!.Id,
            DocumentName = Document,
            Parameters = new() { ["host"] = [Node] }
        });

    private InventoryInstance? RunningInstance(string slot) =>
        _cloud.World.Do(() => _cloud.World.Get<Inventory>().Instances.Find(one => one.Slot == slot && one.Runs));

    private AmazonSimpleSystemsManagementClient ClientForJob(string name)
    {
        var session = new Session(name, Config.RoleName("nightly"), name, $"AROA1:{name}", DateTimeOffset.MaxValue, "secret", "token");
        _cloud.World.Do(() => _cloud.World.Get<Sessions>().Add(session));
        return new(new SessionAWSCredentials(name, "secret", "token"), _cloud.Config<AmazonSimpleSystemsManagementConfig>());
    }
}
