using System.Text.Json;

namespace Infra.Tests.Graph;

public sealed class SnapshotBucketTests
{
    [Fact]
    public async Task LifecycleRule_OfTheSnapshotBucket_RemovesExpiredDeleteMarkersButNoCurrentObject()
    {
        var graph = await Configs.Small.GraphAsync();
        var lifecycle = Assert.Single(graph.OfType("aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration"));

        var rule = Assert.Single(lifecycle.Input("rules")!.Value.EnumerateArray());

        Assert.Equal("""{"expiredObjectDeleteMarker":true}""", JsonSerializer.Serialize(rule.GetProperty("expiration")));
    }
}
