using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Base.Stack;

/// <summary>Returns true when the nodes outside these slots have a master, and a started copy of every shard.</summary>
internal delegate Task<bool> SlotLossCheck(IReadOnlyCollection<string> slots, CancellationToken cancellation);

/// <summary>
/// Checks the account for an existing volume before a plan creates a slot's volume. A slot finds its volume by tags, and cannot start if
/// two volumes match.
/// </summary>
internal sealed class SlotVolumes(Func<IAmazonEC2> ec2, QuorumSettings settings, SlotLossCheck canLoseSlots)
{
    /// <returns>The existing volumes to adopt instead of creating new volumes, each with its id.</returns>
    /// <exception cref="StageException">Some volumes require a decision by the user. The message lists them all.</exception>
    public async Task<List<GraphResource>> FindVolumesToAdoptAsync(StackPlan plan, CancellationToken cancellation)
    {
        var wanted = plan.Creates.Where(resource => resource.Type == AwsTypes.Volume && resource.Tag(SlotTag) is not null).ToList();
        if (wanted.Count == 0) return [];

        var all = await ec2().RequireSlotVolumesAsync(settings.ClusterName, cancellation);
        var bySlot = all.Where(volume => volume.State?.Value is not ("deleting" or "deleted")).ToLookup(each => each.Tags.Value(SlotTag));
        var candidates = wanted.Select(resource => new Candidate(resource, [.. bySlot[resource.Tag(SlotTag)]])).ToList();
        candidates.RemoveAll(candidate => candidate.Volumes.Count == 0);

        RequireImportable(candidates);
        await RequireConsentToOldDataAsync(candidates, cancellation);
        return candidates.ConvertAll(candidate => candidate.Wanted with { Id = candidate.Volumes[0].VolumeId });
    }

    private void RequireImportable(List<Candidate> candidates)
    {
        var incompatible = candidates.FindAll(each => each.Incompatibility is not null);
        if (incompatible.Count == 0) return;

        var lines = incompatible.Select(each => $"{Environment.NewLine}  {each.Slot}: {each.Incompatibility}");
        throw new StageException(
            "The stack update was refused. These EBS volumes are tagged as a slot's data volume, "
                + $"but Quorum cannot import them into the Pulumi stack:{string.Concat(lines)}",
            $"{string.Join('\n', incompatible.SelectMany(RemedyStepsFor))}\nthen {Advice.Rerun}\nsee also {Advice.Docs("stack")}");
    }

    private IEnumerable<string> RemedyStepsFor(Candidate candidate)
    {
        if (candidate.Volumes is not [var volume])
        {
            yield return $"remove the slot tag from each volume that {candidate.Slot} must not use: "
                + $"{DuplicateVolumes.UntagCommand(["VOLUME"], settings.Region)}";
            yield break;
        }

        // To change a volume's zone or encryption, the user must recreate it from an EBS snapshot. Suggest the snapshot that the volume was
        // created from, unless the volume is attached and may therefore hold newer data.
        var snapshot = volume.IsAttached() ? null : candidate.Snapshot;
        if (snapshot is null)
            yield return "take a snapshot of the volume, wait until it completes, and use its id as SNAPSHOT below: "
                + ShellCommand.Of($"aws ec2 create-snapshot --volume-id {volume.VolumeId} --region {settings.Region}");

        var wanted = candidate.Wanted;
        string[] keyArguments = wanted.Text("kmsKeyId") is ['a', 'r', 'n', ..] arn ? ["--kms-key-id", arn] : [];
        var tags = ((string[])["Name", ClusterTag, SlotTag]).Select(tag => $"{{Key={tag},Value={wanted.Tag(tag)}}}");
        var zone = wanted.Text("availabilityZone");
        var create = ShellCommand.Of($"aws ec2 create-volume --snapshot-id {snapshot ?? "SNAPSHOT"} --availability-zone {zone}")
            .With(["--encrypted", .. keyArguments, "--volume-type", "gp3"])
            .With("--tag-specifications", $"ResourceType=volume,Tags=[{string.Join(',', tags)}]")
            .With("--region", settings.Region);
        yield return $"recreate the volume from its EBS snapshot, with the zone and encryption that {candidate.Slot} needs: {create}";
        yield return "only then untag the original volume (if you untag it earlier, the slot gets an empty volume): "
            + $"{DuplicateVolumes.UntagCommand([volume.VolumeId], settings.Region)}";
    }

