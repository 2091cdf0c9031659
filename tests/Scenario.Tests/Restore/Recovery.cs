using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Restore;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Snapshots;

namespace Quorum.Scenarios.Restore;

/// <summary>Helpers that run RestoreData and WipeSlot inside the test process.</summary>
internal static class Recovery
{
    /// <summary>Returns a progress handler that cancels the command when it reports the given step.</summary>
    public static SynchronousProgress<StageProgress> CancelsAt(string item, string? state = null) => new(step =>
    {
        if (step.Item == item && (state ?? step.State) == step.State) throw new OperationCanceledException();
    });

    public static Task<StageOutcome> RestoreAsync(
        this Lab lab, string[] arguments, QuorumSettings? settings = null, IProgress<StageProgress>? progress = null)
    {
        var request = RestoreRequest.Read(
            OptionValue("Snapshot"), OptionValue("Indices"), OptionValue("Features"), OptionValue("Prefix"), OptionValue("From"));
        var command = RestoreDataCommand.For(request) with { Confirm = Page.Given(arguments, "Confirm") };
        return lab.OnClusterAsync((context, cluster) => command.RunOnAsync(context, cluster, progress), settings);

        string? OptionValue(string name) => Page.Given(arguments, $"Restore{name}");
    }

    public static Task<StageRun<RolledCluster>> WipeAsync(
        this Lab lab, string slot, IProgress<StageProgress>? progress = null) =>
        lab.OnClusterAsync(
            (context, cluster) => new WipeSlotCommand(slot).RollOnAsync(context, cluster, progress));

    /// <summary>Copies the snapshot repository into a subfolder, where the copy acts as another cluster's repository.</summary>
    /// <returns>The folder's path.</returns>
    public static string CopySnapshots(this Lab lab, string folder)
    {
        var copy = Path.Combine(lab.Settings.LocalSnapshotFolder, folder);
        Lab.CopyFolder(lab.Settings.LocalSnapshotFolder, copy);
        return copy;
    }

    /// <summary>Creates an index with documents.</summary>
    public static async Task<IndexDigest> FillAsync(this Lab lab, string index, int count = 12)
    {
        await lab.CreateIndexAsync(index, shards: 2);
        var documents = Enumerable.Range(1, count).Select(n => KeyValuePair.Create($"{n}", $$"""{"text":"{{index}} volume {{n}}"}"""));
        await (await lab.ClientAsync()).BulkCreateAsync(index, documents, default);
        var digest = await lab.DigestAsync(index);
        Assert.Equal(count, digest.Count);
        return digest;
    }

    public static Task<IndexDigest> DigestAsync(this Lab lab, string index, QuorumSettings? settings = null) =>
        lab.OnClusterAsync(
            async (_, cluster) =>
                await IndexDigest.ReadUpToAsync(await cluster.ClientAsync(ClusterUse.Admin, default), index, 10_000, default),
            settings);
}
