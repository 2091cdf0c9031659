using Quorum.Clients.Aws;
using Quorum.Cluster;
using Quorum.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;
using Quorum.Secrets;
using Quorum.Stack.Graph;

namespace Quorum.Roll;

/// <summary>Takes its volume from a slot that cannot use it, and keeps the volume. <c>ProvisionInfra</c> then makes a new one.</summary>
internal sealed class VolumeReplacement(CommandRun run, ProvisionedCluster cluster, int slot, bool isConfirmed)
{
    private const string Rights = "ec2:CreateTags, ec2:DeleteTags, ec2:TerminateInstances, ssm:PutParameter";

    private string Slot => cluster.PresentGoal.Slots[slot].Name;

    public Task<StageOutcome> PreviewAsync(string stage) => AwsFailures.Explain(Failure, Rights, async () =>
    {
        await RequireSafeAsync();
        var volumes = Words.List(await VolumesAsync());
        return StageOutcome.Planned(stage, $"would take {volumes} from {Slot} and keep it, and end the slot's instance");
    });

    public Task<StageOutcome> RunAsync(string stage) => AwsFailures.Explain(Failure, Rights, async () =>
    {
        // A resumed run must leave the volume alone that the slot has got since.
        var present = await VolumesAsync();
        var volumes = present.FindAll(volume => run.Work.Resumed?.Goal?.Contains(volume, StringComparison.Ordinal) ?? true);
        Remedy next = $"{Advice.ProvisionInfra} makes the new volume, and {Slot} then starts on it";
        if (volumes.Count == 0) return StageOutcome.Unchanged(stage, $"{Slot} has given its volume up already").Advising(next);

        await RequireSafeAsync();
        await run.Work.AimAsync(string.Join('+', volumes));
        await ForgetItsNodeAsync();
        await EndItsInstanceAsync();

        var replaced = new ReplacedVolumes(() => run.Context.Aws.Ec2, run.Settings);
        foreach (var volume in volumes) await replaced.MarkAsync(volume, Slot, run.Cancellation);

        var summary = $"{Slot} has given up {Words.List(volumes)}, which is kept with the tag {ReplacedVolumes.Tag}";
        return StageOutcome.Changed(stage, summary).Advising(next).Advising("that volume is billed until you delete it in the EC2 console");
    });

    private string Failure => $"{Slot} could not give its volume up";

    private async Task RequireSafeAsync()
    {
        var present = cluster.PresentGoal;
        var decision = new WipeDecision(present, slot);
        var seen = await StartingCopies.AwaitAsync(cluster, now => isConfirmed || decision.IsAllDataElsewhere(now), run.Cancellation);
        var nodes = cluster.Site.Elasticsearch(await cluster.ConnectorAsync(ClusterUse.Deploy, run.Cancellation));
        decision.RequireNoMember(seen, await nodes.ClusterOfAsync(present, slot, run.Cancellation));
        if (isConfirmed || decision.WhyItsDataMayBeNeeded(seen) is not { } why) return;

        var confirmed = run.Settings.Consent.Confirming;
        throw new StageException(
            $"{Slot} keeps its volume: {why}.",
            $"first try to repair the volume: {Advice.Docs("slot-lost")}\nto go on without its data, which is kept: {confirmed}");
    }

    private async Task<List<string>> VolumesAsync()
    {
        var all = await run.Context.Aws.Ec2.SlotVolumesAsync(run.Settings.ClusterName, run.Cancellation);
        return [.. all.Where(volume => volume.Tags.Value(TaggedInstances.SlotTag) == Slot).Select(volume => volume.VolumeId)];
    }

    /// <summary>The rule same-node of an unfinished roll must not expect the former node.</summary>
    private async Task ForgetItsNodeAsync()
    {
        var (store, present) = (cluster.Site.Store, cluster.PresentGoal);
        if (await store.ReadRecordAsync(present, run.Cancellation) is { } record && record.NodeOf(slot) is not null)
            await store.WriteRecordAsync(present, record.WithoutNodeOf(slot), run.Cancellation);
    }

    /// <summary>An instance keeps the volume that it has found once.</summary>
    private async Task EndItsInstanceAsync()
    {
        var port = new SilentInstances(run.Context).After(cluster.Site.Instances);
        var instances = await port.ReadAsync(cluster.PresentGoal, run.Cancellation);
        foreach (var instance in instances.Slots[slot]) await port.TerminateAsync(instance.Id, run.Cancellation);
    }
}
