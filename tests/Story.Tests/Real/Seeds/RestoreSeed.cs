using Quorum.Stories.BadDays;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real.Seeds;

/// <summary>
/// A bad day that a seed makes up. Indices of many kinds are written, saved and changed, and a volume is lost. Somebody
/// follows only what is printed, and the laws of getting data back are checked by reading everything.
/// </summary>
/// <remarks>The seed fixes all but the places of the shards, which Elasticsearch chooses.</remarks>
internal sealed class RestoreSeed(int seed, Lab lab, string repository)
{
    public const string Promise =
        "a volume is lost among indices of many kinds: the printed commands make nothing worse";

    private const int MostShown = 12;

    private static readonly int[] Fixed = [1, 2];

    /// <summary>It leaves empty data streams behind, so it is the last of its sequence.</summary>
    public static readonly ContainerTest OnSharedCluster = new("restore-seeds", Promise, PlayFixedAsync);

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public async Task<string> PlayAsync(CancellationToken cancellation)
    {
        lab.Begin(Limit);
        var slots = await lab.OnClusterAsync(cluster => Task.FromResult(cluster.Infra.Slots));
        var victim = seed % slots.Count;
        using var client = await PlainClient.OpenAsync(lab, (victim + 1) % slots.Count);
        var history = new SeededHistory(lab, client, seed, slots[victim].Name);
        try
        {
            await history.LiveAsync();
            return await GetDataBackAsync(client, history, cancellation);
        }
        catch (Exception broken) when (!cancellation.IsCancellationRequested)
        {
            var version = lab.Settings.ElasticsearchVersion;
            var trials = version == TestLab.NextMajor ? $"restore-seed-{seed}+on-9.5" : $"restore-seed-{seed}";
            throw new PromiseBrokenException(
                $"seed {seed} on {version}; replay it with ./build.sh TestContainers --trials {trials}\n"
                    + $"{(broken is PromiseBrokenException ? broken.Message : broken)}\n"
                    + string.Join('\n', history.Indices));
        }
        finally
        {
            // What cannot be cleared fails the next seed's start, and must not hide this one's result.
            lab.Begin(Limit);
            await history.ClearAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<Sight> PlayFixedAsync(TestLab shared, CancellationToken cancellation)
    {
        await using var lab = Lab.Beside(shared, cancellation);
        var seen = new List<string>();
        foreach (var seed in Fixed)
            seen.Add(await new RestoreSeed(seed, lab, shared.Repository).PlayAsync(cancellation));
        return new(string.Join("; ", seen));
    }

    private async Task<string> GetDataBackAsync(
        PlainClient client, SeededHistory history, CancellationToken cancellation)
    {
        var lost = await client.LostShardsAsync();
        var laws = new RestoreLaws(lab, client, history, lost);
        var damaged = history.Before.Keys
            .Where(name => lost.Exists(shard => shard.StartsWith($"{name}[", StringComparison.Ordinal)));
        var busy = new BusyClient(lab, client, [.. damaged.Where(name => name[0] != '.')]);
        var loss = Day("loss") with
        {
            SetUp = _ => Task.Run(busy.Start, cancellation),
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
            await loss.PlayAsync(lab, repository, cancellation);
        }
        finally
        {
            await busy.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var deleted = await RestoreDeletedAsync(client, history, laws, cancellation);
        Require(laws.Broken is [], string.Join('\n', laws.Broken.Take(MostShown)));

        var fates = laws.Fates.CountBy(fate => fate).Select(fate => $"{fate.Value} {fate.Key}");
        return $"seed {seed}: {history.Before.Count} indices, {lost.Count} shards lost ({string.Join(", ", fates)}), "
            + $"{busy.Acknowledged.Count} writes meanwhile"
            + (deleted is null ? "" : $", {deleted} deleted and restored");
    }

    /// <summary>Deletes a saved index whose alias has gone on to another, and asks for it back.</summary>
    /// <returns>Null when the seed has no such index.</returns>
    private async Task<string?> RestoreDeletedAsync(
        PlainClient client, SeededHistory history, RestoreLaws laws, CancellationToken cancellation)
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
        await deletion.PlayAsync(lab, repository, cancellation);
        return name;
    }

    private BadDay Day(string part) => new($"seed-{seed}-{part}", Promise, _ => Task.CompletedTask) { Documents = [] };
}
