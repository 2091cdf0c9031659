using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Restore.Steps;

/// <summary>
/// Reads what a restore or the last round of a move has left: the indices exist, no hold remains, and their data streams and rollover
/// aliases take writes and can roll over. It changes nothing.
/// </summary>
internal sealed partial class ResultCheck(ElasticsearchClient client, CancellationToken cancellation)
{
    private static readonly string[] WriteBlocks = ["index.blocks.write", "index.blocks.read_only"];

    /// <summary>True for copies under a prefix, which need not take writes.</summary>
    public bool AreCopies { get; init; }

    /// <summary>True for a move, which leaves an index read-only if its original was.</summary>
    public bool MayBeReadOnly { get; init; }

    /// <summary>
    /// Selects the indices whose blocks and aliases were taken from a live original, as in a repair. If such an index takes no writes, it
    /// took none before, which is only a warning.
    /// </summary>
    public Func<string, bool> IsLikeItsOriginal { get; init; } = _ => false;

    /// <summary>The indices of the old cluster, of which a later part of a move may bring an alias's write index.</summary>
    public IReadOnlyList<string> SourceIndices { get; init; } = [];

    /// <summary>Turns the names of the missing indices into problems.</summary>
    public Func<IReadOnlySet<string>, IEnumerable<Problem>> DescribeMissing { get; init; } = _ => [];

    /// <param name="expected">The indices that the command has brought.</param>
    public async Task<List<Problem>> RunAsync(IReadOnlyList<string> expected)
    {
        try
        {
            return await FindAsync(expected);
        }
        catch (ElasticsearchException failure)
        {
            return [new($"could not check that all indices are there and take writes: {failure.Message}", Advice.Status)];
        }
    }

    private async Task<List<Problem>> FindAsync(IReadOnlyList<string> expected)
    {
        // ILM may already have renamed an index.
        var all = (await client.IndexSettingsAsync(cancellation)).ToDictionary(index => index.Name);
        var byOriginalName = all.Values.ToLookup(index => IndexNameVariants.OriginalName(index.Name));
        var brought = expected.SelectMany(index => byOriginalName[IndexNameVariants.OriginalName(index)]).Distinct().ToList();
        var missing = expected.Where(index => !byOriginalName.Contains(IndexNameVariants.OriginalName(index))).ToHashSet();

        List<Problem?> problems = [.. DescribeMissing(missing), await new LifecycleWarnings(client, cancellation).FindHoldAsync(brought)];
        if (!AreCopies) problems.AddRange([.. await CheckStreamsAsync(brought, all), .. await CheckAliasesAsync(brought, all)]);
        return [.. problems.OfType<Problem>()];
    }

    private async Task<IEnumerable<Problem?>> CheckStreamsAsync(List<IndexSettings> brought, Dictionary<string, IndexSettings> all)
    {
        var members = brought.Select(index => index.Name).Where(index => RestoreSelection.StreamOf(index) is not null).ToHashSet();
        if (members.Count == 0) return [];

        var streams = await client.DataStreamsAsync(cancellation);
        return streams
            .Where(stream => members.Contains(stream.Value[^1]))
            .Select(stream => CheckWriteIndex("data stream", stream.Key, all[stream.Value[^1]]));
    }

    private async Task<IEnumerable<Problem?>> CheckAliasesAsync(List<IndexSettings> brought, Dictionary<string, IndexSettings> all)
    {
        var series = all.Keys.Concat(SourceIndices).Where(index => Counter().IsMatch(index)).ToLookup(IndexSeries.NameOf);
        var newestNames = series.Select(indices => IndexNameVariants.OriginalName(indices.Max(IndexSeries.ByAge)!));
        var newest = brought.IntersectBy(newestNames.Where(RestoreSelection.IsUserData), IndexNameVariants.OriginalName).ToList();
        if (newest is []) return [];

        var aliases = await client.AliasMembersAsync(cancellation);
        return newest.SelectMany(RolloverAliasesOf, CheckAlias);

        // A rollover without ILM leaves no setting behind, but it marks the former write index in the alias.
        IEnumerable<string> RolloverAliasesOf(IndexSettings index) => aliases
            .Where(alias => alias.Contains(new(index.Name, IsWriteIndex: false)))
            .Select(alias => alias.Key)
            .Union(index[IlmSettings.RolloverAlias] is { Length: > 0 } named ? [named] : []);

        Problem? CheckAlias(IndexSettings index, string alias)
        {
            var members = aliases[alias].ToList();
            var writeIndex = members.Find(member => member.IsWriteIndex ?? members.Count == 1)?.Index;
            if (writeIndex is not null) return writeIndex == index.Name ? CheckWriteIndex("alias", alias, index) : null;

            // An index that was restored without its aliases on purpose has a warning of its own.
            if (members.Count == 0 && !index.IsOn(IlmSettings.IndexingComplete)) return null;

            return NoWriteIndex(alias, index) with { IsWarning = IsLikeItsOriginal(index.Name) };
        }
    }

    private Problem? CheckWriteIndex(string kind, string name, IndexSettings index)
    {
        var rollover = Superuser.Curl("POST", $"/{Uri.EscapeDataString(name)}/_rollover");
        Remedy remedy = $"to give {name} a new write index, make sure that an index template matches, then run {rollover}";
        if (!MayBeReadOnly && Array.Find(WriteBlocks, index.IsOn) is { } block)
        {
            var what = $"the {kind} {name} rejects writes, because its write index {index.Name} has {block}";
            return new(what, remedy) { IsWarning = IsLikeItsOriginal(index.Name) };
        }

        return index.IsOn(IlmSettings.IndexingComplete)
            ? Problem.Warning($"ILM will not roll over the {kind} {name}, because {index.Name} has rolled over before", remedy)
            : null;
    }

    /// <summary>Elasticsearch refuses to roll over an alias without a write index, so the next index must be created directly.</summary>
    private static Problem NoWriteIndex(string alias, IndexSettings newest)
    {
        // A name with date math, such as <web-{now/d}-000001>, must stay one, or all later indices would keep the old date.
        var name = newest["index.provided_name"] is ['<', ..] dated ? dated : IndexNameVariants.OriginalName(newest.Name);
        var next = Counter().Replace(name, number => $"{long.Parse(number.Value, CultureInfo.InvariantCulture) + 1:D6}");
        var body = new JsonObject { ["aliases"] = new JsonObject { [alias] = new JsonObject { ["is_write_index"] = true } } };
        var create = Superuser.Curl("PUT", $"/{Uri.EscapeDataString(next)}").With("--curl-body", body.ToJsonString());
        return new(
            $"the alias {alias} has no write index, so clients cannot write to it; its newest index is {newest.Name}",
            $"unless you will still restore or move a newer index of {alias}, create the next one: {create}");
    }

    [GeneratedRegex(@"(?<=-)[0-9]{1,9}(?=>?\z)")]
    private static partial Regex Counter();
}
