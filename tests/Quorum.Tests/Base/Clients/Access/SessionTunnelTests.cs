using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.ApiModels;
using Quorum.Base.Clients.Access;
using Quorum.Foundation;

namespace Quorum.Tests.Base.Clients.Access;

/// <summary>
/// Tests tunnels with a fake session-manager-plugin, which records its arguments and environment and imitates the real output.
/// </summary>
public sealed class SessionTunnelTests : IDisposable
{
    private const string Token = "planted-token-0123456789",
        Stream = "wss://ssmmessages.eu-west-1.amazonaws.com/v1/data-channel/planted-stream";
    private const string Node = "es-a1.q.internal", BastionId = "i-0ba57104", SlotId = "i-05107b01";
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-plugin-").FullName;
    private readonly List<string> _terminated = [];
    private readonly List<AmazonWebServiceRequest> _requests = [];
    private readonly List<StubProgram> _plugins = [];
    private StubCall? _sessionCall;

    [Fact]
    public async Task Tunnel_Opened_TokenIsInTheEnvironmentAndInNoArgument()
    {
        var plugin = Plugin(call =>
        {
            call.Print("Port 9201 opened for sessionId s-1.");
            call.Hang();
        });

        Assert.Empty(await ProbeTwiceAsync(plugin));

        Assert.Equal(2, _requests.Count);
        Assert.Empty(_requests.SelectMany(ApiModel.Of("ssm").Problems));
        var arguments = _sessionCall!.Arguments;
        Assert.Equal(["AWS_SSM_START_SESSION_RESPONSE", "eu-west-1", "StartSession", ""], arguments[..4]);
        Assert.DoesNotContain(arguments, argument => argument.Contains("planted", StringComparison.Ordinal));
        Assert.Equal(
            $$"""{"SessionId":"s-1","TokenValue":"{{Token}}","StreamUrl":"{{Stream}}"}""",
            _sessionCall.Variables["AWS_SSM_START_SESSION_RESPONSE"]);
        Assert.Equal(["s-1"], _terminated);
    }

    [Fact]
    public async Task Tunnel_PluginExitsBeforeThePortIsOpen_ReportsWhyWithoutTheTokenAndTerminatesTheSession()
    {
        var plugin = Plugin(call => call.Fail(4, $"cannot use {call.Variables["AWS_SSM_START_SESSION_RESPONSE"]}"));
        var why = Assert.Single(await ProbeTwiceAsync(plugin));
        Assert.Contains("session-manager-plugin exited with code 4 before its port was open: cannot use", why, StringComparison.Ordinal);
        Assert.DoesNotContain("planted", why, StringComparison.Ordinal);
        Assert.Equal(["s-1"], _terminated);
    }

    [Fact]
    public async Task Tunnel_WithoutThePluginTheDocumentOrThePermission_ReportsItOnceAndStartsNoPlugin()
    {
        var denied = new AmazonSimpleSystemsManagementException("not authorized") { ErrorCode = "AccessDeniedException" };
        Assert.Equal(
            [
                "Requests to the cluster use SSM RunCommand, which is slower than a tunnel. No tunnel could be opened: "
                    + "session-manager-plugin (1.2.764.0 or newer) is not installed",
            ],
            await ProbeTwiceAsync(null));
        Assert.Contains("q-tunnel is missing", Assert.Single(await ProbeTwiceAsync(Plugin(), new InvalidDocumentException("none"))));
        Assert.Contains("not call ssm:StartSession with the SSM document q-tunnel", Assert.Single(await ProbeTwiceAsync(Plugin(), denied)));
        Assert.Null(_sessionCall);
    }

