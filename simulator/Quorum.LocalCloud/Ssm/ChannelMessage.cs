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
    private const int TypeOffset = 4,
        VersionOffset = 36,
        CreatedOffset = 40,
        SequenceOffset = 48,
        IdOffset = 64,
        DigestOffset = 80,
        KindOffset = 112,
        LengthOffset = 116,
        PayloadOffset = 120, HalfIdBytes = 8;

    /// <exception cref="InvalidDataException">The bytes are not a valid frame.</exception>
    public static ChannelMessage Parse(ReadOnlySpan<byte> frame)
    {
        if (frame.Length < PayloadOffset || BinaryPrimitives.ReadInt32BigEndian(frame) != LengthOffset)
            throw new InvalidDataException("a frame has no header");
        var payload = frame[PayloadOffset..];
        if (BinaryPrimitives.ReadInt32BigEndian(frame[LengthOffset..]) != payload.Length
            || !frame[DigestOffset..KindOffset].SequenceEqual(SHA256.HashData(payload)))
            throw new InvalidDataException("a frame's payload does not match its length or digest");
        return new(
            Encoding.ASCII.GetString(frame[TypeOffset..VersionOffset]).Trim(' ', '\0'),
            BinaryPrimitives.ReadInt64BigEndian(frame[SequenceOffset..]),
            (PayloadKind)BinaryPrimitives.ReadInt32BigEndian(frame[KindOffset..]),
            payload.ToArray(),
            new Guid(SwapHalves(frame[IdOffset..DigestOffset]), bigEndian: true));
    }

    public byte[] ToFrame(DateTimeOffset created)
    {
        var frame = new byte[PayloadOffset + Payload.Length].AsSpan();
        BinaryPrimitives.WriteInt32BigEndian(frame, LengthOffset);
        Encoding.ASCII.GetBytes(Type.PadRight(VersionOffset - TypeOffset), frame[TypeOffset..]);
        BinaryPrimitives.WriteInt32BigEndian(frame[VersionOffset..], 1);
        BinaryPrimitives.WriteInt64BigEndian(frame[CreatedOffset..], created.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteInt64BigEndian(frame[SequenceOffset..], Sequence);
        SwapHalves(Id.ToByteArray(bigEndian: true)).CopyTo(frame[IdOffset..]);
        SHA256.HashData(Payload, frame[DigestOffset..]);
        BinaryPrimitives.WriteInt32BigEndian(frame[KindOffset..], (int)Kind);
        BinaryPrimitives.WriteInt32BigEndian(frame[LengthOffset..], Payload.Length);
        Payload.CopyTo(frame[PayloadOffset..]);
        return frame.ToArray();
    }

    private static byte[] SwapHalves(ReadOnlySpan<byte> id) => [.. id[HalfIdBytes..], .. id[..HalfIdBytes]];
}
