using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Stack.Graph;
using Quorum.Features.History;
using Quorum.Infra;

namespace Infra.Tests.Guards;

public sealed class RemovalsTests
{
    [Theory]
    [InlineData("2h", "vault", "6h", "")]
    [InlineData("1h", "vault", "4h", "")]
    [InlineData("3h", "vault", "6h", "take fewer snapshots: 2h → 3h")]
    [InlineData("2h", "vault", "8h", "take fewer backups: 6h → 8h")]
    [InlineData("2h", "vault-2", "6h", "stop the backups to bucket vault")]
    public async Task Snapshots_RarerOrInAnotherBucket_AreARemoval(string interval, string bucket, string backupInterval, string expected)
    {
        var stack = await Configs.Small.GraphAsync();
        var outputs = JsonObject.Create(stack.Outputs)!;
        outputs["snapshots"] = JsonSerializer.SerializeToNode(WithSnapshots("2h", "vault", "6h").Snapshots.ToOutput());
        stack = stack with { Outputs = JsonSerializer.SerializeToElement(outputs) };

        Assert.Equal(expected, Describe(stack, WithSnapshots(interval, bucket, backupInterval)));
    }

    [Theory]
    [InlineData(AwsTypes.LogGroup, "'retentionInDays':60")]
    [InlineData(
        "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration",
        "'rules':[{'noncurrentVersionExpiration':{'noncurrentDays':60}}]")]
    public async Task Retention_ThatDiffersBetweenResources_IsComparedWithTheLongest(string type, string inputs)
    {
        var stack = await Configs.Small.GraphAsync();
        stack = stack with { Resources = [.. stack.Resources, Stack.Resource(type, "longer", inputs)] };

        Assert.EndsWith("60 → 30 days", Describe(stack, Configs.Small));
    }

    [Fact]
    public async Task SshNetwork_Replaced_IsAChangeOfAccess() => Assert.Equal(
        "block access from 203.0.113.0/24; allow access from 203.0.113.0/25",
        Describe(await Configs.Full.GraphAsync(), Configs.Full with { BastionSshCidr = "203.0.113.0/25" }));

    private static InfraConfig WithSnapshots(string interval, string bucket, string backupInterval) =>
        Configs.Small with { SnapshotInterval = interval, BackupBucket = $"{bucket}@eu-west-3", BackupInterval = backupInterval };

    private static string Describe(ResourceGraph stack, InfraConfig wanted) =>
        string.Join("; ", Removal.Lines(Removals.FindInStack(stack, wanted)));
}
