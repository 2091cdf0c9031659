using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;

namespace Quorum.Features.Declarations.Indices;

/// <summary>The unfinished restores, repairs and moves. Their indices are missing or blocked on purpose, and belong to them.</summary>
/// <param name="Indices">The indices that a move has copied, or that a repair works on.</param>
internal sealed record UnfinishedRecoveries(IReadOnlyList<WorkRecord> Commands, IReadOnlyList<string> Indices)
{
    public static async Task<UnfinishedRecoveries> ReadAsync(ProvisionedCluster cluster, LiveIndices live, CancellationToken cancellation)
    {
        var context = cluster.Context;
        var reading = context.UnfinishedWorkStore.ReadAsync(cancellation);
        var uuid = await context.Store.ReadBootstrappedAsync(cancellation) ?? "";
        var repairs = await new RepairStore(context.Aws.Ssm, cluster.Infra.ParameterPath, uuid).ReadAsync(live.IsTaken, cancellation);
        var commands = (await reading ?? [])
            .Where(work => work.Command is "RestoreData" or "MoveIn" && work.ValueOf("--restore-prefix") is null);
        var copies = UnfinishedMove.FindIn(live.Indices.Values)?.Indices ?? [];
        return new([.. commands], [.. copies, .. repairs.Open.Select(repair => repair.Index)]);
    }

    public bool Include(string alias, IndexRecord? record)
    {
        // Nothing tells which of the indices that are still to come will bring the alias.
        if (record is { IsPending: true }) return Commands.Count + Indices.Count > 0;

        return Indices.Any(IsNameOfIt) || Commands.Where(work => work.Command == "RestoreData").SelectMany(PatternsOf).Any(IsNameOfIt);

        bool IsNameOfIt(string pattern) => RestoreSelection.Matches(pattern, alias)
            || (record is null ? IndexRecord.IsVersionOf(alias, pattern) : RestoreSelection.Matches(pattern, record.Index));
    }

    private static string[] PatternsOf(WorkRecord restore) =>
        JoinedNames.Split(restore.ValueOf("--restore-indices")) ?? (restore.ValueOf("--restore-features") is null ? ["*"] : []);
}
