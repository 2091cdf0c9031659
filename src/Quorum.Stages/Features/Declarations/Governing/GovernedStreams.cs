using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Retentions;

namespace Quorum.Features.Declarations.Governing;

/// <summary>
/// Carries a template's lifecycle and options over to its existing data streams, and compares what each stream keeps before and after.
/// Elasticsearch itself copies both only when it creates a stream.
/// </summary>
internal sealed class GovernedStreams(ExistingData data, Lifecycles before, Lifecycles after, IReadOnlyList<Change> changes)
{
    private const string SettingPrefix = "data_streams.lifecycle.retention.", DefaultFailureRetention = "30d";

    private static readonly Kind[] Sections = [Kind.StreamLifecycle, Kind.StreamOptions];

    private List<Change> SettingChanges => field ??= [.. changes.Where(change => IsRetentionSetting(change.Id))];

    public static bool IsRetentionSetting(Id id) => id.Kind == Kind.Setting && id.Name.StartsWith(SettingPrefix, StringComparison.Ordinal);

    /// <summary>Returns a write for each stream that differs from what a declared template or component gives it.</summary>
    public async Task<List<Change>> WritesAsync(IReadOnlyList<Definition> declared)
    {
        var declaring = Sections.ToDictionary(
            kind => kind, kind => declared.Where(each => Declares(each, kind)).Select(each => each.Id).ToHashSet());
        if (declaring.Values.All(ids => ids.Count == 0)) return [];

        var writes =
            from stream in await data.Streams
            where $"{stream.Value!["system"]}" != "true"
            let template = after.TemplateFor(stream.Key)
            from kind in Sections
            where after.PartsOf(template).Exists(part => declaring[kind].Contains(part.Id))
            let wanted = after.SectionOf(template, kind)
            let stored = stream.Value![kind.WrapperField!]?.DeepClone()
            where wanted is not null && !IsSame(kind, stored, wanted)
            let id = new Id(kind, stream.Key)
            select new Change(Verb.Update, id, new(id, wanted), stored is null ? null : new(id, stored), LastApplied: null);
        return [.. writes];
    }

    /// <param name="writes">The result of <see cref="WritesAsync"/>, without those that are left out.</param>
    public async Task<List<Finding>> FindAsync(List<Change> writes)
    {
        if (writes is [] && SettingChanges is []) return [];

        var settings = await data.Settings;
        var members = await data.Members;
        var preferringStream = (await data.Indices).Where(YieldsToItsStream).Select(index => index.Name).ToHashSet();
        var writesById = writes.ToDictionary(write => write.Id);
        var findings =
            from stream in await data.Streams
            from kind in Sections
            let store = kind == Kind.StreamOptions ? stream.Key + ElasticsearchClient.FailuresSelector : stream.Key
            where members.ContainsKey(store)
            let write = writesById.GetValueOrDefault(new(kind, stream.Key))
            let stored = stream.Value![kind.WrapperField!]
            let isInternal = stream.Key.StartsWith('.') || $"{stream.Value!["system"]}" == "true"
            let hasIlmBehind = members[store].Any(preferringStream.Contains)
            let old = TermsOf(kind, stored, hasIlmBehind, name => isInternal ? null : settings.Explicit(name))
            let next = TermsOf(kind, write?.Wanted!.Body ?? stored, hasIlmBehind, name => isInternal ? null : NextValue(name, settings))
            let unwritten = TermsOf(kind, stored, hasIlmBehind, name => isInternal ? null : NextValue(name, settings))
            from finding in FindingsOf(store, write, old, unwritten, next)
            select finding;
        return [.. findings.OfType<Finding>()];
    }

    private static bool Declares(Definition definition, Kind section) =>
        definition.Id.Kind.IsTemplate && definition.Body["template"]?[section.Folder] is not null;

    private static bool YieldsToItsStream(IndexSettings index) =>
        index[IlmSettings.PolicySetting] is [_, ..] && index["index.lifecycle.prefer_ilm"] == "false";

    /// <summary>Elasticsearch adds <c>enabled: true</c> to a lifecycle, and stores no empty options.</summary>
    private static bool IsSame(Kind kind, JsonNode? stored, JsonNode? wanted)
    {
        var isOnOneSide = kind == Kind.StreamLifecycle && (stored is null) != (wanted is null);
        return !isOnOneSide && ValuesOf(stored).Hash == ValuesOf(wanted).Hash;

        static RetentionTerms ValuesOf(JsonNode? section) => new(JsonTree.Flatten(section ?? new JsonObject())
            .Where(value => value is not { Key: "enabled" or "failure_store.lifecycle.enabled", Value: "true" }));
    }

    /// <param name="hasIlmBehind">Whether an index has a lifecycle policy that takes over if the stream's lifecycle is off.</param>
    private static RetentionTerms TermsOf(Kind kind, JsonNode? section, bool hasIlmBehind, Func<string, string?> setting)
    {
        var isFailureStore = kind == Kind.StreamOptions;
        var lifecycle = isFailureStore ? section?["failure_store"]?["lifecycle"] ?? new JsonObject() : section;
        var byDefault = isFailureStore ? Limit("failures_default") ?? DefaultFailureRetention : Limit("default");
        var terms = RetentionTerms.OfStream(lifecycle is null ? null : JsonTree.Flatten(lifecycle), byDefault, Limit("max"));
        if (!hasIlmBehind) return terms;

        var isOn = lifecycle is not null && $"{lifecycle["enabled"]}" != "false";
        return new([.. terms.Fields, new("managed_by", isOn ? "the stream" : "ILM")]);

        string? Limit(string name) => setting(SettingPrefix + name) is { } value and not "-1" ? value : null;
    }

    private string? NextValue(string name, ClusterSettings settings) =>
        settings.ExplicitWith(name, after.Find(new(Kind.Setting, name))?.Body.ToString());

    /// <param name="unwritten">The terms with the new settings, but without the write to the stream.</param>
    private Finding?[] FindingsOf(string store, Change? write, RetentionTerms old, RetentionTerms unwritten, RetentionTerms next)
    {
        var ofSettings = GoverningChange.Between("settings", $"the settings {SettingPrefix}*", old, unwritten);
        if (write is null) return [Finding.Of(ofSettings, [store], SettingChanges)];

        // If the template's value stays, the stream differs for a reason of its own, which must not hold up the settings.
        var (oldTemplate, template) = (before.TemplateFor(write.Id.Name), after.TemplateFor(write.Id.Name)!);
        if (IsSame(write.Id.Kind, before.SectionOf(oldTemplate, write.Id.Kind), write.Wanted!.Body))
            return [Finding.Of(ofSettings, [store], SettingChanges), Finding.Of(ChangeFrom(unwritten), [store], [write])];

        var parts = before.PartsOf(oldTemplate).Concat(after.PartsOf(template)).Select(part => part.Id);
        return [Finding.Of(ChangeFrom(old), [store], [write, .. SettingChanges, .. changes.IntersectBy(parts, each => each.Id)])];

        GoverningChange? ChangeFrom(RetentionTerms terms) =>
            GoverningChange.Between($"streams-{template.Id.Name}", $"the data streams of {template.Id}", terms, next);
    }
}
