using System.Diagnostics;
using Amazon.Runtime;
using Quorum.Aws;
using Quorum.Cluster;
using Quorum.Deploy;
using Quorum.Foundation;
using Quorum.GitHub;
using Quorum.Hosting;
using Quorum.Images;
using Quorum.Inspection;
using Quorum.Pipeline;
using Quorum.Restore;
using Quorum.Scenarios.Restore;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Snapshots;

namespace Quorum.Scenarios.Clients;

/// <summary>
/// Operates a cluster as the deploy role through the real session-manager-plugin. An administrator pushes the image and provisions the
/// infrastructure.
/// </summary>
[NeedsProcess("the tunnel")]
public sealed class TunnelScenarioTests : LabScenario
{
    private readonly HashSet<int> _pluginProcessIds = [];
    private AWSCredentials? _role;

    [Fact]
    [FromNothing]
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
        Assert.Equal(6, reshaped.After!.Infra.Slots.Count);
        Assert.True(reshaped.Proof is { Proved: true, Acknowledged: > 0 }, $"{reshaped.Proof}");

        var settings = Lab.LastResults.Settings!;
        var restored = await RunWithTunnelKillsAsync(settings, async (context, progress) =>
        {
            var cluster = await context.ReadClusterAsync(default);
            await new SingleRun(context, cluster).RunAsync(new SnapshotCommand(false), default);
            await ConnectAsync(context, cluster);
            var request = RestoreRequest.Read(null, "books", null, "restored-", null);
            return await new SingleRun(context, cluster) { Display = new(progress) }.RunAsync(RestoreDataCommand.For(request), default);
        });
        Assert.EndsWith("1 index with the original's checksum", restored.Summary);

        Assert.Equal(booksDigest, await Lab.DigestAsync("books"));
        using var aws = new AwsClients(settings, Lab.Clock);
        Assert.Empty((await aws.Ssm.ListCommandInvocationsAsync(new())).CommandInvocations ?? []);
        Assert.All(_pluginProcessIds, id => Assert.Null(RealPlugin.Find(id)));
    }

    private static async Task ConnectAsync(StageContext context, ProvisionedCluster cluster)
    {
        using var disconnect = new CancellationTokenSource();
        var (port, portOpened) = (RepositoryCopy.FreePort(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var run = new SingleRun(context, cluster) { Display = new() { OnMessage = _ => portOpened.TrySetResult() } };
        var connected = run.RunAsync(new ConnectCommand($"{port}", null), disconnect.Token);
        await await Task.WhenAny(portOpened.Task, connected);
        using var client = new System.Net.Sockets.TcpClient("127.0.0.1", port);
        await using var tls = new System.Net.Security.SslStream(client.GetStream());
        var cas = new System.Security.Cryptography.X509Certificates.X509Certificate2Collection();
        cas.ImportFromPem((await cluster.LoginAsync(Secrets.ClusterUse.Smoke, default))!.CaPem);
        await tls.AuthenticateAsClientAsync(new System.Net.Security.SslClientAuthenticationOptions
        {
            TargetHost = cluster.Infra.Slots[0].HostName,
            RemoteCertificateValidationCallback = Access.DirectAccess.TrustOnly(cas),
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
        var pushed = Lab.LastResults.Pushed!;
        var infra = Lab.LastResults.Infra!.Cluster.Infra;
        using var administrator = new StageContext(settings, Lab.Clock);
        _role ??= await AssumeDeployRoleAsync(administrator);
        return await RunWithTunnelKillsAsync(settings, async (context, progress) =>
        {
            var roll = new SingleRun(context, new(context, infra)) { Display = new(progress), Results = { Pushed = pushed } };
            var (_, rolled) = await roll.RunAsync(new RollServiceCommand(), results => results.Of<RolledCluster>(), default);
            var smokeTest = new SmokeTestClusterCommand(context.Settings.Root, Since: null, context.Settings.WriteProbe);
            await new SingleRun(context, rolled.After) { Results = { Pushed = pushed } }.RunAsync(smokeTest, default);
            return rolled;
        });
    }

    /// <summary>Kills the run's plugin processes twice: at the first step, and when the first node stops during the write proof.</summary>
    /// <remarks>Only the run's context knows these processes, so the commands are called as a team's program calls them.</remarks>
    private async Task<T> RunWithTunnelKillsAsync<T>(QuorumSettings settings, Func<StageContext, IProgress<StageProgress>, Task<T>> run)
    {
        using var context = new StageContext(settings, Lab.Clock)
        {
            Aws = new(settings, Lab.Clock) { RoleCredentials = _role },
            Say = Assert.Fail,
        };
        var killedAt = new HashSet<string>();
        var result = await run(context, new SynchronousProgress<StageProgress>(step =>
        {
            lock (killedAt)
            {
                var processIds = context.Tunnels.ProcessIds;
                _pluginProcessIds.UnionWith(processIds);
                var killPoint = $"{step.Item} {step.State}".Contains("stop", StringComparison.Ordinal) ? "stop" : "first step";
                if (processIds.Count > 0 && killedAt.Add(killPoint)) RealPlugin.Kill(processIds);
            }
        }));
        TestContext.Current.TestOutputHelper?.WriteLine($"killed at: {string.Join(", ", killedAt)}; {(result as RolledCluster)?.Proof}");
        Assert.NotEmpty(killedAt);
        if (result is RolledCluster { Proof: not null }) Assert.Contains("stop", killedAt);
        return result;
    }
}
