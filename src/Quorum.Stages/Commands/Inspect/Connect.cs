using Quorum.Access;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Opens a way to the cluster until Ctrl+C.</summary>
internal sealed record ConnectCommand(string? ConnectPort, string? ConnectAs) : Command
{
    public override Effect Effect => Effect.Reads;

    public override bool RunsUntilInterrupted => true;

    public override void Check() => Connect.ReadPort(ConnectPort, ConnectAs);

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        throw new StageException("Connect has no dry run; nothing was changed.", "without --dry-run it opens the port");

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        await new Connect(run.Context, await run.ClusterAsync(), ConnectPort, ConnectAs, run.Say).RunAsync(run.Cancellation);
}

/// <summary>A way to the private cluster for people: opens a port on 127.0.0.1 until it is interrupted.</summary>
/// <param name="port">As given; null for 9200, or any free one when that is taken.</param>
/// <param name="account">The application or person to act as; null for the user who only looks.</param>
/// <param name="say">Shown at once, not at the end.</param>
public sealed class Connect(StageContext context, ProvisionedCluster cluster, string? port, string? account, Action<string> say)
{
    private readonly int _port = ReadPort(port, account);

    /// <exception cref="InputException">The port or the account's name is wrong.</exception>
    internal static int ReadPort(string? port, string? account, int usual = TaskDefinitionSpec.HttpPort)
    {
        var (number, problems) = (LocalProxy.FreePort(usual), new List<InputProblem>());
        if (port is not null && !(int.TryParse(port, out number) && number is >= Limits.MinPort and <= Limits.MaxPort))
            problems.Add(new("ConnectPort", port, $"expected a number from {Limits.MinPort} to {Limits.MaxPort}"));
        if (account is not null && Account.NameProblem(account) is { } right) problems.Add(new("ConnectAs", account, $"expected {right}"));
        return problems.Count == 0 ? number : throw new InputException(problems);
    }

    /// <summary>A first request that this user may send.</summary>
    private string Example => account is null ? "cluster/health?pretty" : "_search?pretty";

    public async Task<StageOutcome> RunAsync(CancellationToken cancellation)
    {
        var login = account is null
            ? await cluster.LoginAsync(ClusterUse.Smoke, cancellation)
            : await cluster.Secrets.Logins.OfAccountAsync(account, cancellation);
        var nodes = await cluster.NodesAsync(cancellation);
        if (nodes.Count == 0) throw new StageException("No slot has an instance yet.", Advice.Deploy);
        if (cluster.ThroughSsm && !cluster.Connections.ByCommands) return await ThroughTunnelAsync(nodes[0], login, cancellation);
        if (cluster.ThroughSsm || account is not null) return await ThroughProxyAsync(nodes, login, cancellation);
        var address = await cluster.Site.EndpointAsync(cancellation) ?? nodes[0];
        address = await EmbeddedNetwork.PublishAsync(context.Settings, address, cancellation);
        return StageOutcome.Unchanged(nameof(Connect), $"the cluster is reached directly, at {address}") with
        {
            Next = (Remedy)$"{Advice.ListNodes}\nto write and search documents: {Application.FirstOne}",
        };
    }

    /// <returns>Null when the cluster has no security.</returns>
    private async Task<StageOutcome> ThroughProxyAsync(IReadOnlyList<Uri> nodes, ClusterLogin? login, CancellationToken cancellation)
    {
        using var http = new HttpMessageInvoker(cluster.Connections.Reach(login));
        using var proxy = new LocalProxy(http, nodes, _port);
        proxy.Start();
        // For curl's -K: whoever may read the file may use the port.
        var options = $"header = \"{LocalProxy.TokenHeader}: {proxy.Token}\"\nnoproxy = \"127.0.0.1\"\n";
        var file = await WriteSecretAsync(context.Settings, "connect.curl", options, cancellation);
        try
        {
            var way = cluster.ThroughSsm ? "through the bastion" : "directly";
            say($"Connected {way} as {login?.User ?? "nobody (the cluster has no security)"}. In another terminal:");
            say($"  curl -K {Path.GetRelativePath(context.Settings.Root, file)} '{proxy.Address}{Example}'");
            say("Ctrl+C ends it.");
            await proxy.RunAsync(cancellation);
        }
        finally
        {
            File.Delete(file);
        }
        return StageOutcome.Unchanged(
            nameof(Connect), $"closed after {proxy.Passed} requests", ("Port", $"{_port}"), ("User", login?.User ?? "none"));
    }

    private async Task<StageOutcome> ThroughTunnelAsync(Uri node, ClusterLogin? login, CancellationToken cancellation)
    {
        var (settings, url) = (context.Settings, new Uri(node, Example));
        var line = login is null
            ? $"curl --noproxy '*' --connect-to {node.Authority}:127.0.0.1:{_port} '{url}'"
            : login.Curl(url, await WriteCaAsync(login, cancellation), settings.Region, _port, settings.AwsCli);
        using var forwarded = new ForwardedPort(_port, cancelled => context.Tunnels.ConnectAsync(node.Host, cancelled), say);
        say($"Connected to {node.Host} by Session Manager. In another terminal:");
        say($"  {line}");
        say("Ctrl+C ends it.");
        await forwarded.RunAsync(cancellation);
        return StageOutcome.Unchanged(nameof(Connect), "the session is ended", ("Port", $"{_port}"), ("By", SessionPlugin.Name));
    }

    /// <returns>The file, relative to the root.</returns>
    private async Task<string> WriteCaAsync(ClusterLogin login, CancellationToken cancellation)
    {
        var file = TempFile(context.Settings, "ca.crt");
        await File.WriteAllTextAsync(file, login.CaPem, cancellation);
        return Path.GetRelativePath(context.Settings.Root, file);
    }

    /// <summary>Writes a file that only this user may read.</summary>
    internal static async Task<string> WriteSecretAsync(QuorumSettings settings, string name, string text, CancellationToken cancellation)
    {
        var file = TempFile(settings, name);
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        // An existing file would keep its rights when it is written over.
        File.Delete(file);
        await using var writer = new StreamWriter(new FileStream(file, options));
        await writer.WriteAsync(text.AsMemory(), cancellation);
        return file;
    }

    private static string TempFile(QuorumSettings settings, string name) =>
        Path.Combine(Directory.CreateDirectory(Path.Combine(settings.Root, ".nuke", "temp")).FullName, $"{settings.ClusterName}-{name}");
}
