using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Access;
using Quorum.ApiModels;
using Quorum.Foundation;

namespace Quorum.Tests.Access;

/// <summary>Uses a fake plugin that records its arguments and environment and prints what the real one prints.</summary>
public sealed class SessionTunnelTests : IDisposable
{
    private const string Token = "planted-token-0123456789",
        Stream = "wss://ssmmessages.eu-west-1.amazonaws.com/v1/data-channel/planted-stream";
    private static readonly Uri Node = new("https://es-a1.q.internal:9200/");
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-plugin-").FullName;
    private readonly Redaction _redaction = new();
    private readonly List<string> _terminated = [];
    private readonly List<AmazonWebServiceRequest> _requests = [];
    private StartSessionRequest? _started;

    [Fact]
    public async Task Requests_OfATunnel_FitTheApiModel()
    {
        await new SessionTunnel(Ssm(), Plugin("exit 1"), "eu-west-1", _redaction).RunAsync("i-bastion", Node, 9201, () => { }, default);
        Assert.Equal(2, _requests.Count);
        Assert.Empty(_requests.SelectMany(ApiModel.Of("ssm").Problems));
    }

    [Fact]
    public async Task Tunnel_Opened_TokenIsInTheEnvironmentAndInNoArgument()
    {
        var plugin = Plugin("echo \"Port 9201 opened for sessionId s-1.\"; echo 'Waiting for connections...'; exec sleep 600");
        using var end = new CancellationTokenSource();
        var opened = 0;
        var why = await new SessionTunnel(Ssm(), plugin, "eu-west-1", _redaction).RunAsync("i-bastion", Node, 9201, () =>
        {
            opened++;
            end.Cancel();
        }, end.Token);

        Assert.Equal((null, 1), (why, opened));
        var arguments = await File.ReadAllLinesAsync(At("arguments"), TestContext.Current.CancellationToken);
        Assert.Equal(["AWS_SSM_START_SESSION_RESPONSE", "eu-west-1", "StartSession", ""], arguments[..4]);
        Assert.Contains(
            """{"host":["es-a1.q.internal"],"portNumber":["9200"],"localPortNumber":["9201"]}""", arguments[4], StringComparison.Ordinal);
        Assert.DoesNotContain(arguments, argument => argument.Contains("planted", StringComparison.Ordinal));
        var environment = await File.ReadAllTextAsync(At("environment"), TestContext.Current.CancellationToken);
        Assert.Contains(
            $$"""AWS_SSM_START_SESSION_RESPONSE={"SessionId":"s-1","TokenValue":"{{Token}}","StreamUrl":"{{Stream}}"}""",
            environment,
            StringComparison.Ordinal);
        Assert.Equal(["s-1"], _terminated);
        Assert.Equal(
            ("i-bastion", "AWS-StartPortForwardingSessionToRemoteHost"), (_started!.Target, _started.DocumentName));
        Assert.DoesNotContain("planted", _redaction.Apply($"{Token} {Stream}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tunnel_PluginEndsBeforeThePortIsOpen_SaysWhyWithoutTheTokenAndTheSessionIsEnded()
    {
        var plugin = Plugin("echo \"cannot use $AWS_SSM_START_SESSION_RESPONSE\" >&2; exit 4");
        var why = await new SessionTunnel(Ssm(), plugin, "eu-west-1", _redaction).RunAsync(
            "i-bastion", Node, 9201, () => Assert.Fail("it is not open"), TestContext.Current.CancellationToken);
        Assert.StartsWith("session-manager-plugin ended before the port was open (4): cannot use", why, StringComparison.Ordinal);
        Assert.DoesNotContain("planted", why, StringComparison.Ordinal);
        Assert.Equal(["s-1"], _terminated);
    }

    [Fact]
    public async Task Tunnel_SessionRefused_SaysSoAndStartsNoPlugin()
    {
        var refusal = new AmazonSimpleSystemsManagementException("not authorized to perform: ssm:StartSession")
        {
            ErrorCode = "AccessDeniedException",
        };
        var why = await new SessionTunnel(Ssm(refusal), Plugin("exit 0"), "eu-west-1", _redaction).RunAsync(
            "i-bastion", Node, 9201, () => Assert.Fail("it is not open"), TestContext.Current.CancellationToken);
        Assert.Equal("Session Manager refused: AccessDeniedException: not authorized to perform: ssm:StartSession", why);
        Assert.False(File.Exists(At("arguments")));
        Assert.Empty(_terminated);
    }

    [Theory]
    [InlineData("1.2.707.0", null)]
    [InlineData("1.2.497.0", "takes the session's token as an argument")]
    [InlineData("1.2.54.0", "takes the session's token as an argument")]
    [InlineData("what?", "does not print its version")]
    public async Task Plugin_OfAVersion_IsUsedOnlyWhenItTakesTheTokenFromItsEnvironment(string version, string? why)
    {
        var refusal = await Plugin("exit 0", version).RefusalAsync(TestContext.Current.CancellationToken);
        if (why is null) Assert.Null(refusal);
        else Assert.Contains(why, refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Plugin_NotInstalled_IsNotFound()
    {
        Assert.Null(SessionPlugin.Find($"{At("nowhere")}{Path.PathSeparator}{_folder}"));
        Assert.Null(SessionPlugin.Find(null));
        Assert.Equal(Plugin("exit 0"), SessionPlugin.Find($"{At("nowhere")}{Path.PathSeparator}{_folder}"));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string At(string name) => Path.Combine(_folder, name);

    private SessionPlugin Plugin(string does, string version = "1.2.707.0")
    {
        Assert.SkipWhen(System.OperatingSystem.IsWindows(), "the plugin of this test is a shell script");
        var file = At("session-manager-plugin");
        File.WriteAllText(
            file,
            $"#!/bin/sh\n[ \"$1\" != --version ] || {{ echo '{version}'; exit 0; }}\nprintf '%s\\n' \"$@\" > {At("arguments")}\nenv > "
                + $"{At("environment")}\n{does}\n");
        if (!System.OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return new(file);
    }

    private IAmazonSimpleSystemsManagement Ssm(Exception? refusal = null) => Scripted.Client<IAmazonSimpleSystemsManagement>(request =>
    {
        _requests.Add((AmazonWebServiceRequest)request);
        if (request is TerminateSessionRequest end)
        {
            _terminated.Add(end.SessionId);
            return new TerminateSessionResponse();
        }
        _started = (StartSessionRequest)request;
        return refusal is null ? new StartSessionResponse { SessionId = "s-1", TokenValue = Token, StreamUrl = Stream } : throw refusal;
    });
}
