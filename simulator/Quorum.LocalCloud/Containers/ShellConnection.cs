using System.Net;
using System.Text;
using Docker.DotNet;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// A TCP connection that bash opens inside a container and relays over its standard input and output. Every Elasticsearch image includes
/// bash.
/// </summary>
internal sealed class ShellConnection(MultiplexedStream shell) : Stream
{
    private const string Script = """
        while read -r host port keep; do
          exec 3<>"/dev/tcp/$host/$port" || { printf n; continue; }
          printf y
          [ "$keep" = True ] || { exec 3>&-; continue; }
          cat <&3 &
          cat <&0 >&3 &
          wait -n
          kill $(jobs -p)
          wait
          exit
        done
        """;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public static async Task<ShellConnection> StartAsync(IDockerClient engine, string container, CancellationToken cancellation)
    {
        // A checkout on Windows may have CRLF.
        var exec = await engine.Exec.CreateContainerExecAsync(
            container,
            new() { Cmd = ["bash", "-c", Script.ReplaceLineEndings("\n")], AttachStdin = true, AttachStdout = true },
            cancellation);
        return new(await engine.Exec.StartContainerExecAsync(exec.ID, new(), cancellation));
    }

    /// <summary>Connects to the address. The shell can be reused for further attempts until it keeps a connection open.</summary>
    /// <returns>False when the connection was refused.</returns>
    public async Task<bool> ConnectAsync(IPEndPoint address, bool keepOpen, CancellationToken cancellation)
    {
        await WriteAsync(Encoding.ASCII.GetBytes($"{address.Address} {address.Port} {keepOpen}\n"), cancellation);
        var answer = new byte[1];
        await ReadExactlyAsync(answer, cancellation);
        return answer[0] is (byte)'y' or (byte)'n' ? answer[0] == 'y' : throw new IOException("the container cannot run bash");
    }

    // Stream's Memory overloads call these two methods. TLS starts with a zero-length read, which Docker's stream would treat as the end of
    // the stream.
    public override async Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        count == 0 ? 0 : (await shell.ReadOutputAsync(buffer, offset, count, cancellationToken)).Count;

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        shell.WriteAsync(buffer, offset, count, cancellationToken);

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) shell.Dispose();
        base.Dispose(disposing);
    }
}
