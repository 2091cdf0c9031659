using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Operations.Roll;

/// <summary>
/// Removes an unusable volume from its slot without deleting the volume. <c>ProvisionInfra</c> then creates a new volume.
/// </summary>
internal sealed class VolumeReplacement(CommandRun run, ProvisionedCluster cluster, int slot, bool isConfirmed)
{
    private const string Permissions = "ec2:CreateTags, ec2:DeleteTags, ec2:TerminateInstances, ssm:PutParameter";

    private string Slot => cluster.PresentGoal.Slots[slot].Name;

    public Task<StageOutcome> PreviewAsync(string stage) => AwsFailures.Explain(FailureMessage, Permissions, async () =>
    {
        await RequireSafeAsync();
        var volumes = Words.List(await VolumesAsync());
        return StageOutcome.Planned(stage, $"would remove {volumes} from {Slot}, keep the volume, and terminate the slot's instance");
    });

    public Task<StageOutcome> RunAsync(string stage) => AwsFailures.Explain(FailureMessage, Permissions, async () =>
    {
        // A resumed run must not remove a new volume that the slot received after the interruption.
        var currentVolumes = await VolumesAsync();
        var volumes = currentVolumes.FindAll(volume => run.Work.Resumed?.Goal?.Contains(volume, StringComparison.Ordinal) ?? true);
        Remedy next = $"to create the new volume and start {Slot} on it, run {Advice.ProvisionInfra}";
        if (volumes.Count == 0) return StageOutcome.Unchanged(stage, $"the old volume was already removed from {Slot}").Advising(next);

        await RequireSafeAsync();
        await run.Work.RecordGoalAsync(string.Join('+', volumes));
        await run.Context.Journal.BeginVolumesAsync(volumes, $"removed from {Slot}", run.Cancellation);
        await ForgetNodeIdAsync();
        await TerminateInstanceAsync();

        var replaced = new ReplacedVolumes(() => run.Context.Aws.Ec2, run.Settings);
        foreach (var volume in volumes) await replaced.MarkAsync(volume, Slot, run.Cancellation);
        await run.Context.Deployed.FinishAsync(StepKind.Volumes, run.Cancellation);

        var summary = $"removed {Words.List(volumes)} from {Slot}; the volume is kept with the tag {ReplacedVolumes.Tag}";
        return StageOutcome.Changed(stage, summary).Advising(next)
            .Advising("the old volume is billed until you delete it in the EC2 console; keep it until you know that no data is missing");
    });

    private string FailureMessage => $"The volume could not be removed from slot {Slot}";

    private async Task RequireSafeAsync()
    {
        var currentGoal = cluster.PresentGoal;
        var decision = new WipeDecision(currentGoal, slot);
        var observed = await StartingCopies.AwaitAsync(cluster, now => isConfirmed || decision.IsAllDataElsewhere(now), run.Cancellation);
        var nodes = cluster.Site.Elasticsearch(await cluster.ConnectorAsync(ClusterUse.Deploy, run.Cancellation));
        decision.RequireNotAMember(observed, await nodes.ClusterOfAsync(currentGoal, slot, run.Cancellation));
        if (isConfirmed || decision.WhyItsDataMayBeNeeded(observed) is not { } why) return;

        var confirmCommand = run.Settings.Consent.CommandWithConfirm;
        throw new StageException(
            $"The volume of {Slot} was not replaced: {why}.",
            $"first try to repair the volume: {Advice.Docs("slot-lost")}\n"
                + $"to continue with an empty volume (the old volume is kept): {confirmCommand}");
    }

    private async Task<List<string>> VolumesAsync()
    {
        var all = await run.Context.Aws.Ec2.SlotVolumesAsync(run.Settings.ClusterName, run.Cancellation);
        return [.. all.Where(volume => volume.Tags.Value(TaggedInstances.SlotTag) == Slot).Select(volume => volume.VolumeId)];
    }

    /// <summary>
    /// Deletes the node id that an unfinished roll has recorded for the slot. The roll would otherwise expect the same node to rejoin, but
    /// a new volume starts a new node.
    /// </summary>
    private async Task ForgetNodeIdAsync()
    {
        var (store, currentGoal) = (cluster.Site.Store, cluster.PresentGoal);
        if (await store.ReadRecordAsync(currentGoal, run.Cancellation) is { } record && record.NodeOf(slot) is not null)
            await store.WriteRecordAsync(currentGoal, record.WithoutNodeOf(slot), run.Cancellation);
    }

    /// <summary>Terminates the slot's instance, because a running instance never switches to another volume.</summary>
    private async Task TerminateInstanceAsync()
    {
        var instancePort = new DisconnectedInstances(run.Context).Wrap(cluster.Site.Instances);
        var instances = await instancePort.ReadAsync(cluster.PresentGoal, run.Cancellation);
        foreach (var instance in instances.Slots[slot]) await instancePort.TerminateAsync(instance.Id, run.Cancellation);
    }
}
