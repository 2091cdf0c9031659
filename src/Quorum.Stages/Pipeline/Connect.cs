using Quorum.Access;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>A way to the private cluster for people: opens a port on 127.0.0.1 until it is interrupted.</summary>
public sealed class Connect
{
    private readonly StageContext _context;
    private readonly ProvisionedCluster _cluster;
    private readonly Action<string> _say;
    private readonly int _port;
    private readonly string? _account;

    /// <param name="port">As given; null for 9200, or any free one when that is taken.</param>
    /// <param name="account">The application or person to act as; null for the user who only looks.</param>
    /// <param name="say">Shown at once, not at the end.</param>
    public Connect(StageContext context, ProvisionedCluster cluster, string? port, string? account, Action<string> say)
    {
        (_context, _cluster, _say, _account, _port) = (context, cluster, say, account, LocalProxy.FreePort(TaskDefinitionSpec.HttpPort));
        var problems = new List<InputProblem>();
        if (port is not null && !(int.TryParse(port, out _port) && _port is >= Limits.MinPort and <= Limits.MaxPort))
            problems.Add(new("ConnectPort", port, $"a number from {Limits.MinPort} to {Limits.MaxPort}"));
        if (account is not null && Account.NameProblem(account) is { } right) problems.Add(new("ConnectAs", account, right));
        if (problems.Count > 0) throw new InputException(problems);
    }

    /// <summary>A first request that this user may send.</summary>
    private string Example => _account is null ? "_cluster/health?pretty" : "_search?pretty";

    public async Task<StageOutcome> RunAsync(CancellationToken cancellation)
    {
        var login = _account is null
            ? await _cluster.LoginAsync(ClusterUse.Smoke, cancellation)
            : await LoginAsync(_account, cancellation);
        var nodes = await _cluster.NodesAsync(cancellation);
        if (nodes.Count == 0) throw new StageException("No slot has an instance yet.", "./build.sh Deploy");
        if (_cluster.ThroughSsm)
            return await ThroughPluginAsync(nodes[0], login, cancellation) ?? await ThroughProxyAsync(nodes, login, cancellation);
        if (_account is not null) return await ThroughProxyAsync(nodes, login, cancellation);
        var address = await _cluster.Site.EndpointAsync(cancellation) ?? nodes[0];
        address = await EmbeddedNetwork.PublishAsync(_context.Settings, address, cancellation);
        return StageOutcome.Unchanged(nameof(Connect), $"the cluster is reached directly, at {address}") with
        {
            Next = [Curl.Example, $"to write and search documents: {Application.Example}"],
        };
    }

    /// <returns>Null when the cluster has no security.</returns>
    private async Task<ClusterLogin?> LoginAsync(string account, CancellationToken cancellation)
    {
        var (store, names) = (_cluster.Secrets, _cluster.SecretNames);
        if (await store.ReadAsync(names.TrustedCas, cancellation) is not { } cas) return null;
        var (user, password) = await new LoginReader(store, names).CredentialsAsync(account, cancellation)
            ?? throw new StageException($"{account} has no login.", "./build.sh Application lists those that exist");
        return new(user, names.UserPassword(user), names.TrustedCas, cas, password);
    }

    private async Task<StageOutcome> ThroughProxyAsync(IReadOnlyList<Uri> nodes, ClusterLogin? login, CancellationToken cancellation)
    {
        using var http = new HttpMessageInvoker(_cluster.Reach(login));
        using var proxy = new LocalProxy(http, nodes, _port);
        proxy.Start();
        var file = await WriteTokenAsync(proxy.Token, cancellation);
        try
        {
            var way = _cluster.ThroughSsm ? "through the bastion" : "directly";
            _say($"Connected {way} as {login?.User ?? "nobody (the cluster has no security)"}. In another terminal:");
            _say($"  curl -K {Path.GetRelativePath(_context.Settings.Root, file)} '{proxy.Address}{Example}'");
            _say("Ctrl+C ends it.");
            await proxy.RunAsync(cancellation);
        }
        finally
        {
            File.Delete(file);
        }
        return StageOutcome.Unchanged(
            nameof(Connect), $"closed after {proxy.Passed} requests", ("Port", $"{_port}"), ("User", login?.User ?? "none"));
    }

    /// <summary>By session-manager-plugin, where it is installed and whoever runs this may start sessions.</summary>
    /// <returns>Null when that is not possible; it has said why.</returns>
    private async Task<StageOutcome?> ThroughPluginAsync(Uri node, ClusterLogin? login, CancellationToken cancellation)
    {
        if (SessionPlugin.Find(Environment.GetEnvironmentVariable("PATH")) is not { } plugin) return null;
        var why = await plugin.RefusalAsync(cancellation);
        if (why is null)
        {
            var settings = _context.Settings;
            var url = new Uri(node, Example);
            var line = login is null
                ? $"curl --noproxy '*' --connect-to {node.Authority}:127.0.0.1:{_port} '{url}'"
                : login.Curl(url, await _cluster.WriteCaAsync(login, cancellation), settings.Region, _port);
            var bastion = await _cluster.Bastion.FindAsync(cancellation);
            var tunnel = new SessionTunnel(_context.Aws.Ssm, plugin, settings.Region, Redaction.Shared);
            why = await tunnel.RunAsync(bastion, node, _port, () => Opened(node, line), cancellation);
            if (why is null)
                return StageOutcome.Unchanged(
                    nameof(Connect),
                    "the session is ended",
                    ("Port", $"{_port}"),
                    ("By", "session-manager-plugin"));
        }
        _say($"Not by session-manager-plugin, but by a proxy over RunCommand: {why}");
        return null;
    }

    private void Opened(Uri node, string line)
    {
        _say($"Connected to {node.Host} by Session Manager. In another terminal:");
        _say($"  {line}");
        _say("Ctrl+C ends it.");
    }

    /// <summary>For curl's <c>-K</c>: whoever may read the file may use the port.</summary>
    private async Task<string> WriteTokenAsync(string token, CancellationToken cancellation)
    {
        var file = Path.Combine(_context.Settings.Root, ".nuke", "temp", $"{_context.Settings.ClusterName}-connect.curl");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        // An existing file would keep its rights when it is written over.
        File.Delete(file);
        await using var writer = new StreamWriter(new FileStream(file, options));
        await writer.WriteAsync($"header = \"{LocalProxy.TokenHeader}: {token}\"\nnoproxy = \"127.0.0.1\"\n".AsMemory(), cancellation);
        return file;
    }
}
