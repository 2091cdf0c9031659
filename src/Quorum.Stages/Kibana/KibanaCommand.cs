using System.Net.Sockets;
using Quorum.Access;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Roll;

namespace Quorum.Pipeline;

/// <summary>Opens Kibana on 127.0.0.1 until Ctrl+C. People log in to it themselves.</summary>
internal sealed record KibanaCommand(string? ConnectPort, string? ConnectAs) : Command
{
    /// <summary>A new task has another address. A page opens many connections at once, and ECS is not asked for each.</summary>
    private static readonly TimeSpan AddressIsKept = TimeSpan.FromSeconds(1);

    public override Effect Effect => Effect.Reads;

    public override string Example => "--connect-as elastic";

    public override bool RunsUntilInterrupted => true;

    public override void Check() => Connect.ReadPort(ConnectPort, ConnectAs, Kibana.Port);

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        Task.FromResult(StageOutcome.Planned(Name, "would open Kibana on 127.0.0.1"));

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        await OpenAsync(run.Context, await run.ClusterAsync(), run.Say, run.Cancellation);

    public async Task<StageOutcome> OpenAsync(
        StageContext context, ProvisionedCluster cluster, Action<string> say, CancellationToken cancellation)
    {
        var settings = context.Settings;
        var addIt = $"add \"Kibana\": true to {Settings.ParameterFile.NameOf(settings.Profile)}, then {Advice.Deploy}";
        var service = cluster.Kibana?.Service
            ?? throw new StageException($"{settings.ClusterName} has no Kibana.", settings.Kibana ? Advice.Deploy : addIt);
        var (seen, at) = (service.ReadAsync(cancellation), context.Clock.Now);
        var first = (await seen).Address ?? throw new StageException(
            $"Kibana cannot be opened: {await seen}.", $"{KibanaService.Logs} tells why; {Advice.Deploy} starts it");
        if (cluster.ThroughSsm) await RequireTunnelAsync(context, first, cancellation);

        var port = Connect.ReadPort(ConnectPort, ConnectAs, Kibana.Port);
        using var forwarded = new ForwardedPort(port, ConnectAsync, say);
        var login = ConnectAs is null ? null : await new Curl(cluster).LoginAsync(ConnectAs, cancellation);
        var file = login is null ? null : await Connect.WriteSecretAsync(
            settings, $"kibana-{ConnectAs}.txt", $"user: {login.User}\npassword: {login.Password}\n", cancellation);
        try
        {
            say($"Kibana {(await seen).Runs?.Version} is open at http://127.0.0.1:{port}");
            if (file is not null) say($"The user and password of {ConnectAs} are in {Path.GetRelativePath(settings.Root, file)}");
            else if (ConnectAs is null) say($"For a login: {Advice.Again.With("--connect-as", "elastic")}, or the name of a Reader");
            say("Ctrl+C ends it.");
            await forwarded.RunAsync(cancellation);
        }
        finally
        {
            if (file is not null) File.Delete(file);
        }
        return StageOutcome.Unchanged(Name, "the port is closed", ("Port", $"{port}"));

        async ValueTask<Stream> ConnectAsync(CancellationToken cancelled)
        {
            for (var isStale = context.Clock.Now - at > AddressIsKept; ; isStale = true)
            {
                if (isStale) (seen, at) = (service.ReadAsync(cancelled), context.Clock.Now);
                try
                {
                    return await DialAsync(context, cluster, await seen, cancelled);
                }
                catch (Exception failure) when (failure is StageException or SocketException)
                {
                    if (isStale) throw new IOException(failure.Message);
                }
            }
        }
    }

    private static async Task<Stream> DialAsync(
        StageContext context, ProvisionedCluster cluster, KibanaState seen, CancellationToken cancellation)
    {
        var address = seen.Address ?? throw new IOException($"Kibana does not answer: {seen}");
        if (cluster.ThroughSsm) return await context.Tunnels.ConnectAsync(address, cancellation);
        if (EmbeddedNetwork.Of(context.Settings) is { } network) return await network.ConnectAsync(address, Kibana.Port, cancellation);
        var client = new TcpClient();
        await client.ConnectAsync(address, Kibana.Port, cancellation);
        return client.GetStream();
    }

    // RunCommand takes seconds for each request, which no browser can work with.
    private static async Task RequireTunnelAsync(StageContext context, string address, CancellationToken cancellation)
    {
        try
        {
            await context.Tunnels.RequireAsync(address, cancellation);
        }
        catch (Exception none) when (none is NoTunnelException or HttpRequestException)
        {
            throw new StageException($"Kibana needs a tunnel: {none.Message}", Advice.Docs("access"), none);
        }
    }
}
