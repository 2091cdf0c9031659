using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// The shards of an index that have no primary, and whether they may still recover without a snapshot. A repair checks this again just
/// before it overwrites the index, because a node with newer data may have rejoined in the meantime.
/// </summary>
/// <param name="AbsentSlots">The slots that are not in the cluster.</param>
internal sealed record LostShards(string Index, IReadOnlyList<PrimaryDiagnosis> Diagnoses, IReadOnlyList<string> AbsentSlots)
{
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromMinutes(1);

    public int[] ShardNumbers => [.. Diagnoses.Select(search => search.Shard)];

    public List<PrimaryDiagnosis> WithStaleCopies => [.. Diagnoses.Where(search => search.StaleCopyNode is not null)];

    /// <summary>
    /// Reads the lost shards. Waits while Elasticsearch is still searching for shard copies, as it does after a node joins or an index
    /// opens.
    /// </summary>
    public static async Task<LostShards> ReadAsync(RepairContext context, string index, CancellationToken cancellation)
    {
        var diagnoses = new List<PrimaryDiagnosis>();
        var wait = context.CreateWait($"Elasticsearch to find shard copies of {index}", SearchTimeout);
        await foreach (var _ in wait.PollsAsync(cancellation))
        {
            diagnoses.Clear();
            var primaries = await context.PrimariesAsync(index, cancellation);
            foreach (var primary in primaries.Where(copy => !copy.Serves))
                diagnoses.Add(await context.Client.DiagnosePrimaryAsync(index, primary.Shard, cancellation));

            if (!diagnoses.Exists(search => search.IsUndecided)) break;
        }

        var nodes = await context.Client.NodesAsync(cancellation);
        return new(index, diagnoses, [.. context.Slots.Except(nodes.Select(node => node.Name))]);
    }

    /// <returns>The reason why a shard may still recover without a restore, or null if no shard can.</returns>
    public Problem? WhyStillRecoverable()
    {
        if (Diagnoses.Count > 0 && AbsentSlots.Count > 0)
            return new(
                $"Quorum does not restore {this}, because its data may be on a slot that is not in the cluster: "
                    + $"{Words.ShortList(AbsentSlots)}",
                $"find out how to recover the slot with {Advice.Status}\nif the slot cannot be recovered: {Advice.Docs("red")}");

        var recoverable = Diagnoses.FirstOrDefault(search => !search.IsLost);
        if (recoverable is null) return null;

        return new(
            $"Quorum does not restore {Index}[{recoverable.Shard}], because a node may still have newer data than the snapshot. "
                + $"The shard is unavailable for this reason: {recoverable.Why}",
            $"check the shard's state with {Advice.Status}\nsee {Advice.Docs("red")}");
    }

    public override string ToString() => UnfinishedRepair.Label(Index, ShardNumbers);
}
