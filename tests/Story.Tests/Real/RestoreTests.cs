using Quorum.Commands.Operate;
using Quorum.Commands.Recover;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Snapshots;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>Getting data back, on a cluster that runs.</summary>
internal static class RestoreTests
{
    private const int Documents = 1200;
    private const string Index = "novels", Allocation = "cluster.routing.allocation.enable";

    private static readonly SynchronousProgress<StageProgress> Quiet = new(_ => { });

    public static readonly IReadOnlyList<ContainerTest> All =
    [
        new("restore", "renamed, after a failure, resumed, and whole from a read-only repository: the same checksum", RestoreAsync),
        new("wipe-slot", "after a halted upgrade the slot joins as a new node: green, no document lost", WipeAsync),
    ];

    private static async Task<Sight> RestoreAsync(TestLab lab, CancellationToken cancellation)
    {
        using var context = new StageContext(lab.Settings, SystemClock.Instance);
        var (cluster, client) = (await context.ReadClusterAsync(cancellation), await lab.ClientAsync());
        var original = await FillAsync(lab, Index, cancellation);
        await new SnapshotCommand(SnapshotChecksums: true).RunOnAsync(context, cluster, cancellation: cancellation);
        var beside = RestoreRequest.Read(indices: Index, prefix: "restored-");

        await client.PutSettingsAsync(new Dictionary<string, string?> { [Allocation] = "none" }, cancellation);
        await FailsAsync(RunAsync(beside), Allocation);
        await client.PutSettingsAsync(new Dictionary<string, string?> { [Allocation] = null }, cancellation);
        await FailsAsync(RunAsync(beside, new(_ => throw new TimeoutException("interrupted"))), "interrupted");
        await RunAsync(beside);
        await FailsAsync(RunAsync(RestoreRequest.Read()), "overwrites nothing");
        await new RestoreDrillCommand(Index).RunOnAsync(context, cluster, cancellation: cancellation);

        foreach (var index in await client.IndexSettingsAsync(cancellation))
            if (RestoreSelection.IsUserData(index.Name)) await client.DeleteIndexAsync(index.Name, cancellation);
        var folder = lab.Settings.LocalSnapshotFolder;
        foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            var copy = new FileInfo(Path.Combine(folder, "moved", Path.GetRelativePath(folder, file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }
        var whole = await RunAsync(RestoreRequest.Read(from: "moved/"));
        await RequireAsync(lab, Index, original, cancellation);
        Require((await client.RepositoriesAsync(cancellation)).Count == 1, "the read-only repository is still registered");
        return new(whole.Summary);

        Task<StageOutcome> RunAsync(RestoreRequest request, SynchronousProgress<StageProgress>? progress = null) =>
            RestoreDataCommand.For(request).RunOnAsync(context, cluster, progress, say: Console.WriteLine, cancellation: cancellation);
    }

    private static async Task<Sight> WipeAsync(TestLab lab, CancellationToken cancellation)
    {
        const string broken = TestImages.BrokenVersion, image = TestImages.Broken, index = "poems";
        var (original, client) = (await FillAsync(lab, index, cancellation), await lab.ClientAsync());
        var nodes = await client.NodesAsync(cancellation);
        await TestImages.MakeBrokenAsync(TestImages.Usual, image, cancellation);
        try
        {
            var run = await lab.DeployAsync(cancellation, change: now => now with { ElasticsearchVersion = broken, BaseImage = image });
            Require(run.Roll is { Outcome: "halted", Touched.Count: 1 }, $"it ended otherwise: {run.Ended?.Message ?? "well"}");
            using var context = new StageContext(lab.Settings, SystemClock.Instance);
            var wiped = await new WipeSlotCommand(run.Roll!.Touched[0]).RollOnAsync(
                context, await context.ReadClusterAsync(cancellation), cancellation: cancellation);
            var fresh = (await client.NodesAsync(cancellation)).ExceptBy(nodes.Select(node => node.Id), node => node.Id);
            Require(fresh.Select(node => node.Name).SequenceEqual(run.Roll.Touched), "the slot is not the one new node");
            await RequireAsync(lab, index, original, cancellation);
            return new(wiped.Outcome.Summary);
        }
        finally
        {
            await TestImages.RemoveAsync(image);
        }
    }

    private static async Task<IndexDigest> FillAsync(TestLab lab, string index, CancellationToken cancellation)
    {
        var client = await lab.ClientAsync();
        await client.CreateIndexAsync(index, shards: 3, replicas: 1, cancellation);
        await client.BulkCreateAsync(
            index, Enumerable.Range(1, Documents).Select(n => KeyValuePair.Create($"{n}", $$"""{"pages":{{n}}}""")), cancellation);
        return await IndexDigest.ReadUpToAsync(client, index, Documents, cancellation);
    }

    private static async Task RequireAsync(TestLab lab, string index, IndexDigest original, CancellationToken cancellation)
    {
        var client = await lab.ClientAsync();
        var found = await IndexDigest.ReadAsync(client, index, cancellation);
        Require(found == original && found.Count == Documents, $"{index} has {found}, and had {original}");
        Require((await client.HealthAsync(cancellation)).Status == HealthStatus.Green, "the cluster is not green");
    }

    private static async Task FailsAsync(Task run, string words)
    {
        await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var told = run.Exception?.InnerException?.Message ?? "it succeeded";
        Require(told.Contains(words, StringComparison.Ordinal), $"expected a failure with \"{words}\": {told}");
    }
}
