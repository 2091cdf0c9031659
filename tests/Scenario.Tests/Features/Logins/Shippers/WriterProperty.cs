using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Testing.Machine;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.Logins.Shippers;

/// <summary>
/// Property: no Quorum command causes a log shipper to lose data. The test runs a shipper for each writable index, alias and data stream,
/// unless the command's plan says to stop that shipper.
/// </summary>
internal static class WriterProperty
{
    public const string StopPhrase = "stop the shippers of";

    private static readonly string[] StopPhrases = [StopPhrase, "stop the shippers that write to"];

    /// <param name="pattern">Selects the indices, aliases and data streams that get a shipper.</param>
    /// <param name="followsPlan">If false, every shipper runs, even if the plan says to stop it.</param>
    /// <returns>The shippers that ran.</returns>
    public static async Task<List<BeatsWriter>> RequireAsync(Lab lab, string command, string pattern = "*", bool followsPlan = true)
    {
        var plan = await lab.RunAsync($"{command} --dry-run");
        var warnings = plan.Output.Split('\n').Where(line => followsPlan && StopPhrases.Any(phrase => line.Contains(phrase)));
        var stopped = warnings.SelectMany(line => line.Split(StopPhrases, StringSplitOptions.None)[1].Split(' ', ',', ':')).ToHashSet();

        var indicesByTarget = await IndicesByTargetAsync(lab, pattern);
        var running = indicesByTarget.Where(name => !stopped.Overlaps([name.Key, .. name.Value]));
        var writers = running.Select(name => new BeatsWriter(lab, name.Key)).ToList();
        writers.ForEach(writer => writer.Start());
        await lab.Clock.Delay(TimeSpan.FromSeconds(3), lab.Cancellation);

        // Ignore targets that reject writes even before the command runs, such as an index with a write block.
        var writersWithDrops = writers.FindAll(writer => writer.Dropped.Count > 0);
        var runner = new Runner
        {
            BeforeEachWrite = () => writers.ForEach(writer => writer.TriggerBatch()),
            WriteLatency = TimeSpan.FromMilliseconds(1),
        };
        await runner.RunAsync(() => lab.MustAsync(command));
        await Task.WhenAll(writers.Select(writer => writer.StopAsync()));

        writers.RemoveAll(writersWithDrops.Contains);
        foreach (var writer in writers) await RequireAllKeptAsync(lab, writer);
        return writers;
    }

    private static async Task RequireAllKeptAsync(Lab lab, BeatsWriter writer)
    {
        var statuses = string.Join(" and ", writer.Dropped.Distinct());
        var lineCount = writer.Dropped.Count + writer.Accepted.Count;
        Require(writer.Dropped is [], $"{writer.Dropped.Count} of {lineCount} lines for {writer.Target} were dropped after {statuses}");

        foreach (var index in writer.Accepted.GroupBy(line => line.Index, line => line.Id))
        {
            var response = await lab.SendAsync("POST", $"/{index.Key}/_mget?_source=false", JsonSerializer.Serialize(new { ids = index }));
            var missing = JsonNode.Parse(response)!["docs"]!.AsArray().Count(document => (bool?)document!["found"] != true);
            Require(missing == 0, $"{index.Key} lacks {missing} lines that it took");
        }
    }

    /// <summary>Returns each of the team's indices, aliases and data streams, with the indices that it resolves to.</summary>
    private static async Task<Dictionary<string, string[]>> IndicesByTargetAsync(Lab lab, string pattern)
    {
        var kinds = (await lab.GetAsync($"/_resolve/index/{pattern}")).AsObject();
        return kinds.SelectMany(kind => kind.Value!.AsArray())
            .Where(each => $"{each!["name"]}"[0] != '.')
            .ToDictionary(each => $"{each!["name"]}", each => (each!["indices"] ?? each["backing_indices"]).Deserialize<string[]>() ?? []);
    }
}
