using System.Text;

namespace Quorum.Testing;

/// <summary>The connection between a test and a stub's process. Each field ends with a zero byte, so that bash can read it too.</summary>
internal sealed class StubChannel(Stream stream)
{
    private readonly BufferedStream _input = new(stream);

    public void Write(params string[] fields) => stream.Write(Encoding.UTF8.GetBytes(string.Join('\0', fields) + '\0'));

    /// <exception cref="EndOfStreamException">The other side has closed the connection.</exception>
    public string Read()
    {
        using var field = new MemoryStream();
        while (_input.ReadByte() is var next and not 0)
        {
            if (next < 0) throw new EndOfStreamException();

            field.WriteByte((byte)next);
        }

        return Encoding.UTF8.GetString(field.ToArray());
    }

    public void WaitUntilClosed() => _input.CopyTo(Stream.Null);
}
