using System.Diagnostics;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Images;
using Quorum.Features.Inspection;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.GitHub;
using Quorum.Hosting.Runner;
using Quorum.Operations.Restore;
using Quorum.Operations.Roll;
using Quorum.Pipeline.RollService;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Base.Clients;

/// <summary>
/// Operates a cluster as the deploy role through the real session-manager-plugin. An administrator pushes the image and provisions the
/// infrastructure.
/// </summary>
[NeedsProcess("the tunnel")]
public sealed class TunnelScenarioTests : LabScenario
{
    private readonly HashSet<int> _pluginProcessIds = [];
    private AWSCredentials? _role;
    private int _slotCount;
    private Action<string>? _onMessage;

    [Fact]
    [FromNothing]
    [Trait("Weight", "20")]
    public async Task DeployRollReshapingAndRestore_WithTheTunnelKilled_LoseNoWriteAndSendNoCommand()
    {
        var plugin = RealPlugin.Require();
        Lab.SetInfraOption("gitHubRepository", "octo-org@1234/octo-repo@5678");
        Lab.Set("SessionPlugin", plugin);

        await DeployAsync();
        var booksDigest = await Lab.FillAsync("books");

        Lab.ConfigureRecovery("60mb");
        var rolled = await DeployAsync();
        Assert.Equal(3, rolled.Report!.Touched.Count);
        Assert.True(rolled.Proof is { Proved: true, Acknowledged: > 0 }, $"{rolled.Proof}");

        Lab.SetInfraOption("dedicatedMasters", "true");
        var reshaped = await DeployAsync();
        Assert.Equal(6, _slotCount);
        Assert.True(reshaped.Proof is { Proved: true, Acknowledged: > 0 }, $"{reshaped.Proof}");

        var settings = Lab.LastResults.Settings!;
        var restored = await RunWithTunnelKillsAsync(settings, async runner =>
        {
            await runner.RunAsync(new SnapshotCommand(false), default);
            await ConnectAsync(runner);
            return await runner.RunAsync(new RestoreDataCommand(null, "books", null, "restored-", null), default);
        });
        Assert.EndsWith("1 index with the original's checksum", restored.Summary);

        Assert.Equal(booksDigest, await Lab.DigestAsync("books"));
        using var aws = new AwsClients(settings, Lab.Clock);
        Assert.Empty((await aws.Ssm.ListCommandInvocationsAsync(new())).CommandInvocations ?? []);
        Assert.All(_pluginProcessIds, id => Assert.Null(RealPlugin.Find(id)));
    }

    private async Task ConnectAsync(CommandRunner runner)
    {
        using var disconnect = new CancellationTokenSource();
        var context = runner.Context;
        var cluster = await context.FindClusterAsync(default);
        var port = RepositoryCopy.FreePort();
        var portOpened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _onMessage = _ => portOpened.TrySetResult();
        var connected = runner.RunAsync(new ConnectCommand($"{port}", null), disconnect.Token);
        await await Task.WhenAny(portOpened.Task, connected);
        using var client = new System.Net.Sockets.TcpClient("127.0.0.1", port);
        await using var tls = new System.Net.Security.SslStream(client.GetStream());
        var cas = new System.Security.Cryptography.X509Certificates.X509Certificate2Collection();
        cas.ImportFromPem((await cluster.LoginAsync(Quorum.Base.Cluster.Security.ClusterUse.Smoke, default))!.CaPem);
        await tls.AuthenticateAsClientAsync(new System.Net.Security.SslClientAuthenticationOptions
        {
            TargetHost = cluster.Infra.Slots[0].HostName,
            RemoteCertificateValidationCallback = Quorum.Base.Clients.Access.DirectAccess.TrustOnly(cas),
        });
        if (ProcessRun.OnPath("curl") is not null) Assert.Contains("\"green\"", await QueryAsTheManualDoesAsync(context));
        await disconnect.CancelAsync();
        Assert.Equal("the session is closed", (await connected).Summary);
    }