    /// <summary>
    /// Requires consent before adopting a volume restored from an EBS snapshot. The restored node keeps its id, so the cluster accepts its
    /// outdated shard copies if no other copies exist.
    /// </summary>
    private async Task RequireConsentToOldDataAsync(List<Candidate> candidates, CancellationToken cancellation)
    {
        var restored = candidates.FindAll(each => each.Snapshot is not null);
        var withoutConsent = restored.FindAll(each => !settings.Consent.AllowsThisRun(each.ConsentName));
        if (withoutConsent.Count == 0 || await canLoseSlots(restored.ConvertAll(each => each.Slot), cancellation)) return;

        var lines = "";
        foreach (var each in withoutConsent)
        {
            var takenAt = await SnapshotTimeAsync(each.Snapshot!, cancellation);
            lines +=
                $"{Environment.NewLine}  {each.Slot}: {each.Volumes[0].VolumeId} was restored from {each.Snapshot}, taken at {takenAt}";
        }

        throw new StageException(
            "The stack update was refused, because using a volume that was restored from an EBS snapshot could lose data. "
                + "Quorum cannot confirm that the rest of the cluster has a master and every primary shard. "
                + $"A shard with no other copy would lose everything that was written after the snapshot:{lines}",
            $"if the other slots can be recovered, recover them first; to see what they need, run {Advice.Status}\n"
                + $"to continue with the data from the snapshot: "
                + $"{settings.Consent.CommandWithAllow(withoutConsent.Select(each => each.ConsentName))}");
    }

    // The snapshot may have been deleted since the volume was restored.
    private Task<string> SnapshotTimeAsync(string snapshot, CancellationToken cancellation)
    {
        const string unknown = "an unknown time";
        return AwsFailures.OrElse(_ => unknown, async () =>
        {
            var request = new DescribeSnapshotsRequest { Filters = [new("snapshot-id", [snapshot])] };
            var response = await AwsFailures.Classify(snapshot, () => ec2().DescribeSnapshotsAsync(request, cancellation), cancellation);
            return response.Snapshots is [{ StartTime: { } start }] ? $"{start.ToUniversalTime():yyyy-MM-dd HH':'mm} UTC" : unknown;
        });
    }

    /// <param name="Volumes">The volumes in the account that have the slot's tags.</param>
    private sealed record Candidate(GraphResource Wanted, List<Volume> Volumes)
    {
        public string Slot => Wanted.Tag(SlotTag)!;

        public string? Snapshot => Volumes[0].SnapshotId is [_, ..] id ? id : null;

        public string ConsentName => $"restored-{Wanted.Name}";

        /// <summary>
        /// The reason why the EBS volume cannot be imported into the Pulumi stack, or null if it can. Its zone and KMS key must match the
        /// slot's configuration, or Pulumi would replace it with an empty volume.
        /// </summary>
        public string? Incompatibility => Volumes switch
        {
            [_, _, ..] => $"{string.Join(" and ", Volumes.Select(volume => volume.VolumeId))} each have this slot's tags",
            [var onlyVolume] when Wanted.Text("availabilityZone") is { } zone && onlyVolume.AvailabilityZone != zone =>
                $"{onlyVolume.VolumeId} is in {onlyVolume.AvailabilityZone}, but the slot is in {zone}",
            [{ Encrypted: not true } onlyVolume] => $"{onlyVolume.VolumeId} is not encrypted",
            [{ KmsKeyId: { } actualKey } onlyVolume] when Wanted.Text("kmsKeyId") is ['a', 'r', 'n', ..] key && actualKey != key =>
                $"{onlyVolume.VolumeId} is encrypted with {actualKey}, but the cluster uses {key}",
            _ => null,
        };
    }
}
