using System.Net.Sockets;
using Quorum.Base.Clients.Access;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Features.Kibana;

/// <summary>Opens connections to Kibana's task, and switches to the new address when ECS replaces the task.</summary>
internal sealed class KibanaDialer(StageContext context, KibanaService service, bool throughSsm)
{
    /// <summary>
    /// How long the task's address is cached. A web page opens many connections at once, which should share one ECS request.
    /// </summary>
    private static readonly TimeSpan AddressCacheTime = TimeSpan.FromSeconds(1);

    private Task<KibanaState> _cachedState = null!;
    private DateTimeOffset _cachedAt;

    /// <summary>Checks that Kibana runs and can be reached. Call it before the first connection.</summary>
    public async Task<KibanaState> RequireReachableAsync(CancellationToken cancellation)
    {
        RefreshState(cancellation);
        var state = await _cachedState;
        if (state.Address is null)
        {
            throw new StageException(
                $"Kibana cannot be opened: {state}.",
                $"to see the cause, run {KibanaService.LogsAdvice}; to start Kibana, run {Advice.Deploy}");
        }

        if (throughSsm) await RequireTunnelAsync(state.Address, cancellation);
        return state;
    }

    public async ValueTask<Stream> ConnectAsync(CancellationToken cancellation)
    {
        var isFresh = context.Clock.Now - _cachedAt <= AddressCacheTime;
        try
        {
            if (isFresh) return await DialAsync(await _cachedState, cancellation);
        }
        catch (Exception failure) when (failure is StageException or SocketException)
        {
            // The task may have just been replaced, so read its address from ECS again.
        }

        RefreshState(cancellation);
        try
        {
            return await DialAsync(await _cachedState, cancellation);
        }
        catch (Exception failure) when (failure is StageException or SocketException)
        {
            throw new IOException(failure.Message);
        }
    }

    private void RefreshState(CancellationToken cancellation)
    {
        _cachedState = service.ReadAsync(cancellation);
        _cachedAt = context.Clock.Now;
    }

    private async Task<Stream> DialAsync(KibanaState state, CancellationToken cancellation)
    {
        var address = state.Address ?? throw new IOException($"Kibana does not respond: {state}");
        if (throughSsm) return await context.Tunnels.ConnectAsync(address, cancellation);

        var network = EmbeddedNetwork.Of(context.Settings);
        if (network is not null) return await network.ConnectAsync(address, KibanaComponent.Port, cancellation);

        var client = new TcpClient();
        try
        {
            await client.ConnectAsync(address, KibanaComponent.Port, cancellation);
            return client.GetStream();
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    // Kibana requires a tunnel. The alternative, SSM Run Command, takes seconds for each request, which is too slow for a browser.
    private async Task RequireTunnelAsync(string address, CancellationToken cancellation)
    {
        try
        {
            await context.Tunnels.EnsureOpenAsync(address, cancellation);
        }
        catch (Exception error) when (error is NoTunnelException or HttpRequestException)
        {
            throw new StageException(
                $"Kibana needs a tunnel through Session Manager, but none could be opened: {error.Message}", Advice.Docs("access"), error);
        }
    }
}