    private static async Task<string> QueryAsTheManualDoesAsync(StageContext context)
    {
        var options = TempFiles.PathOf(context.Settings, "connect.curl");
        var curl = new ProcessStartInfo("curl", ["-sS", "-K", options, "127.0.0.1:9200/_cluster/health"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        return (await ProcessRun.RunAsync(curl)).All;
    }

    internal static async Task<AWSCredentials> AssumeDeployRoleAsync(StageContext administrator)
    {
        using var tokens = new GitHubTokens();
        using var http = new LocalAccessKey(administrator.Settings.LocalKeyFile).Client();
        await tokens.RegisterAsync(http, administrator.Settings.LocalEndpoint);
        var infra = administrator.Settings.Infra;
        return (await administrator.Aws.Sts.AssumeRoleWithWebIdentityAsync(new()
        {
            RoleArn = $"arn:aws:iam::000000000000:role/{infra.RoleName("deploy")}",
            RoleSessionName = "GitHubActions",
            WebIdentityToken = tokens.Sign(GitHubTokens.Claims(infra.GitHubEnvironment)),
        })).Credentials;
    }

    private async Task<RolledCluster> DeployAsync()
    {
        await Lab.MustAsync("PushToEcr ProvisionInfra --cluster-access ssm");
        var settings = Lab.LastResults.Settings!;
        var pushed = Lab.LastResults.Images.Pushed!;
        var infra = Lab.LastResults.Cluster.Updated!.Infra;
        using var administrator = new StageContext(settings, Lab.Clock);
        _role ??= await AssumeDeployRoleAsync(administrator);
        return await RunWithTunnelKillsAsync(settings, async runner =>
        {
            runner.Results.Cluster.Updated = new(runner.Context, infra);
            runner.Results.Cluster.IncludesTheStack = true;
            runner.Results.Images.Pushed = pushed;
            await runner.RunAsync(new RollServiceCommand(), default);
            await runner.RunAsync(new SmokeTestClusterCommand(settings.Root, Since: null, settings.WriteProbe), default);
            _slotCount = runner.Results.Cluster.Updated!.Infra.Slots.Count;
            return runner.Results.Roll.Last!;
        });
    }

    /// <summary>Kills the run's plugin processes twice: at the first step, and when the first node stops during the write proof.</summary>
    /// <remarks>Only the run's context knows these processes, so the test gives the commands to the runner itself.</remarks>
    private async Task<T> RunWithTunnelKillsAsync<T>(QuorumSettings settings, Func<CommandRunner, Task<T>> run)
    {
        var killedAt = new HashSet<string>();
        StageContext? context = null;
        var display = new NoOutput { Progress = new SynchronousProgress<StageProgress>(KillTunnels), OnMessage = Say };
        await using var runner = new CommandRunner(settings, Lab.Clock, [], display);
        context = runner.Context;
        context.Aws.RoleCredentials = _role;

        var result = await run(runner);
        TestContext.Current.TestOutputHelper?.WriteLine($"killed at: {string.Join(", ", killedAt)}; {(result as RolledCluster)?.Proof}");
        Assert.NotEmpty(killedAt);
        if (result is RolledCluster { Proof: not null }) Assert.Contains("stop", killedAt);
        return result;

        void Say(string line)
        {
            Assert.DoesNotContain("RunCommand", line);
            _onMessage?.Invoke(line);
        }

        void KillTunnels(StageProgress step)
        {
            lock (killedAt)
            {
                var processIds = context!.Tunnels.ProcessIds;
                _pluginProcessIds.UnionWith(processIds);
                var killPoint = $"{step.Item} {step.State}".Contains("stop", StringComparison.Ordinal) ? "stop" : "first step";
                if (processIds.Count > 0 && killedAt.Add(killPoint)) RealPlugin.Kill(processIds);
            }
        }
    }
}
