using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Tests.Base.Clients.Access;

namespace Infra.Tests.Guards;

/// <summary>The advice about a slot's volumes must never lead the user away from the newest data.</summary>
public sealed class VolumeAdviceTests
{
    private static readonly QuorumSettings Settings = Configs.Local("unused");

    [Theory]
    [InlineData("own", false, false)]
    [InlineData("deleted", true, false)]
    [InlineData("deleted", false, true)]
    public async Task DuplicateVolume_NeedsACheckOnlyIfNoneIsManagedOrAttached(string managedId, bool isAttached, bool needsCheck)
    {
        var ec2 = Ec2With(VolumeOf("own", isAttached), VolumeOf("copy", isAttached: false));
        var stack = Stack.Of(Stack.Resource(AwsTypes.Volume, "es-a1-data") with { Id = managedId });

        var warning = Assert.Single(await new DuplicateVolumes(ec2, Settings, default).CheckAsync(stack));

        Assert.Equal(needsCheck, warning.Contains("first check which volume"));
    }

    [Fact]
    public async Task DuplicateVolume_InARollThatReplacesNoInstance_NeedsNoRead()
    {
        var ec2 = Ec2With(VolumeOf("own", isAttached: true), VolumeOf("copy", isAttached: false));
        var slot = new RollSlot("es-a1", "a", SlotRoles.All, null, "", ElasticsearchVersion.Unknown);
        var duplicates = new DuplicateVolumes(ec2, Settings, default);

        Assert.Null(await Record.ExceptionAsync(() => duplicates.RequireNoneAsync(new("own", [slot]), new UnreadableInstances())));
    }

    [Theory]
    [InlineData(false, "snap-1")]
    [InlineData(true, "SNAPSHOT")]
    public async Task UnencryptedVolume_IsRecreatedFromItsOldSnapshotOnlyIfItIsDetached(bool isAttached, string snapshot)
    {
        var volume = VolumeOf("restored", isAttached);
        volume.SnapshotId = "snap-1";
        var wanted = Stack.Resource(AwsTypes.Volume, "es-a1-data", "'tags':{'quorum:slot':'es-a1'}");
        var plan = new StackPlan([], 0, false, []) { Creates = [wanted] };
        var volumes = new SlotVolumes(() => Ec2With(volume), Settings, (_, _) => Task.FromResult(true));

        var refusal = await Assert.ThrowsAsync<StageException>(() => volumes.FindVolumesToAdoptAsync(plan, default));

        Assert.Contains($"--snapshot-id {snapshot} ", refusal.Remedy.ToString());
    }

    private static Volume VolumeOf(string id, bool isAttached) => new()
    {
        VolumeId = id,
        Tags = [new("quorum:slot", "es-a1")],
        Attachments = isAttached ? [new() { State = VolumeAttachmentState.Attached }] : [],
    };

    private static IAmazonEC2 Ec2With(params Volume[] volumes) =>
        Scripted.Client<IAmazonEC2>(_ => new DescribeVolumesResponse { Volumes = [.. volumes] });

    private sealed class UnreadableInstances : IInstancePort
    {
        public ValueTask<InstanceSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) => throw new NotSupportedException();

        public ValueTask TerminateAsync(string instanceId, CancellationToken cancellation) => throw new NotSupportedException();
    }
}
