using Quorum.Stories.BadDays;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Stories.Real.Seeds;

/// <summary>
/// An incident that is generated from a random seed. The test writes, snapshots and changes many kinds of indices, and then destroys a
/// volume. It follows only Quorum's printed advice, and reads all data back to check the restore.
/// </summary>
/// <remarks>The seed determines everything except shard allocation, which Elasticsearch decides.</remarks>
internal sealed class RestoreSeed(int seed, Lab lab)
{
    public const string Promise =
        "a volume is lost among indices of many kinds: the printed commands make nothing worse";

    private const int MostShown = 12;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Creates the end-to-end test for the seeds. The test leaves empty data streams behind, so only another seed's test can reuse its
    /// cluster.
    /// </summary>
    public static EndToEndTest TrialOf(string name, params int[] seeds) => new(name, Promise, async lab =>
    {
        var seen = new List<string>();
        foreach (var seed in seeds) seen.Add(await new RestoreSeed(seed, lab).RunAsync());
        return new(string.Join("; ", seen));
    });

    private async Task<string> RunAsync()
    {
        lab.Begin(Limit);
        var slots = await lab.OnClusterAsync(cluster => Task.FromResult(cluster.Infra.Slots));
        var victim = seed % slots.Count;
        using var client = await PlainClient.OpenAsync(lab, (victim + 1) % slots.Count);
        var history = new SeededHistory(lab, client, seed, slots[victim].Name);
        try
        {
            await history.LiveAsync();
            return await RecoverDataAsync(client, history);
        }
        catch (Exception broken)
        {
            var version = lab.Settings.ElasticsearchVersion;
            var trials = version == Lab.NextMajor ? $"restore-seed-{seed}+on-9.5" : $"restore-seed-{seed}";
            throw new GuaranteeViolatedException(
                $"seed {seed} on {version}; replay it with ./build.sh TestContainers --trials {trials}\n"
                    + $"{(broken is GuaranteeViolatedException ? broken.Message : broken)}\n"
                    + string.Join('\n', history.Indices));
        }
        finally
        {
            // A cleanup error must not hide this seed's result. Any leftovers make the next seed fail at its start.
            lab.Begin(Limit);
            await history.ClearAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<string> RecoverDataAsync(PlainClient client, SeededHistory history)
    {
        var lost = await client.LostShardsAsync();
        var laws = new RestoreProperties(lab, client, history, lost);
        var damaged = history.Before.Keys
            .Where(name => lost.Exists(shard => shard.StartsWith($"{name}[", StringComparison.Ordinal)));
        var busy = new BusyClient(lab, client, [.. damaged.Where(name => name[0] != '.')]);
        var loss = Day("loss") with
        {
            SetUp = _ => Task.Run(busy.Start),
            IsForgetful = seed % 3 == 2,
            BeforeEach = (_, command) => laws.BeforeAsync(command),
            Afterwards = async _ =>
            {
                await busy.StopAsync();
                await laws.JudgeEndAsync(busy);
            },
        };
        try
        {
            await loss.RunAsync(lab);
        }
        finally
        {
            await busy.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var deleted = await RestoreDeletedAsync(client, history, laws);
        Require(laws.Broken is [], string.Join('\n', laws.Broken.Take(MostShown)));

        var fates = laws.Fates.CountBy(fate => fate).Select(fate => $"{fate.Value} {fate.Key}");
        return $"seed {seed}: {history.Before.Count} indices, {lost.Count} shards lost ({string.Join(", ", fates)}), "
            + $"{busy.Acknowledged.Count} writes meanwhile"
            + (deleted is null ? "" : $", {deleted} deleted and restored");
    }

    /// <summary>Deletes and restores an index whose alias has moved to another index since the snapshot.</summary>
    /// <returns>Null when the seed has no such index.</returns>
    private async Task<string?> RestoreDeletedAsync(PlainClient client, SeededHistory history, RestoreProperties laws)
    {
        var name = history.Indices
            .Find(index => index is { Naming: Naming.MovedAlias or Naming.RolledOver, IsYoung: false })?.First;
        if (name is null || laws.Broken.Count > 0) return null;

        var deletion = Day("deletion") with
        {
            SetUp = _ => client.SendAsync("DELETE", $"/{name}"),
            Begins = $"RestoreData --restore-indices {name}",
            Afterwards = _ => laws.JudgeRestoredAsync(name),
        };
        await deletion.RunAsync(lab);
        return name;
    }

    private FailureScenario Day(string part) => new($"seed-{seed}-{part}", Promise, _ => Task.CompletedTask) { Documents = [] };
}
