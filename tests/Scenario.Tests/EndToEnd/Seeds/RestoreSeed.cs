using Quorum.Scenarios.Failures;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Seeds;

/// <summary>
/// An incident that is generated from a random seed. The test writes, snapshots and changes many kinds of indices, and then destroys a
/// volume. It follows only Quorum's printed advice, and reads all data back to check the restore.
/// </summary>
/// <remarks>The seed determines everything except shard allocation, which Elasticsearch decides.</remarks>
internal sealed class RestoreSeed(int seed, Lab lab)
{
    public const string Description =
        "a volume is lost among indices of many kinds: the printed commands make nothing worse";

    private const int MaxShown = 12;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Creates the end-to-end test for the seeds. The test leaves empty data streams behind, so only another seed's test can reuse its
    /// cluster.
    /// </summary>
    public static EndToEndTest CreateTest(string name, params int[] seeds) => new(name, Description, async lab =>
    {
        var summaries = new List<string>();
        foreach (var seed in seeds) summaries.Add(await new RestoreSeed(seed, lab).RunAsync());
        return new(string.Join("; ", summaries));
    });

    private async Task<string> RunAsync()
    {
        lab.BeginScenario(TimeLimit);
        var slots = await lab.OnClusterAsync(cluster => Task.FromResult(cluster.Infra.Slots));
        var lostSlotIndex = seed % slots.Count;
        using var client = await PlainClient.OpenAsync(lab, (lostSlotIndex + 1) % slots.Count);
        var history = new SeededHistory(lab, client, seed, slots[lostSlotIndex].Name);
        try
        {
            await history.SimulateAsync();
            return await RecoverDataAsync(client, history);
        }
        catch (Exception failure)
        {
            var version = lab.Settings.ElasticsearchVersion;
            var testNames = version == Lab.NextMajor ? $"restore-seed-{seed}+on-9.5" : $"restore-seed-{seed}";
            throw new GuaranteeViolatedException(
                $"seed {seed} on {version}; replay it with ./build.sh TestContainers --trials {testNames}\n"
                    + $"{(failure is GuaranteeViolatedException ? failure.Message : failure)}\n"
                    + string.Join('\n', history.Indices));
        }
        finally
        {
            // A cleanup error must not hide this seed's result. Any leftovers make the next seed fail at its start.
            lab.BeginScenario(TimeLimit);
            await history.ClearAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<string> RecoverDataAsync(PlainClient client, SeededHistory history)
    {
        var lost = await client.LostShardsAsync();
        var properties = new RestoreProperties(lab, client, history, lost);
        var damaged = history.ContentsBeforeLoss.Keys
            .Where(name => lost.Exists(shard => shard.StartsWith($"{name}[", StringComparison.Ordinal)));
        var writer = new BusyClient(lab, client, [.. damaged.Where(name => name[0] != '.')]);
        var loss = CreateScenario("loss") with
        {
            SetUp = _ => Task.Run(writer.Start),
            RunsOnlyFirstCommand = seed % 3 == 2,
            BeforeEachCommand = (_, command) => properties.CheckBeforeCommandAsync(command),
            FinalChecks = async _ =>
            {
                await writer.StopAsync();
                await properties.CheckFinalStateAsync(writer);
            },
        };
        try
        {
            await loss.RunAsync(lab);
        }
        finally
        {
            await writer.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var deleted = await RestoreDeletedAsync(client, history, properties);
        Require(properties.Violations is [], string.Join('\n', properties.Violations.Take(MaxShown)));

        var outcomes = properties.Outcomes.CountBy(outcome => outcome).Select(outcome => $"{outcome.Value} {outcome.Key}");
        return $"seed {seed}: {history.ContentsBeforeLoss.Count} indices, {lost.Count} shards lost ({string.Join(", ", outcomes)}), "
            + $"{writer.Acknowledged.Count} writes meanwhile"
            + (deleted is null ? "" : $", {deleted} deleted and restored");
    }

    /// <summary>Deletes and restores an index whose alias has moved to another index since the snapshot.</summary>
    /// <returns>Null when the seed has no such index.</returns>
    private async Task<string?> RestoreDeletedAsync(PlainClient client, SeededHistory history, RestoreProperties properties)
    {
        var name = history.Indices
            .Find(index => index is { Naming: Naming.MovedAlias or Naming.RolledOver, IsNewerThanSnapshot: false })?.FirstIndexName;
        if (name is null || properties.Violations.Count > 0) return null;

        var deletion = CreateScenario("deletion") with
        {
            SetUp = _ => client.SendAsync("DELETE", $"/{name}"),
            FirstCommand = $"RestoreData --restore-indices {name}",
            FinalChecks = _ => properties.CheckRestoredAsync(name),
        };
        await deletion.RunAsync(lab);
        return name;
    }

    private FailureScenario CreateScenario(string nameSuffix) =>
        new($"seed-{seed}-{nameSuffix}", Description, _ => Task.CompletedTask) { ExpectedDocuments = [] };
}
