using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Access;

namespace Infra.Tests.Guards;

public sealed class SlotVolumesTests
{
    private const string Zone = "us-east-1a", Key = "arn:key/1";

    private readonly List<Volume> _volumes = [VolumeOf("es-a1"), VolumeOf("es-a2")];

    [Theory]
    [InlineData("available", 2)]
    [InlineData("deleting", 1)]
    [InlineData("deleted", 1)]
    public async Task Volume_WithASlotsTags_IsAdoptedUnlessItIsBeingDeleted(string state, int adoptedCount)
    {
        _volumes[0].State = state;

        Assert.Equal(adoptedCount, (await AdoptAsync()).Count);
    }

    [Theory]
    [InlineData("us-east-1b", Key, "is in us-east-1b")]
    [InlineData(Zone, "arn:key/12", "is encrypted with arn:key/12")]
    [InlineData(Zone, null, "is not encrypted")]
    public async Task Volume_ThatDoesNotFitItsSlot_IsRefused(string zone, string? key, string why)
    {
        _volumes[1] = VolumeOf("es-a2", zone, key);

        Assert.Contains(why, (await Assert.ThrowsAsync<StageException>(() => AdoptAsync())).Message);
    }

    [Fact]
    public async Task RestoredVolumes_ThatTogetherHoldEveryCopyOfAShard_EachNeedConsent()
    {
        _volumes.ForEach(volume => volume.SnapshotId = "snap-1");

        var refusal = await Assert.ThrowsAsync<StageException>(() => AdoptAsync("allow=restored-es-a1-data"));

        Assert.Contains("vol-es-a2 was restored from", refusal.Message);
        Assert.Equal(2, (await AdoptAsync("allow=restored-es-a1-data+restored-es-a2-data")).Count);
    }

    private static Volume VolumeOf(string slot, string zone = Zone, string? key = Key) => new()
    {
        VolumeId = $"vol-{slot}",
        AvailabilityZone = zone,
        Encrypted = key is not null,
        KmsKeyId = key,
        Tags = [new("quorum:slot", slot)],
    };

    private static GraphResource Wanted(string slot) => Stack.Resource(
        AwsTypes.Volume, $"{slot}-data", $"'availabilityZone':'{Zone}','kmsKeyId':'{Key}','tags':{{'quorum:slot':'{slot}'}}");

    private Task<List<GraphResource>> AdoptAsync(string? options = null)
    {
        var volumes = new SlotVolumes(
            () => Scripted.Client<IAmazonEC2>(Respond),
            Configs.Local("unused").WithInfraOptions(options),
            canLoseSlots: (slots, _) => Task.FromResult(slots.Count < 2));
        return volumes.FindVolumesToAdoptAsync(new([], 0, false, []) { Creates = [Wanted("es-a1"), Wanted("es-a2")] }, default);
    }

    private object Respond(object request) =>
        request is DescribeVolumesRequest ? new DescribeVolumesResponse { Volumes = _volumes } : new DescribeSnapshotsResponse();
}
