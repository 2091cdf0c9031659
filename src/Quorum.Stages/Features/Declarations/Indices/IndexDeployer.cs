using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster;
using Quorum.Features.Declarations.Simulation;
using Quorum.Foundation;
using static Quorum.Features.Declarations.Indices.IndexCopy;

namespace Quorum.Features.Declarations.Indices;

/// <summary>
/// Applies <c>cluster/indices</c>, after the definitions that indices use. It never deletes or closes an index that has had an alias. An
/// index that cannot be changed is left as it is, and the others are still applied.
/// </summary>
internal sealed class IndexDeployer(
    ProvisionedCluster cluster, ElasticsearchClient client, IndexStore store, IProgress<StageProgress> progress,
    CancellationToken cancellation)
{
    /// <summary>An empty index on which a node tests a definition, and shows how it spells its values.</summary>
    private const string TrialIndex = "quorum-trial-index";

    private DateTimeOffset? _now;

    /// <summary>The changes that were made, and those that were skipped.</summary>
    public List<Change> Changes { get; } = [];

    /// <summary>The warnings, and what the deployment must fail for at its end.</summary>
    public List<Problem> Problems { get; } = [];

    public Remedy Next { get; private set; } = Remedy.None;

    public async Task ApplyAsync(IReadOnlyList<Definition> declared)
    {
        Next = await IndexRebuild.EndAllAsync(cluster, client, store, progress, cancellation);

        // A template's change may have been withheld, so the rules judge what the cluster has.
        var content = ClusterContent.ReadKindsAsync(client, [Kind.Component, Kind.Template, Kind.Role, Kind.User], cancellation);
        var review = await IndexReview.ReadAsync(cluster, client, store, declared, cancellation);
        var rules = new IndexRules((await content).Stored);
        var steps = review.Steps.ConvertAll(step => review.RefusalsOf(step, rules).FirstOrDefault() is { } refusal
            ? step with { Obstacle = new($"{refusal.Source.Location}: {refusal.What}", refusal.Remedy) }
            : step);

        Changes.AddRange(review.Releases);
        foreach (var release in review.Releases) store.Indices.Remove(release.Id.Name);

        var declaredRules = new IndexRules(declared.UnionBy((await content).Stored.Values, each => each.Id).ToDictionary(each => each.Id));
        Problems.AddRange(review.MissingFirstIndices(declaredRules));
        store.RolloverAliases.Clear();
        foreach (var (alias, first) in declaredRules.RolloverAliases) store.RolloverAliases[alias] = first;

        await CreateAsync(steps.FindAll(step => step.Verb == Verb.Create));
        if (review.Has(TrialIndex)) await client.DeleteIndexAsync(TrialIndex, cancellation);

        // A rebuild can take hours, so it comes last.
        foreach (var step in steps.Where(step => step.Verb != Verb.Create).OrderBy(step => step.Verb == Verb.Rebuild))
            Report(await TryAsync(step, () => step.Obstacle is null ? ChangeAsync(step) : Task.FromResult(step)));

        await store.SaveAsync();
    }

    private static async Task<IndexStep> TryAsync(IndexStep step, Func<Task<IndexStep>> apply)
    {
        try
        {
            return await apply();
        }
        catch (ElasticsearchException refusal) when (!refusal.IsTemporary || NodeErrors.IsParserCrash(refusal))
        {
            var why = (refusal.Cause is null ? refusal.Reason : $"{refusal.Reason}: {refusal.Cause}").Replace(TrialIndex, step.Alias);
            var what = $"{step.File.Location}: Elasticsearch refuses {step.File.Id}: {why}";
            return step with { Obstacle = new(what, $"correct that, then run {Advice.Deploy}") };
        }
        catch (StageException failure)
        {
            return step with { Obstacle = new($"{step.File.Id} was not changed, because {failure.Message}", failure.Remedy) };
        }
    }

    private void Report(IndexStep step)
    {
        if (step.Obstacle is not null) Problems.Add(step.Obstacle);
        if (step.Verb is not null) Changes.Add(step.ToChange());
    }

    /// <summary>
    /// Records the intention first, so that a killed run leaves neither an index that seems lost, nor one that seems foreign.
    /// </summary>
    private async Task CreateAsync(List<IndexStep> steps)
    {
        foreach (var step in steps)
            store.Indices[step.Alias] = new(step.NewName) { IsCreatedByQuorum = true, IsPending = true, LastNumber = step.Number };

        await store.SaveAsync();
        var results = await Concurrently.SelectAsync(steps, step => TryAsync(step, () => SendAsync(step)), cancellation);
        var names = results.Where(step => step.Obstacle is null).Select(step => step.NewName);
        var created = await client.DescribeIndicesAsync(names, cancellation);
        foreach (var step in results)
        {
            Report(step);
            if (created.TryGetValue(step.NewName, out var index)) await RecordAsync(step, index.Settings, IndexShape.Of(index.Definition));
            else if (step.Record is null) store.Indices.Remove(step.Alias);
            else store.Indices[step.Alias] = step.Record;
        }

        await store.SaveAsync();

        async Task<IndexStep> SendAsync(IndexStep step)
        {
            var body = step.File.Body.DeepClone().AsObject();
            body["aliases"] = new JsonObject { [step.Alias] = new JsonObject() };
            await client.CreateIndexAsync(step.NewName, body, cancellation);
            return step;
        }
    }

    /// <returns>The step as it was carried out.</returns>
    private async Task<IndexStep> ChangeAsync(IndexStep step)
    {
        var (index, diff) = step.Live!.Value;
        await RecordAsync(step, index.Settings, applied: null);
        var applied = diff.Keys is [] ? diff.Live : await TryOnScratchAsync(diff.Target);
        step = step with { Live = (index, diff.ConfirmedBy(applied)) };
        if (step.Verb == Verb.Rebuild) return await RebuildAsync(step);

        if (step.Verb == Verb.Update) await UpdateAsync(index.Name, step.Live!.Value.Diff);
        await RecordAsync(step, index.Settings, applied);
        return step;
    }

    private async Task<IndexShape> TryOnScratchAsync(IndexShape shape)
    {
        try
        {
            await client.CreateIndexAsync(TrialIndex, shape.ToRequest(new() { [HiddenSetting] = true }), cancellation, waits: false);
            return IndexShape.Of(await client.DefinitionOfAsync(TrialIndex, cancellation));
        }
        finally
        {
            await client.DeleteIndexAsync(TrialIndex, CancellationToken.None);
        }
    }

    /// <summary>The settings come first, because the new fields may need a higher limit.</summary>
    private async Task UpdateAsync(string index, IndexDiff diff)
    {
        var changed = diff.Keys.ToLookup(key => key.Section == IndexSection.Setting);
        var settings = diff.File.SettingsNamed(changed[true].Select(key => key.Parameter));
        if (changed.Contains(true)) await client.ChangeSettingsOfAsync([index], settings, cancellation);
        if (!changed.Contains(false)) return;

        // Elasticsearch keeps a runtime field or a _meta that a request only leaves out.
        var mappings = diff.Target.ToMappings();
        foreach (var key in changed[false].Where(key => key.Field == "" && diff.File[key] is null))
        {
            if (key.Section == IndexSection.RuntimeField) (mappings["runtime"] ??= new JsonObject())[key.Parameter] = null;
            else mappings[key.Parameter] = new JsonObject();
        }

        await client.PutMappingsAsync(index, mappings, cancellation);
    }

    private async Task<IndexStep> RebuildAsync(IndexStep step)
    {
        var check = await RebuildCheck.ReadAsync(client, cluster.Context.Settings.Consent, [step], cancellation);
        if (check.FindObstacle(step) is { } obstacle) return step with { Obstacle = obstacle };

        Next = Next.Then(await new IndexRebuild(cluster, client, store, step.Alias, progress).RunAsync(step, cancellation));
        var rebuilt = (await client.DescribeIndicesAsync([step.NewName], cancellation))[step.NewName];
        await RecordAsync(step, rebuilt.Settings, IndexShape.Of(rebuilt.Definition));
        return step;
    }

    /// <param name="applied">The index's definition once it matches the file, or null while it does not.</param>
    private async Task RecordAsync(IndexStep step, IndexSettings index, IndexShape? applied)
    {
        var record = store[step.Alias] ?? new(index.Name);
        if (!record.IsOf(index)) _now ??= await LiveIndices.ReadClockAsync(client, cancellation);
        var declared = applied is null ? record.Declared : IndexDiff.MarksOf(applied, IndexShape.Of(step.File));
        store.Indices[step.Alias] = record.HeldBy(index, _now ?? default) with { Declared = declared };
    }
}
