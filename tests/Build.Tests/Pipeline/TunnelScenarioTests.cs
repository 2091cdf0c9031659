using Amazon.Runtime;
using Build.Tests.BadInput;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.GitHub;
using Quorum.Settings;
using Quorum.Snapshots;
using Quorum.Testing;

namespace Quorum.Pipeline.Tests;

/// <summary>A cluster's life through AWS's own plugin, as the deploy role. An administrator pushes and provisions.</summary>
[Trait("Kind", "Scenario")]
public sealed class TunnelScenarioTests
{
    private readonly HashSet<int> _plugins = [];
    private AWSCredentials? _role;

    [Fact]
    public async Task DeployRollReshapingAndRestore_WithTheTunnelKilled_LoseNoWriteAndSendNoCommand()
    {
        var plugin = RealPlugin.Require();
        await using var deployment = new Deployment(slotsPerZone: 1);
        var given = deployment.Settings.WithInfraOptions("gitHubRepository=octo-org@1234/octo-repo@5678");
        given = given with { Access = "ssm", SessionPlugin = plugin };
        var settings = (await new LocalUp(given, SystemClock.Instance).RunAsync(Deployment.Quiet, default)).Value;

        await DeployAsync(settings);
        var books = await deployment.FillAsync("books");

        await deployment.ConfigureAsync("60mb");
        var rolled = await DeployAsync(settings);
        Assert.Equal(3, rolled.Report!.Touched.Count);
        Assert.True(rolled.Proof is { Proved: true, Acknowledged: > 0 }, $"{rolled.Proof}");

        var reshaped = await DeployAsync(settings = settings.WithInfraOptions("dedicatedMasters=true"));
        Assert.Equal(6, reshaped.After!.Infra.Slots.Count);
        Assert.True(reshaped.Proof is { Proved: true, Acknowledged: > 0 }, $"{reshaped.Proof}");

        var restored = await KilledMeanwhileAsync(settings, async (context, progress) =>
        {
            var cluster = await context.ReadClusterAsync(default);
            await new Snapshot(context, cluster).RunAsync(Deployment.Quiet, default);
            await ConnectAsync(context, cluster);
            var request = RestoreRequest.Read(null, "books", null, "restored-", null);
            return await new RestoreData(context, cluster, request, _ => { }).RunAsync(progress, default);
        });
        Assert.EndsWith("1 with the original's checksum", restored.Summary);

        Assert.Equal(books, await deployment.DigestAsync("books"));
        using var aws = new AwsClients(settings);
        Assert.Empty((await aws.Ssm.ListCommandInvocationsAsync(new())).CommandInvocations ?? []);
        Assert.All(_plugins, id => Assert.Null(RealPlugin.Find(id)));
    }

    private static async Task ConnectAsync(StageContext context, ProvisionedCluster cluster)
    {
        using var end = new CancellationTokenSource();
        var (port, open) = (RepositoryCopy.FreePort(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var connected = new Connect(context, cluster, $"{port}", null, _ => open.TrySetResult()).RunAsync(end.Token);
        await await Task.WhenAny(open.Task, connected);
        using var client = new System.Net.Sockets.TcpClient("127.0.0.1", port);
        await using var tls = new System.Net.Security.SslStream(client.GetStream());
        var cas = new System.Security.Cryptography.X509Certificates.X509Certificate2Collection();
        cas.ImportFromPem((await cluster.LoginAsync(Secrets.ClusterUse.Smoke, default))!.CaPem);
        await tls.AuthenticateAsClientAsync(new System.Net.Security.SslClientAuthenticationOptions
        {
            TargetHost = cluster.Infra.Slots[0].HostName,
            RemoteCertificateValidationCallback = Access.DirectAccess.TrustOnly(cas),
        });
        await end.CancelAsync();
        Assert.Equal("the session is ended", (await connected).Summary);
    }

    internal static async Task<AWSCredentials> AssumeAsync(StageContext administrator)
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

    private async Task<RolledCluster> DeployAsync(QuorumSettings settings)
    {
        using var administrator = new StageContext(settings, SystemClock.Instance);
        var built = (await new BuildImage(administrator).RunAsync(Deployment.Quiet, default)).Value;
        var pushed = (await new PushToEcr(administrator, built).RunAsync(Deployment.Quiet, default)).Value;
        var infra = (await new ProvisionInfra(administrator).RunAsync(Deployment.Quiet, default)).Value.Cluster.Infra;
        _role ??= await AssumeAsync(administrator);
        return await KilledMeanwhileAsync(settings, async (context, progress) =>
        {
            var rolled = (await new RollService(context, new(context, infra), pushed).RunAsync(progress, default)).Value;
            await new SmokeTestCluster(context, rolled.After!, pushed.Digest).RunAsync(Deployment.Quiet, default);
            return rolled;
        });
    }

    /// <summary>Kills all plugins of the run at its first step, and at its first stop of a node, while the proof writes.</summary>
    private async Task<T> KilledMeanwhileAsync<T>(QuorumSettings settings, Func<StageContext, IProgress<StageProgress>, Task<T>> run)
    {
        using var context = new StageContext(settings, SystemClock.Instance) { Aws = new(settings) { Role = _role }, Tell = Assert.Fail };
        var killedAt = new HashSet<string>();
        var result = await run(context, new SynchronousProgress<StageProgress>(step =>
        {
            lock (killedAt)
            {
                var started = context.Tunnels.ProcessIds;
                _plugins.UnionWith(started);
                var moment = $"{step.Item} {step.State}".Contains("stop", StringComparison.Ordinal) ? "stop" : "first step";
                if (started.Count > 0 && killedAt.Add(moment)) RealPlugin.Kill(started);
            }
        }));
        TestContext.Current.TestOutputHelper?.WriteLine($"killed at: {string.Join(", ", killedAt)}; {(result as RolledCluster)?.Proof}");
        Assert.NotEmpty(killedAt);
        if (result is RolledCluster { Proof: not null }) Assert.Contains("stop", killedAt);
        return result;
    }
}
