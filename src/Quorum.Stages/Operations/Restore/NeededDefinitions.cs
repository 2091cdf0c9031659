using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Declarations;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore;

/// <summary>
/// Checks after a restore that the indices have their pipelines, policies and templates. A restored index comes without them, and a
/// restored global state deletes those that are newer than its snapshot.
/// </summary>
internal sealed class NeededDefinitions(RestoreSession session)
{
    private ElasticsearchClient Client => session.Client;

    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <summary>Lists the existing definitions that the team's indices use, each as <c>FOLDER/NAME</c>.</summary>
    public async Task<string[]> ReadInUseAsync()
    {
        var used = await ReadUsedAsync(_ => true);
        return [.. used.Except(await FindMissingAsync(used)).Select(id => $"{id.Kind.Folder}/{id.Name}")];
    }

    /// <returns>An error for what the live indices have lost, one for what makes a restored index unusable, and the details.</returns>
    public async Task<List<Problem>> CheckAsync(RestorePlans plans)
    {
        var restored = plans.Expected.ToHashSet();
        var lost = plans.First.Features.Contains(RestoreRequest.GlobalState) ? await FindLostAsync(session.Record!, restored) : [];
        List<Problem> problems = [.. await new IndexDependencies(Client, Cancellation).WarningsAsync(lost is [] ? restored : null)];

        if (problems is not [] && plans.First.Request.Prefix == "") problems.AddRange(await CheckRestoredAsync(restored));
        if (lost is not []) problems.Add(await DescribeLostAsync(lost, plans.First));
        return problems;
    }

    private async Task<List<Id>> FindLostAsync(RestoreRecord record, HashSet<string> restored)
    {
        // If the record of a resumed restore lacks the list, the restore is blamed for whatever an older index lacks.
        var used = record.DefinitionsInUse?.Select(Parse)
            ?? await ReadUsedAsync(index => record.ExistedBefore(index) && !restored.Contains(index.Name));
        return await FindMissingAsync([.. used]);

        static Id Parse(string text)
        {
            var parts = text.Split('/', 2);
            return new(Kind.InApplyOrder.First(kind => kind.Folder == parts[0]), parts[1]);
        }
    }

    private async Task<Problem> DescribeLostAsync(List<Id> lost, RestorePlan plan)
    {
        var what = $"The restore has deleted definitions that live indices use, because the snapshot lacks them: {NamesOf(lost)}.";
        Remedy declare = $"declare them in cluster/ and run {Advice.Deploy}, or store them again as you did before";

        // Undoing a full restore would delete the definitions of the restored indices instead.
        if (plan.Request.IsWholeCluster || session.Record!.Undo is not { } undo) return new(what, declare);
        if (!await Client.SnapshotHeadsAsync(RepositoryGoal.DefaultName, undo, Cancellation).AnyAsync(Cancellation))
            return new(what, declare);

        var command = Advice.To("RestoreData").With("--restore-features", RestoreRequest.GlobalState).With("--restore-snapshot", undo);
        return new(what, declare.Then($"or undo the restore of the global state: {command}"));
    }

    /// <summary>A missing policy or template only keeps an index from rolling over or expiring, so it does not fail the restore.</summary>
    private async Task<List<Problem>> CheckRestoredAsync(HashSet<string> restored)
    {
        var used = await ReadUsedAsync(index => restored.Contains(index.Name));
        var missing = await FindMissingAsync(used.FindAll(id => id.Kind == Kind.Pipeline || id.Kind == Kind.Synonyms));
        if (missing is []) return [];

        var what = $"Restored indices reject writes or miss search results until this cluster has the {NamesOf(missing)}.";
        return [new(what, $"declare what is missing in cluster/, then run {Advice.Deploy}")];
    }

    private async Task<List<Id>> ReadUsedAsync(Func<IndexSettings, bool> isSelected)
    {
        var indices = (await Client.IndexSettingsAsync(Cancellation))
            .Where(index => FullSnapshots.UserIndexNames([index.Name]).Count > 0 && isSelected(index))
            .ToList();
        var streams = await Client.DataStreamsAsync(Cancellation);
        var templates = Kind.Template.Read(await Client.DefinitionsAsync(Kind.Template.Api, Cancellation) ?? []).ToList();
        var rolledOver = streams.Values.SelectMany(members => members.SkipLast(1)).ToHashSet();
        var streamsByWriteIndex = streams.ToDictionary(stream => stream.Value[^1], stream => stream.Key);
        return [.. indices.SelectMany(index => ReferencesOf(index).Append(NextTemplateOf(index))).OfType<Id>().Distinct()];

        IEnumerable<Id?> ReferencesOf(IndexSettings index) => index.All
            .Select(setting => Definition.ReferenceInSetting(setting.Key, setting.Value))
            .Where(id => id?.Kind != Kind.Pipeline || !rolledOver.Contains(index.Name));

        // Only a rollover reads a template again.
        Id? NextTemplateOf(IndexSettings index)
        {
            var awaitsRollover = index[IlmSettings.RolloverAlias] is { Length: > 0 } && !index.IsOn(IlmSettings.IndexingComplete);
            var name = streamsByWriteIndex.GetValueOrDefault(index.Name) ?? (awaitsRollover ? index.Name : null);
            return name is null ? null : templates.Where(template => template.Matches(name)).MaxBy(template => template.Priority)?.Id;
        }
    }

    private async Task<List<Id>> FindMissingAsync(List<Id> ids)
    {
        var responses = await Concurrently.SelectAsync(ids, id => Client.DefinitionsAsync(id.Path, Cancellation), Cancellation);
        return [.. ids.Where((_, position) => responses[position] is not { Count: > 0 })];
    }

    private static string NamesOf(List<Id> ids) => Words.List(ids.Select(id => id.DisplayName).Order(StringComparer.Ordinal));
}
