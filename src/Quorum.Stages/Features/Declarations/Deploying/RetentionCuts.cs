using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots.Lifecycles;
using Definitions = System.Collections.Generic.Dictionary<Quorum.Features.Declarations.Id, Quorum.Features.Declarations.Definition>;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Finds the existing indices, data streams and snapshots that a deployment would let the cluster delete sooner.</summary>
internal sealed class RetentionCuts(
    ElasticsearchClient client, IReadOnlyList<Definition> declared, DateTimeOffset now, CancellationToken cancellation)
{
    private const string SettingPrefix = "data_streams.lifecycle.retention.";
    private const int MarkLength = 6;

    private static readonly Kind[] Kinds = [Kind.Slm, Kind.Ilm, Kind.Component, Kind.Template];

    /// <summary>The result of <see cref="InNodeSettings"/>, if the nodes have yet to get those settings.</summary>
    public IReadOnlyList<Definition> OfNodes { get; init; } = [];

    private Task<IReadOnlyList<IndexSettings>> Indices => field ??= client.IndexSettingsAsync(cancellation);

    public static bool MayHaveRetention(Definition definition) => Kinds.Contains(definition.Id.Kind) || IsRetentionSetting(definition.Id);

    /// <summary>Returns the retentions in <c>elasticsearch.yml</c>, which apply unless a cluster setting overrides them.</summary>
    public static List<Definition> InNodeSettings(QuorumSettings settings) =>
        [.. DeclarationsReader.NodeSettings(settings).Select(each => SettingOf(each.Key, each.Value)).Where(MayHaveRetention)];

    /// <summary>
    /// Returns a short text for a restore's record: the folder's hash, and a mark for each declared retention that is not in effect yet.
    /// </summary>
    public async Task<string> BaselineAsync()
    {
        var (before, after) = await ReadAsync();
        var marks =
            from wanted in declared
            let stored = before.GetValueOrDefault(wanted.Id)
            where Retention.DescribeReductions(stored ?? KeepingAll(wanted.Id), wanted, before, after).Any()
            select MarkOf(wanted.Id, isNew: stored is null);
        return string.Join(' ', marks.Prepend(ClusterDeclarations.HashOf(declared)));
    }

    /// <param name="baseline">An earlier result of <see cref="BaselineAsync"/> to compare with, instead of today's definitions.</param>
    /// <returns>Phrases that can follow "a deployment would", each with the names of the data.</returns>
    public async Task<List<string>> FindAsync(string? baseline = null)
    {
        var (before, after) = await ReadAsync();
        if (baseline?.Split(' ') is [var folder, .. var marks] && folder == ClusterDeclarations.HashOf(declared))
            before = FormerDefinitions(after, marks);

        List<(string Cut, string Data)> cuts = [.. await ByTemplatesAsync(before, after), .. await BySettingsAsync(before, after)];
        foreach (var wanted in declared.Where(each => each.Id.Kind == Kind.Ilm || each.Id.Kind == Kind.Slm))
        {
            var stored = before.GetValueOrDefault(wanted.Id);
            var reductions = Retention.DescribeReductions(stored ?? KeepingAll(wanted.Id), wanted, before, after).ToList();
            if (reductions is []) continue;

            var isNew = stored is null;
            var data = await (wanted.Id.Kind == Kind.Ilm ? IndicesOfAsync(wanted, isNew) : SnapshotsOfAsync(wanted, isNew));
            cuts.AddRange(reductions.SelectMany(cut => data.Select(name => (cut, name))));
        }

        return [.. cuts.GroupBy(each => each.Cut, each => each.Data).Select(data => Retention.Affecting(data.Key, data))];
    }

    private static bool IsRetentionSetting(Id id) => id.Kind == Kind.Setting && id.Name.StartsWith(SettingPrefix, StringComparison.Ordinal);

    private static Definition SettingOf(string name, JsonNode value) => new(new(Kind.Setting, name), value);

    private static Definition KeepingAll(Id id) => new(id, new JsonObject());

    private static string MarkOf(Id id, bool isNew) => JsonTree.Hash($"{id} {isNew}")[..MarkLength];

    /// <summary>The record has no room for the former values, so a retention that was longer counts as unlimited.</summary>
    private static Definitions FormerDefinitions(Definitions after, string[] marks) => after.Values
        .Where(each => !marks.Contains(MarkOf(each.Id, isNew: true)))
        .ToDictionary(each => each.Id, each => marks.Contains(MarkOf(each.Id, isNew: false)) ? KeepingAll(each.Id) : each);

    /// <summary>Reads no users or roles, so that it also works before a lost security index is restored.</summary>
    private async Task<(Definitions Before, Definitions After)> ReadAsync()
    {
        var readingSettings = client.ExplicitSettingsAsync(cancellation);
        var readingKinds = Task.WhenAll(Kinds.Select(async kind => kind.Read(await client.DefinitionsAsync(kind.Api, cancellation) ?? [])));
        await Task.WhenAll(readingSettings, readingKinds);

        var settings = (await readingSettings)["persistent"] as JsonObject ?? [];
        var before = settings.Select(setting => SettingOf(setting.Key, setting.Value!))
            .Concat((await readingKinds).SelectMany(definitions => definitions))
            .ToDictionary(each => each.Id);

        // A setting that Quorum applied returns to its default once its line is deleted.
        var kept = before.Values.Where(each => !IsRetentionSetting(each.Id) || !settings.ContainsKey(AppliedRecord.SettingOf(each.Id)));
        var after = declared.UnionBy(kept.Concat(OfNodes), each => each.Id).ToDictionary(each => each.Id);
        if (OfNodes.Count == 0) return (before, after);

        var running = await client.EffectiveSettingsAsync(cancellation);
        foreach (var id in OfNodes.Select(each => each.Id))
            if (running.Explicit(id.Name) is { } value) before.TryAdd(id, SettingOf(id.Name, value));
        return (before, after);
    }

    /// <summary>A template leaves existing indices alone, but it shapes the next index of a data stream or a rollover alias.</summary>
    private async Task<IEnumerable<(string, string)>> ByTemplatesAsync(Definitions before, Definitions after)
    {
        if (!declared.Any(MayChangeATemplate)) return [];

        var streams = (await client.DataStreamsAsync(cancellation)).Keys.Select(stream => (Name: stream, Series: stream));
        var aliases =
            from index in await Indices
            where index[IlmSettings.RolloverAlias] is [_, ..]
            select (index.Name, Series: index[IlmSettings.RolloverAlias]!);
        return
            from each in streams.Concat(aliases)
            group each.Series by (Old: TemplateOf(each.Name, before), Next: TemplateOf(each.Name, after)) into series
            where series.Key.Next is not null
            from cut in Retention.DescribeReductions(series.Key.Old, series.Key.Next!, before, after)
            from name in series
            select (cut, name);

        bool MayChangeATemplate(Definition wanted) => (wanted.Id.Kind == Kind.Template || wanted.Id.Kind == Kind.Component)
            && (before.GetValueOrDefault(wanted.Id) is not { } stored
                || JsonTree.Differences(FlatDefinition.Of(stored), FlatDefinition.Of(wanted)).Any());

        static Definition? TemplateOf(string name, Definitions all) =>
            all.Values.Where(each => each.Matches(name)).MaxBy(each => each.Priority);
    }

    private async Task<IEnumerable<(string, string)>> BySettingsAsync(Definitions before, Definitions after)
    {
        string[] settings = ["default", "failures_default", "max"];
        if (settings.All(name => Setting(name, before) == Setting(name, after))) return [];

        return
            from stream in await client.StreamRetentionsAsync(cancellation)
            let old = RetentionOf(stream.Key, stream.Value, before)
            let next = RetentionOf(stream.Key, stream.Value, after)
            where Duration(next) < Duration(old)
            select ($"shorten the retention of data streams with the settings {SettingPrefix}*: {old ?? "(none)"} → {next}", stream.Key);

        static string? RetentionOf(string stream, string? own, Definitions all)
        {
            var isFailureStore = stream.EndsWith(ElasticsearchClient.FailuresSelector, StringComparison.Ordinal);
            var byDefault = isFailureStore ? Setting("failures_default", all) ?? "30d" : Setting("default", all);
            return new[] { own ?? byDefault, Setting("max", all) }.MinBy(Duration);
        }

        static string? Setting(string name, Definitions all) =>
            (all.GetValueOrDefault(new(Kind.Setting, SettingPrefix + name))?.Body as JsonValue)?.ToString();

        static TimeSpan Duration(string? text) => LifecycleRule.ParseDuration(text) ?? TimeSpan.MaxValue;
    }

    /// <param name="onlyExpired">Whether to return only what the policy would delete now.</param>
    private async Task<List<string>> IndicesOfAsync(Definition policy, bool onlyExpired)
    {
        var names = (await Indices).Where(UsesPolicy).Select(index => index.Name).ToList();
        if (!onlyExpired || names is []) return names;

        var phases = policy.Body["policy"]?["phases"];
        var indices = await new HeldIndexReader(client, cancellation).ReadAsync(now, UsesPolicy);
        var expired = indices.Where(index => (index with { Phases = phases }).WouldExpireUnder(LifecycleRule.RetentionOf(phases)));
        return [.. expired.Select(index => index.Name)];

        bool UsesPolicy(IndexSettings index) => index[IlmSettings.PolicySetting] == policy.Id.Name;
    }

    /// <inheritdoc cref="IndicesOfAsync"/>
    private async Task<List<string>> SnapshotsOfAsync(Definition policy, bool onlyExpired)
    {
        var all = await client.SnapshotSummariesSinceAsync($"{policy.Body["repository"]}", DateTimeOffset.UnixEpoch, cancellation);
        var newestFirst = all.Where(snapshot => snapshot.Policy == policy.Id.Name);
        var expired = newestFirst.Where((snapshot, newer) => Retention.DeletesSnapshot(policy, now - snapshot.Started, newer));
        return [.. (onlyExpired ? expired : newestFirst).Select(snapshot => snapshot.Snapshot)];
    }
}
