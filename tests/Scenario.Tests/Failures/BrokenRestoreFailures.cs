using System.Text.Json;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Choice;
using static Quorum.Scenarios.Failures.LostShardFailures;
using static Quorum.Scenarios.Failures.WatchedIndex;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios that begin with an interrupted restore.</summary>
internal static class BrokenRestoreFailures
{
    private const string TemporaryCopy = $"quorum-refill-{Notes}";

    public static readonly FailureScenario[] All =
    [
        new("old-record", "a record has outlived its restore, and the index loses a shard", async lab =>
        {
            await LeaveStaleRecordAsync(lab);
            await LoseShardAsync(lab, new(lab, Notes));
        })
        {
            OnRealNodes = true,
            FinalChecks = async lab =>
            {
                await new WatchedIndex(lab, Notes).RequireDocumentsAsync(lostShardState: BeforeLoss);
                Require(await ReadRecordAsync(lab) == "none", "the old record is still open");
            },
        },
        new("old-record-deleted", "a record has outlived its restore, and the index is deleted", async lab =>
        {
            await LeaveStaleRecordAsync(lab);
            await new WatchedIndex(lab, Notes).RecordBeforeLossAsync();
            await lab.SendAsync("DELETE", $"/{Notes}");
        })
        {
            FirstCommand = LostShardFailures.Restore,
            FinalChecks = lab => new WatchedIndex(lab, Notes).RequireDocumentsAsync(lostShardState: BeforeLoss),
        },
        new("broken-refill", "a refill ends early twice, while a client writes and another restore runs", async lab =>
        {
            await CreateAndSnapshotNotesAsync(lab);
            await ChangeAndLoseShardAsync(lab);

            const string confirmedRestore = $"{LostShardFailures.Restore} --confirm {Lab.ClusterName}";
            Require(!(await lab.RunAsync(confirmedRestore, interruptAt: "refilling")).Succeeded, "it was not interrupted");
            await new WatchedIndex(lab, Notes).RequireSameDefinitionAsync();
            await lab.MustAsync("Status");

            // Interrupt the second run after Elasticsearch has replaced the index, but before Quorum verifies the index.
            Require(!(await lab.RunAsync(confirmedRestore, interruptAt: " notes[0,1,2]")).Succeeded, "it was not interrupted");
            await RequireWritesBlockedAsync(lab);
            await lab.MustAsync($"RestoreData --restore-indices {Lab.Books} --restore-prefix old-");
            await lab.GetAsync($"/{TemporaryCopy}/_count");
        })
        {
            OnRealNodes = true,
            ExpectedOutput = ["problem: .*(restore of notes|RestoreData).* is not finished", @"Finish the repair of notes\["],
            FinalChecks = RequireRepairedAsync,
        },
        new("released-refill", "an earlier release died in a refill, and a client has written since", SimulateInterruptedRepairAsync)
        {
            OnRealNodes = true,
            ExpectedOutput = ["problem: the restore of notes is not finished"],
            FinalChecks = async lab =>
            {
                await new WatchedIndex(lab, Notes).RequireDocumentsAsync();
                await new WatchedIndex(lab, Notes).RequireSameDefinitionAsync();
            },
        },
    ];

    /// <summary>Takes two snapshots, and leaves a stale restore record for the first snapshot in an earlier release's format.</summary>
    private static async Task LeaveStaleRecordAsync(Lab lab)
    {
        var notes = await CreateAndSnapshotNotesAsync(lab);
        await WriteLegacyRecordAsync(lab, shardsToRefill: []);
        await notes.ChangeDocumentsAsync();
        await notes.RecordDocumentsAsync(BeforeLoss);
        await lab.MustAsync("Snapshot");
    }

    /// <summary>
    /// Reproduces an earlier release's interrupted repair: restores the temporary copy, writes the record, allocates empty shards and
    /// writes one document.
    /// </summary>
    private static async Task SimulateInterruptedRepairAsync(Lab lab)
    {
        var notes = await CreateAndSnapshotNotesAsync(lab);
        await ChangeAndLoseShardAsync(lab);

        var client = await lab.ClientAsync();
        var copies = await client.ShardsAsync(lab.Cancellation);
        int[] lost = [.. copies.Where(copy => copy.Index == Notes && !copy.Serves).Select(copy => copy.Shard)];
        var snapshot = await SnapshotOfNotesAsync(lab);
        await client.RestoreAsync("quorum", snapshot, new([Notes], TemporaryCopy), lab.Cancellation);
        await WriteLegacyRecordAsync(lab, new() { [Notes] = lost });
        foreach (var shard in lost)
            await lab.SendAsync("POST", "/_cluster/reroute?metric=none", $$$"""
                {"commands":[{"allocate_empty_primary":
                  {"index":"notes","shard":{{{shard}}},"node":"es-a1","accept_data_loss":true}}]}
                """);
        await lab.SendAsync("GET", "/_cluster/health?wait_for_status=green&timeout=60s");

        // The repair must keep this write. It is newer than the snapshot, although its version number is lower.
        var id = notes.IdsOfFirstShard(AtSnapshot).Select(int.Parse).First(id => id % 5 != 0);
        await notes.WriteAsync(id, id, version: 2);
        await notes.UpdateRecordedAsync(AtSnapshot, $"{id}");

        await lab.MustAsync("Snapshot");
        await lab.MustAsync($"RestoreData --restore-indices {Lab.Books} --restore-prefix old-");
        await lab.GetAsync($"/{TemporaryCopy}/_count");
    }

    private static async Task RequireWritesBlockedAsync(Lab lab)
    {
        try
        {
            await lab.SendAsync("PUT", $"/{Notes}/_doc/1?timeout=1s", "{}");
        }
        catch (ElasticsearchException refused) when (refused.Type == "cluster_block_exception")
        {
            return;
        }

        throw new GuaranteeViolatedException("a client could write in the middle of the refill");
    }

    private static async Task<string> SnapshotOfNotesAsync(Lab lab)
    {
        var snapshots = await (await lab.ClientAsync()).SnapshotsAsync("quorum", lab.Cancellation);
        return snapshots.Single(snapshot => snapshot.Indices.Contains(Notes)).Snapshot;
    }

    private static async Task WriteLegacyRecordAsync(Lab lab, Dictionary<string, int[]> shardsToRefill)
    {
        var uuid = (await lab.GetAsync("/"))["cluster_uuid"];
        var record = JsonSerializer.Serialize(new
        {
            Request = $"{uuid} {RestoreRequest.Read(indices: Notes).Key}",
            Snapshot = await SnapshotOfNotesAsync(lab),
            Placement = new { },
            Undo = (string?)null,
            HasState = false,
            Refilling = shardsToRefill,
        });

        using var aws = new AwsClients(lab.Settings, lab.Clock);
        await aws.Ssm.WriteAsync(RecordName(lab), record, overwrite: true, lab.Cancellation);
    }

    private static async Task<string?> ReadRecordAsync(Lab lab)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        return (await aws.Ssm.FindAsync(RecordName(lab), lab.Cancellation))?.Value;
    }

    private static string RecordName(Lab lab) => $"{lab.Settings.ParameterPath}/roll/restore";
}
