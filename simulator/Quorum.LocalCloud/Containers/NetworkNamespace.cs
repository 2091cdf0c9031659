using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// Opens connections directly in the containers' network namespace, if this process has permission to enter it. This is faster than
/// starting a shell in a container for each connection.
/// </summary>
internal sealed class NetworkNamespace(SafeFileHandle namespaceHandle)
{
    private const int NetworkNamespaceType = 0x4000_0000;

    /// <returns>Null if this process is not permitted to enter the namespace.</returns>
    public static NetworkNamespace? Open(string file)
    {
        try
        {
            var opened = new NetworkNamespace(File.OpenHandle(file));
            opened.CreateSocket().Dispose();
            return opened;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or SocketException)
        {
            return null;
        }
    }

    /// <returns>Null if nothing listens at the address.</returns>
    public async Task<Stream?> TryDialAsync(IPEndPoint address, CancellationToken cancellation)
    {
        var socket = CreateSocket();
        try
        {
            await socket.ConnectAsync(address, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>
    /// Creates a socket in the containers' network namespace. A socket keeps the namespace of the thread that created it. A temporary
    /// thread is used so that no other code runs in that namespace.
    /// </summary>
    private Socket CreateSocket()
    {
        var socketCreated = new TaskCompletionSource<Socket>();
        new Thread(EnterAndCreate).Start();
        return socketCreated.Task.GetAwaiter().GetResult();

        void EnterAndCreate()
        {
            try
            {
                if (SetNamespace(namespaceHandle, NetworkNamespaceType) != 0) throw new SocketException((int)SocketError.AccessDenied);

                socketCreated.SetResult(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true });
            }
            catch (SocketException failure)
            {
                socketCreated.SetException(failure);
            }
        }
    }

    [DllImport("libc", EntryPoint = "setns")]
    private static extern int SetNamespace(SafeFileHandle namespaceHandle, int kind);
}
