using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Retentions;

namespace Quorum.Features.Declarations.Governing;

/// <summary>Finds the changes of <c>cluster/</c> that govern existing data, and are not known to be harmless.</summary>
internal sealed class GoverningChanges
{
    private readonly ExistingData _data;
    private readonly IReadOnlyList<Change> _changes;
    private readonly Lifecycles _before, _after;

    /// <param name="stored">The cluster's definitions.</param>
    /// <param name="changes">The writes and removals to judge together.</param>
    public GoverningChanges(ExistingData data, IReadOnlyDictionary<Id, Definition> stored, IEnumerable<Change> changes)
    {
        _data = data;
        _changes = [.. changes.Where(change => change.ChangesCluster && change.Verb != Verb.Release && MayGovern(change.Id))];

        var after = stored.ToDictionary();
        foreach (var change in _changes)
        {
            if (change.Wanted is null) after.Remove(change.Id);
            else after[change.Id] = change.Wanted;
        }

        (_before, _after) = (new(stored), new(after));
        Streams = new(data, _before, _after, _changes);
    }

    public static Kind[] Kinds { get; } = [Kind.Slm, Kind.Ilm, Kind.Component, Kind.Template];

    public GovernedStreams Streams { get; }

    public static bool MayGovern(Id id) => Kinds.Contains(id.Kind) || GovernedStreams.IsRetentionSetting(id);

    /// <summary>Compares two versions of one definition, without regard to other definitions or to existing data.</summary>
    /// <returns>Null if the change is harmless.</returns>
    public static GoverningChange? Of(Id id, Dictionary<string, string> before, Dictionary<string, string> after) =>
        MayGovern(id) ? Of(id, Lifecycles.TermsOf(id.Kind, before), Lifecycles.TermsOf(id.Kind, after)) : null;

    public async Task<List<Finding>> FindAsync(List<Change> streamWrites)
    {
        var findings = new List<Finding?>();
        foreach (var change in _changes.Where(change => change.Id.Kind == Kind.Ilm || change.Id.Kind == Kind.Slm))
        {
            if (Of(change.Id, _before.TermsOf(change.Id), _after.TermsOf(change.Id)) is { } governing)
                findings.Add(Finding.Of(governing, await DataUnderAsync(change), [change]));
        }

        findings.AddRange(await InTemplatesAsync(streamWrites));
        findings.AddRange(await Streams.FindAsync(streamWrites));
        return Finding.Joined(findings);
    }

    private static GoverningChange? Of(Id id, RetentionTerms before, RetentionTerms after) =>
        GoverningChange.Between($"{id.Kind.Folder}-{id.Name}", $"{id}", before, after);

    private Task<List<string>> DataUnderAsync(Change policy)
    {
        if (policy.Id.Kind == Kind.Ilm) return _data.IndicesUnderAsync(policy.Id.Name);

        var repositories = new[] { policy.Stored, policy.Wanted }.OfType<Definition>().Select(each => $"{each.Body["repository"]}");
        return _data.SnapshotsOfAsync(policy.Id.Name, repositories.Distinct());
    }

    /// <summary>A template leaves existing indices alone. But each existing name stands for a series, whose next index it shapes.</summary>
    private async Task<List<Finding?>> InTemplatesAsync(List<Change> streamWrites)
    {
        if (_changes.All(change => change.Id.Kind == Kind.Slm || change.Id.Kind == Kind.Setting)) return [];

        var withLifecycle = (await _data.Streams).Where(stream => stream.Value!["lifecycle"] is not null).Select(stream => stream.Key)
            .Concat(streamWrites.Where(write => write.Id.Kind == Kind.StreamLifecycle).Select(write => write.Id.Name))
            .ToHashSet();
        var policiesInUse = (await _data.Indices).Select(index => index[IlmSettings.PolicySetting]).ToHashSet();
        var series = (await _data.NamesAsync())
            .GroupBy(name => (Old: _before.TemplateFor(name), Next: _after.TemplateFor(name), HasLifecycle: withLifecycle.Contains(name)));
        return [.. series.Select(names => FindingOf(names.Key.Old, names.Key.Next, names.Key.HasLifecycle, [.. names]))];

        Finding? FindingOf(Definition? old, Definition? next, bool hasLifecycle, List<string> names)
        {
            if ((next ?? old) is not { Id: var template }) return null;

            // A policy that an index uses is judged under its own name, so its change is not asked for twice.
            var (oldSettings, settings) = (_before.SettingsOf(old), _after.SettingsOf(next));
            var policy = PolicyOf(settings);
            var isJudged = policy == PolicyOf(oldSettings) && policiesInUse.Contains(policy.Name);
            var change = GoverningChange.Between(
                $"template-{template.Name}",
                policy == PolicyOf(oldSettings) || policy.Name == "" ? $"{template}" : $"{template}, with the policy {policy.Name}",
                TermsOf(oldSettings, isJudged ? _after : _before, hasLifecycle),
                TermsOf(settings, _after, hasLifecycle));

            // A new template's policy and components are its dependencies. They can be written without it.
            var isSameWinner = old?.Id == next?.Id;
            var parts = isSameWinner ? _before.PartsOf(old).Concat(_after.PartsOf(next)) : new[] { old, next }.OfType<Definition>();
            var causes = parts.Select(part => part.Id).Concat(policy == PolicyOf(oldSettings) && !isJudged ? [policy] : []);
            return Finding.Of(change, names, [.. _changes.IntersectBy(causes, each => each.Id)]);
        }
    }

    private static Id PolicyOf(Dictionary<string, string> settings) =>
        new(Kind.Ilm, settings.GetValueOrDefault(IlmSettings.PolicySetting, ""));

    /// <summary>Returns a template's lifecycle settings, with the terms of its policy in place of the policy's name.</summary>
    /// <param name="hasLifecycle">Whether the name is a data stream whose own lifecycle takes the indices that ILM does not.</param>
    private static RetentionTerms TermsOf(Dictionary<string, string> settings, Lifecycles policies, bool hasLifecycle)
    {
        var policy = policies.TermsOf(PolicyOf(settings));
        if (policy.Fields.Count == 0 && !hasLifecycle) return RetentionTerms.None;

        var fields = policy.Fields.Concat(settings.Where(each => each.Key is not (IlmSettings.PolicySetting or IlmSettings.RolloverAlias)));
        return new(hasLifecycle ? fields.Append(new("managed_by", PolicyOf(settings).Name == "" ? "the stream" : "ILM")) : fields);
    }
}
