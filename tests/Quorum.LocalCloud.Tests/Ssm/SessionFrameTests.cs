using Quorum.LocalCloud.Ssm;

namespace Quorum.LocalCloud.Tests.Ssm;

public sealed class SessionFrameTests
{
    private const int Rounds = 5000;
    private readonly Random _random = new(1);

    [Fact]
    public void ChannelMessage_DamagedAtRandom_IsRefusedOrKeepsItsPayload()
    {
        var refused = 0;
        for (var round = 0; round < Rounds; round++)
        {
            var message = new ChannelMessage(ChannelMessage.Input, _random.NextInt64(), PayloadKind.Data, Bytes(), Guid.NewGuid());
            var frame = message.ToFrame(DateTimeOffset.UnixEpoch);
            Assert.Equal(message, ChannelMessage.Parse(frame) with { Payload = message.Payload });
            try
            {
                Assert.Equal(message.Payload, ChannelMessage.Parse(Damage(frame)).Payload);
            }
            catch (InvalidDataException)
            {
                refused++;
            }
        }
        Assert.InRange(refused, Rounds / 2, Rounds - 1);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task MuxFrame_DamagedAtRandom_IsRefusedOrReadUnchanged()
    {
        for (var round = 0; round < Rounds; round++)
        {
            var bytes = new MuxFrame((MuxCommand)_random.Next(4), (uint)_random.Next(), Bytes()).ToBytes();
            Assert.Equal(bytes, (await MuxFrame.ReadAsync(new MemoryStream(bytes))).ToBytes());
            bytes = Damage(bytes);
            var failure = await Record.ExceptionAsync(async () =>
            {
                var read = (await MuxFrame.ReadAsync(new MemoryStream(bytes))).ToBytes();
                Assert.Equal(bytes[..read.Length], read);
            });
            Assert.True(failure is null or InvalidDataException or EndOfStreamException, $"{failure}");
        }
    }

    private byte[] Bytes()
    {
        var bytes = new byte[_random.Next(40)];
        _random.NextBytes(bytes);
        return bytes;
    }

    private byte[] Damage(byte[] frame)
    {
        var position = _random.Next(frame.Length);
        return _random.Next(3) switch
        {
            0 => frame[..position],
            1 => [.. frame[..position], .. Bytes(), .. frame[position..]],
            _ => [.. frame[..position], (byte)_random.Next(), .. frame[(position + 1)..]],
        };
    }
}
