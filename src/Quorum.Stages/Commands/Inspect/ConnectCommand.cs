using Quorum.Access;
using Quorum.Clients.Access;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Commands.Inspect;

/// <summary>Opens a port on 127.0.0.1 that leads to the private cluster, until Ctrl+C.</summary>
/// <param name="ConnectAs">The application or person to act as. Null means the user who only looks.</param>
internal sealed record ConnectCommand(string? ConnectPort, string? ConnectAs) : Command
{
    public override Effect Effect => Effect.Reads;

    public override bool RunsUntilInterrupted => true;

    /// <summary>A first request that this user may send.</summary>
    private string FirstRequest => ConnectAs is null ? "cluster/health?pretty" : "_search?pretty";

    public override void Check() => ConnectOptions.ReadPort(ConnectPort, ConnectAs);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var port = ConnectOptions.ReadPort(ConnectPort, ConnectAs);
        var login = ConnectAs is null
            ? await cluster.LoginAsync(ClusterUse.Smoke, run.Cancellation)
            : await cluster.Secrets.Logins.OfAccountAsync(ConnectAs, run.Cancellation);

        var nodes = await cluster.NodesAsync(run.Cancellation);
        if (nodes.Count == 0) throw new StageException("No slot has an instance yet.", Advice.Deploy);

        if (cluster.ThroughSsm && !cluster.Connections.ByCommands)
            return await ThroughTunnelAsync(run, nodes[0], login, port);
        if (cluster.ThroughSsm || ConnectAs is not null)
            return await ThroughProxyAsync(run, cluster, nodes, login, port);

        var address = await cluster.Site.EndpointAsync(run.Cancellation) ?? nodes[0];
        address = await EmbeddedNetwork.PublishAsync(run.Settings, address, run.Cancellation);
        return StageOutcome.Unchanged(Name, $"the cluster is reached directly, at {address}")
            .Advising(Advice.ListNodes)
            .Advising($"to write and search documents: {Advice.FirstApplication}");
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        throw new StageException("Connect has no dry run; nothing was changed.", "without --dry-run it opens the port");

    private async Task<StageOutcome> ThroughProxyAsync(
        CommandRun run, ProvisionedCluster cluster, IReadOnlyList<Uri> nodes, ClusterLogin? login, int port)
    {
        using var http = new HttpMessageInvoker(cluster.Connections.Reach(login));
        using var proxy = new LocalProxy(http, nodes, port);
        proxy.Start();

        // curl reads these options with -K. Whoever may read the file may use the port.
        var options = $"header = \"{LocalProxy.TokenHeader}: {proxy.Token}\"\nnoproxy = \"127.0.0.1\"\n";
        var file = await TempFiles.WriteSecretAsync(run.Settings, "connect.curl", options, run.Cancellation);
        try
        {
            var way = cluster.ThroughSsm ? "through the bastion" : "directly";
            var user = login?.User ?? "nobody (the cluster has no security)";
            run.Output.Say($"Connected {way} as {user}. In another terminal:");
            var curlFile = Path.GetRelativePath(run.Settings.Root, file);
            run.Output.Say($"  curl -K {curlFile} '{proxy.Address}{FirstRequest}'");
            run.Output.Say("Ctrl+C ends it.");
            await proxy.RunAsync(run.Cancellation);
        }
        finally
        {
            File.Delete(file);
        }

        var summary = $"closed after {proxy.Passed} requests";
        return StageOutcome.Unchanged(Name, summary, ("Port", $"{port}"), ("User", login?.User ?? "none"));
    }

    private async Task<StageOutcome> ThroughTunnelAsync(CommandRun run, Uri node, ClusterLogin? login, int port)
    {
        var url = new Uri(node, FirstRequest);
        var curl = login is null
            ? $"curl --noproxy '*' --connect-to {node.Authority}:127.0.0.1:{port} '{url}'"
            : login.Curl(url, await WriteCaAsync(run, login), run.Settings.Region, port, run.Settings.AwsCli);

        var tunnels = run.Context.Tunnels;
        using var forwarded = new ForwardedPort(
            port, cancelled => tunnels.ConnectAsync(node.Host, cancelled), run.Output.Say);
        run.Output.Say($"Connected to {node.Host} by Session Manager. In another terminal:");
        run.Output.Say($"  {curl}");
        run.Output.Say("Ctrl+C ends it.");
        await forwarded.RunAsync(run.Cancellation);

        return StageOutcome.Unchanged(Name, "the session is ended", ("Port", $"{port}"), ("By", SessionPlugin.Name));
    }

    /// <returns>The file's path from the repository's root.</returns>
    private static async Task<string> WriteCaAsync(CommandRun run, ClusterLogin login)
    {
        var file = TempFiles.PathOf(run.Settings, "ca.crt");
        await File.WriteAllTextAsync(file, login.CaPem, run.Cancellation);
        return Path.GetRelativePath(run.Settings.Root, file);
    }
}
