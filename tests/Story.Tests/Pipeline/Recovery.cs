using Quorum.Commands.Recover;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Snapshots;

namespace Quorum.Pipeline.Tests;

/// <summary>RestoreData and WipeSlot in this process.</summary>
internal static class Recovery
{
    /// <summary>Ends the run when it reports this step.</summary>
    public static SynchronousProgress<StageProgress> EndsAt(string item, string? state = null) => new(step =>
    {
        if (step.Item == item && (state ?? step.State) == step.State) throw new OperationCanceledException();
    });

    public static Task<StageOutcome> RestoreAsync(
        this Lab lab, string[] arguments, QuorumSettings? settings = null, IProgress<StageProgress>? progress = null)
    {
        var request = RestoreRequest.Read(Given("Snapshot"), Given("Indices"), Given("Features"), Given("Prefix"), Given("From"));
        var command = RestoreDataCommand.For(request) with { Confirm = Page.Given(arguments, "Confirm") };
        return lab.OnClusterAsync((context, cluster) => command.RunOnAsync(context, cluster, progress), settings);

        string? Given(string name) => Page.Given(arguments, $"Restore{name}");
    }

    public static Task<StageRun<RolledCluster>> WipeAsync(
        this Lab lab, string slot, IProgress<StageProgress>? progress = null) =>
        lab.OnClusterAsync(
            (context, cluster) => new WipeSlotCommand(slot).RollOnAsync(context, cluster, progress));

    /// <summary>Makes an index of 12 documents.</summary>
    public static async Task<IndexDigest> FillAsync(this Lab lab, string index)
    {
        await lab.CreateIndexAsync(index, shards: 2);
        var documents = Enumerable.Range(1, 12).Select(n => KeyValuePair.Create($"{n}", $$"""{"text":"{{index}} volume {{n}}"}"""));
        await (await lab.ClientAsync()).BulkCreateAsync(index, documents, default);
        var digest = await lab.DigestAsync(index);
        Assert.Equal(12, digest.Count);
        return digest;
    }

    public static Task<IndexDigest> DigestAsync(this Lab lab, string index, QuorumSettings? settings = null) =>
        lab.OnClusterAsync(
            async (_, cluster) =>
                await IndexDigest.ReadUpToAsync(await cluster.ClientAsync(ClusterUse.Admin, default), index, 100, default),
            settings);
}