    [Theory]
    [InlineData("1.2.764.0", true, false)]
    [InlineData("1.2.707.0", true, true)]
    [InlineData("1.2.707.0", false, true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tunnel_ThatDoesNotOpen_NamesWhatThePluginNeeds(string version, bool hangs, bool isTooOld)
    {
        Action<StubCall> behavior = hangs ? call => call.Hang() : call => call.ExitCode = 1;
        using var tunnels = Tunnels(Plugin(behavior, version), Ssm(null), out _, TimeSpan.FromMilliseconds(100));

        var failure = await Assert.ThrowsAsync<NoTunnelException>(() => tunnels.EnsureOpenAsync(Node, default));

        Assert.Contains("ssmmessages:OpenDataChannel", failure.Message);
        Assert.Equal(isTooOld, failure.Message.Contains("1.2.764.0", StringComparison.Ordinal));
    }

    /// <summary>
    /// After a tunnel fails, SSM commands must still run on the bastion, because a slot has no permission to read the superuser's password.
    /// </summary>
    [Fact]
    public async Task Tunnel_ThatDoesNotOpen_DoesNotMarkTheBastionAsDown()
    {
        using var tunnels = Tunnels(Plugin(call => call.Hang()), Ssm(null), out var lookup, TimeSpan.FromMilliseconds(100));

        await tunnels.ProbeAvailabilityAsync(Node, _ => { }, default);

        Assert.False(tunnels.AreAvailable);
        Assert.Equal(BastionId, await lookup.FindAsync(default));
    }

    /// <summary>After a tunnel fails, the next attempt uses an instance in another zone, because the bastion's zone may be down.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tunnel_AfterOneThatDidNotOpen_GoesThroughAnotherZone()
    {
        using var tunnels = Tunnels(Plugin(call => call.Hang()), Ssm(null), out _, TimeSpan.FromMilliseconds(100));

        await Assert.ThrowsAsync<NoTunnelException>(() => tunnels.EnsureOpenAsync(Node, default));
        await Assert.ThrowsAsync<NoTunnelException>(() => tunnels.EnsureOpenAsync(Node, default));

        Assert.Equal([BastionId, SlotId], _requests.OfType<StartSessionRequest>().Select(request => request.Target));
    }

    [Theory]
    [InlineData("1.2.707.0", null)]
    [InlineData("1.2.497.0", "install 1.2.764.0 or newer")]
    [InlineData("1.2.497.0", "takes the session's token as an argument")]
    [InlineData("1.2.54.0", "takes the session's token as an argument")]
    [InlineData("what?", "does not print its version")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plugin_OfAVersion_IsUsedOnlyWhenItTakesTheTokenFromItsEnvironment(string version, string? why)
    {
        var refusal = await Plugin(version: version).WhyUnusableAsync(TestContext.Current.CancellationToken);
        if (why is null) Assert.Null(refusal);
        else Assert.Contains(why, refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Plugin_NotInstalled_IsNotFound()
    {
        Assert.Null(SessionPlugin.Find($"{PathOf("nowhere")}{Path.PathSeparator}{_folder}"));
        Assert.Null(SessionPlugin.Find(null));
        var file = Plugin().File;
        Assert.Equal(file, SessionPlugin.Find($"{PathOf("nowhere")}{Path.PathSeparator}{Path.GetDirectoryName(file)}"));
    }

    public void Dispose()
    {
        _plugins.ForEach(plugin => plugin.Dispose());
        Directory.Delete(_folder, recursive: true);
    }

    private string PathOf(string name) => Path.Combine(_folder, name);

    private SessionPlugin Plugin(Action<StubCall>? behavior = null, string version = "1.2.707.0")
    {
        var folder = Directory.CreateDirectory(PathOf($"{_plugins.Count}"));
        var plugin = new StubProgram(folder.FullName, SessionPlugin.Name, call =>
        {
            if (call.Arguments is ["--version"])
            {
                call.Print(version);
                return;
            }

            _sessionCall = call;
            behavior?.Invoke(call);
        });
        _plugins.Add(plugin);
        return new(plugin.Executable, "eu-west-1", "http://127.0.0.1:1");
    }

    /// <returns>The messages that were printed.</returns>
    private async Task<List<string>> ProbeTwiceAsync(SessionPlugin? plugin, Exception? refusal = null)
    {
        var messages = new List<string>();
        using var tunnels = Tunnels(plugin, Ssm(refusal), out _, TimeSpan.FromMinutes(1));
        await tunnels.ProbeAvailabilityAsync("es-a1.q.internal", messages.Add, default);
        await tunnels.ProbeAvailabilityAsync("es-a1.q.internal", messages.Add, default);
        Assert.Equal(messages.Count == 0, tunnels.AreAvailable);
        return messages;
    }

    /// <summary>Creates the tunnels for a cluster with a bastion in zone a and a slot in zone b.</summary>
    private static SessionTunnels Tunnels(
        SessionPlugin? plugin, IAmazonSimpleSystemsManagement ssm, out BastionLookup lookup, TimeSpan openTimeout)
    {
        var bastion = new Instance { InstanceId = BastionId, Tags = [], Placement = new() { AvailabilityZone = "eu-west-1a" } };
        var slot = new Instance
        {
            InstanceId = SlotId,
            State = new() { Name = InstanceStateName.Running },
            Tags = [new("quorum:slot", "es-b1")],
            Placement = new() { AvailabilityZone = "eu-west-1b" },
        };
        var ec2 = Scripted.Client<IAmazonEC2>(request =>
        {
            var asksForTheBastion = ((DescribeInstancesRequest)request).Filters[1].Name == "tag:quorum:role";
            return new DescribeInstancesResponse { Reservations = [new() { Instances = [asksForTheBastion ? bastion : slot] }] };
        });

        lookup = new(ec2, ssm, "q", SystemClock.Instance);
        return new(ssm, lookup, plugin, "q", SystemClock.Instance) { OpenTimeout = openTimeout };
    }

    private IAmazonSimpleSystemsManagement Ssm(Exception? refusal) => Scripted.Client<IAmazonSimpleSystemsManagement>(request =>
    {
        if (request is DescribeInstanceInformationRequest)
            return new DescribeInstanceInformationResponse
            {
                InstanceInformationList =
                    [new() { InstanceId = BastionId, PingStatus = "Online" }, new() { InstanceId = SlotId, PingStatus = "Online" }],
            };
        _requests.Add((AmazonWebServiceRequest)request);
        if (request is TerminateSessionRequest end)
        {
            _terminated.Add(end.SessionId);
            return new TerminateSessionResponse();
        }
        return refusal is null ? new StartSessionResponse { SessionId = "s-1", TokenValue = Token, StreamUrl = Stream } : throw refusal;
    });
}
