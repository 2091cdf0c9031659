using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>Forwards a port on 127.0.0.1 to the private cluster until the user presses Ctrl+C.</summary>
/// <param name="ConnectAs">The application or person to log in as, or null for the read-only user.</param>
internal sealed record ConnectCommand(string? ConnectPort, string? ConnectAs) : Command
{
    public override Effect Effect => Effect.Reads;

    public override bool RunsUntilInterrupted => true;

    /// <summary>An example request that the selected user has permission to send.</summary>
    private string ExampleRequest => ConnectAs is null ? "_cluster/health?pretty" : "_search?pretty";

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

        await PrivateRoute.RequireAsync(run, cluster, ConnectAs, login);
        if (cluster.ThroughSsm && !cluster.Connections.UsesRunCommand)
            return await ThroughTunnelAsync(run, cluster, nodes, login, port);
        if (cluster.ThroughSsm || ConnectAs is not null)
            return await ThroughProxyAsync(run, cluster, nodes, login, port);

        var address = await cluster.Site.EndpointAsync(run.Cancellation) ?? nodes[0];
        address = await EmbeddedNetwork.ReachableUrlAsync(run.Settings, address, run.Cancellation);
        return StageOutcome.Unchanged(Name, $"the cluster can be reached directly, at {address}")
            .Advising(Advice.ListNodes)
            .Advising($"to create a login that can write and search documents: {Advice.FirstApplication}");
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        throw new StageException("Connect has no dry run; nothing was changed.", "omit --dry-run to open the port");

    private async Task<StageOutcome> ThroughProxyAsync(
        CommandRun run, ProvisionedCluster cluster, IReadOnlyList<Uri> nodes, ClusterLogin? login, int port)
    {
        using var proxy = await CurlProxy.StartAsync(run, cluster.Connections.CreateHandler(login), nodes, port);

        var route = cluster.ThroughSsm ? "through the bastion" : "directly";
        var user = login?.User ?? "an anonymous user (the cluster has no security)";
        run.Output.Say($"Connected {route} as {user}. In another terminal:");
        run.Output.Say($"  {ShellCommand.Of($"curl -K {proxy.OptionsFile} {proxy.Address}{ExampleRequest}")}");
        run.Output.Say("Press Ctrl+C to disconnect.");
        await proxy.RunAsync(run.Cancellation);

        var summary = $"closed after {Words.Count(proxy.ForwardedCount, "request")}";
        return StageOutcome.Unchanged(Name, summary, ("Port", $"{port}"), ("User", login?.User ?? "none"));
    }

    private async Task<StageOutcome> ThroughTunnelAsync(
        CommandRun run, ProvisionedCluster cluster, IReadOnlyList<Uri> nodes, ClusterLogin? login, int port)
    {
        var node = nodes[0];
        var tunnels = run.Context.Tunnels;
        using var forwardedPort = new ForwardedPort(
            port, cancellation => tunnels.ConnectAsync(node.Host, cancellation), run.Output.Say);

        // Connect offers the user two local ports: the plain tunnel to a node, and an HTTP proxy that adds the credentials. The tunnel has
        // taken the requested port, so find a free port for the proxy.
        var handler = cluster.Connections.CreateHandler(login);
        using var proxy = await CurlProxy.StartAsync(run, handler, nodes, LocalProxy.FreePort(port));

        run.Output.Say($"Connected to {node.Host} by Session Manager. In another terminal:");
        if (CurlThroughTunnel(run, node, login, port) is { } curl)
        {
            run.Output.Say($"  {curl}");
            run.Output.Say("or use Quorum's local proxy, which adds any credentials for you:");
        }

        run.Output.Say($"  {ShellCommand.Of($"curl -K {proxy.OptionsFile} {CurlProxy.DefaultAddress}/{ExampleRequest}")}");
        run.Output.Say("Press Ctrl+C to disconnect.");
        await Task.WhenAll(forwardedPort.RunAsync(run.Cancellation), proxy.RunAsync(run.Cancellation));

        return StageOutcome.Unchanged(Name, "the session is closed", ("Port", $"{port}"), ("By", SessionPlugin.Name));
    }

    /// <returns>Null if the user's shell cannot pass the password to curl without storing or showing it.</returns>
    private ShellCommand? CurlThroughTunnel(CommandRun run, Uri node, ClusterLogin? login, int port)
    {
        var url = new Uri(node, ExampleRequest);
        if (login is null) return ShellCommand.Of($"curl --noproxy * --connect-to {node.Authority}:127.0.0.1:{port} {url}");

        var caFile = WriteCa(run, login);
        if (ShellSyntax.Current != ShellSyntax.Posix) return null;

        var aws = ShellSyntax.Posix.Write(run.Settings.AwsCli);
        return ShellCommand.ForBashOnly(login.Curl(url, caFile, run.Settings.Region, port, aws));
    }

    /// <returns>The file's path from the repository's root.</returns>
    private static string WriteCa(CommandRun run, ClusterLogin login)
    {
        var file = TempFiles.PathOf(run.Settings, "ca.crt");
        File.WriteAllText(file, login.CaPem);
        return Path.GetRelativePath(run.Settings.Root, file);
    }
}
