namespace Quorum.LocalCloud.Network;

/// <summary>Copies bytes between a client and a server.</summary>
internal static class Relay
{
    /// <summary>Copies in both directions until either side disconnects, and then closes the connection to the server.</summary>
    /// <returns>False if either connection was aborted. The caller should then reset the client's connection.</returns>
    public static async Task<bool> RunAsync(Stream fromClient, Stream toClient, Stream server, CancellationToken cancellation)
    {
        await using var _ = server;
        using var stopCopying = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<bool>[] copyTasks = [CopyAsync(fromClient, server, stopCopying.Token), CopyAsync(server, toClient, stopCopying.Token)];
        var first = await Task.WhenAny(copyTasks);
        await stopCopying.CancelAsync();
        await Task.WhenAll(copyTasks);
        return await first;
    }

    private static async Task<bool> CopyAsync(Stream from, Stream to, CancellationToken cancellation)
    {
        try
        {
            await from.CopyToAsync(to, cancellation);
            return true;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }
}
