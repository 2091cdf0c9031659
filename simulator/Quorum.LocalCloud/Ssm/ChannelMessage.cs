using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Quorum.LocalCloud.Ssm;

internal enum PayloadKind { None = 0, Data = 1, HandshakeRequest = 5, HandshakeResponse = 6, HandshakeComplete = 7, Flag = 10 }

/// <summary>One frame of Session Manager's data channel: a fixed header in network byte order, then the payload.</summary>
internal sealed record ChannelMessage(string Type, long Sequence, PayloadKind Kind, byte[] Payload, Guid Id)
{
    public const string Input = "input_stream_data", Output = "output_stream_data", Acknowledge = "acknowledge", Closed = "channel_closed";

    // The byte offset of each field. The first four bytes of a frame contain the offset of the payload length field.
    private const int TypeAt = 4, VersionAt = 36, CreatedAt = 40, SequenceAt = 48, IdAt = 64, DigestAt = 80, KindAt = 112, LengthAt = 116,
        PayloadAt = 120, HalfAnId = 8;

    /// <exception cref="InvalidDataException">The bytes are not a valid frame.</exception>
    public static ChannelMessage Parse(ReadOnlySpan<byte> frame)
    {
        if (frame.Length < PayloadAt || BinaryPrimitives.ReadInt32BigEndian(frame) != LengthAt)
            throw new InvalidDataException("a frame has no header");
        var payload = frame[PayloadAt..];
        if (BinaryPrimitives.ReadInt32BigEndian(frame[LengthAt..]) != payload.Length
            || !frame[DigestAt..KindAt].SequenceEqual(SHA256.HashData(payload)))
            throw new InvalidDataException("a frame's payload does not match its length or digest");
        return new(
            Encoding.ASCII.GetString(frame[TypeAt..VersionAt]).Trim(' ', '\0'),
            BinaryPrimitives.ReadInt64BigEndian(frame[SequenceAt..]),
            (PayloadKind)BinaryPrimitives.ReadInt32BigEndian(frame[KindAt..]),
            payload.ToArray(),
            new Guid(SwapHalves(frame[IdAt..DigestAt]), bigEndian: true));
    }

    public byte[] ToFrame(DateTimeOffset created)
    {
        var frame = new byte[PayloadAt + Payload.Length].AsSpan();
        BinaryPrimitives.WriteInt32BigEndian(frame, LengthAt);
        Encoding.ASCII.GetBytes(Type.PadRight(VersionAt - TypeAt), frame[TypeAt..]);
        BinaryPrimitives.WriteInt32BigEndian(frame[VersionAt..], 1);
        BinaryPrimitives.WriteInt64BigEndian(frame[CreatedAt..], created.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteInt64BigEndian(frame[SequenceAt..], Sequence);
        SwapHalves(Id.ToByteArray(bigEndian: true)).CopyTo(frame[IdAt..]);
        SHA256.HashData(Payload, frame[DigestAt..]);
        BinaryPrimitives.WriteInt32BigEndian(frame[KindAt..], (int)Kind);
        BinaryPrimitives.WriteInt32BigEndian(frame[LengthAt..], Payload.Length);
        Payload.CopyTo(frame[PayloadAt..]);
        return frame.ToArray();
    }

    private static byte[] SwapHalves(ReadOnlySpan<byte> id) => [.. id[HalfAnId..], .. id[..HalfAnId]];
}
