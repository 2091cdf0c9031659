using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Declarations.Fit;

namespace Quorum.Features.Declarations;

/// <summary>A cluster's current templates, policies, settings and other definitions that <c>cluster/</c> can declare.</summary>
internal sealed partial class ClusterContent
{
    public Dictionary<Id, Definition> Stored { get; } = [];

    public Dictionary<Id, AppliedRecord> AppliedRecords { get; } = [];

    /// <summary>The transient settings. Each overrides the persistent setting of the same name.</summary>
    public Dictionary<string, JsonNode?> TransientSettings { get; } = [];

    /// <summary>The users whose login in SSM does not work, with the reason. Empty if the run has no permission to read logins.</summary>
    public Dictionary<Id, string> BrokenLogins { get; } = [];

    /// <summary>The settings in the checkout's <c>elasticsearch.yml</c>. Settings with several values are omitted.</summary>
    public IReadOnlyDictionary<string, string> NodeSettings { get; set; } = new Dictionary<string, string>();

    /// <summary>The kinds of definition that this cluster does not support. For example, it has no roles if security is off.</summary>
    public HashSet<Kind> UnsupportedKinds { get; } = [];

    /// <summary>
    /// Whether Quorum lacks permission to read synonym sets, because its roles date from an earlier release. Deploy updates the roles
    /// before it applies any file.
    /// </summary>
    public bool CannotReadSynonyms { get; private set; }

    public List<IndexSettings> Indices { get; } = [];

    /// <summary>False if the cluster could not be queried.</summary>
    public bool WasRead { get; init; } = true;

    public SortedSet<string> Repositories { get; } = ["quorum"];

    public bool HasBasicLicence { get; set; } = true;

    /// <summary>Returns an error message if a definition is too large to send through SSM RunCommand, or null if it fits.</summary>
    public Func<Definition, string?> SizeErrorOf { get; set; } = _ => null;

    /// <summary>
    /// The current state of each definition that the last deployment applied from a file. A definition that was deleted since has an empty
    /// body.
    /// </summary>
    public IReadOnlyList<Definition> Applied =>
    [
        .. from applied in AppliedRecords.Values
           where applied.DeclaredHash != AppliedRecord.DeletedFileHash
           orderby Array.IndexOf(Kind.InApplyOrder, applied.Id.Kind), applied.Id.Name
           select Stored.GetValueOrDefault(applied.Id) ?? new Definition(applied.Id, new JsonObject()),
    ];

    /// <summary>
    /// The logins from <c>users.yml</c>, as their users tell. A restore of the global state rewinds <see cref="AppliedRecords"/>, but not
    /// the users.
    /// </summary>
    public IEnumerable<AppliedRecord> DeclaredLogins =>
        Stored.Values.Where(stored => stored.IsDeclaredLogin).Select(login => new AppliedRecord(login.Id, IsCreatedByQuorum: true));

    /// <summary>Returns the stored definitions as they will be once the given ones are applied.</summary>
    public Dictionary<Id, Definition> StoredWith(IEnumerable<Definition> definitions) =>
        Stored.Values.Concat(definitions).GroupBy(each => each.Id).ToDictionary(same => same.Key, same => same.Last());

    /// <summary>Whether exactly this definition was applied, and nobody has changed it in the cluster since.</summary>
    public bool IsAppliedUnchanged(Definition wanted)
    {
        var applied = AppliedRecords.GetValueOrDefault(wanted.Id);
        if (applied is null || applied.DeclaredHash != wanted.Hash) return false;

        return applied.StoredHash == Stored.GetValueOrDefault(wanted.Id)?.Hash;
    }

    /// <summary>
    /// Reads the cluster's definitions and Quorum's record of what it applied, to detect manual changes. Uses no file of the checkout.
    /// </summary>
    public static async Task<ClusterContent> ReadAppliedAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var content = new ClusterContent();
        await content.ReadSettingsAndAppliedRecordsAsync(client, cancellation);
        if (content.AppliedRecords.Count > 0) await content.ReadDefinitionsAsync(client, cancellation);
        await content.ReadSynonymsAsync(client, [], readAllSets: false, cancellation);
        if (content.Applied.Any(MayDeleteAStream)) content.Indices.AddRange(await client.IndexSettingsAsync(cancellation));
        return content;
    }

    /// <summary>Reads only the settings and these kinds, so that it also works while the security index is lost.</summary>
    public static async Task<ClusterContent> ReadKindsAsync(ElasticsearchClient client, Kind[] kinds, CancellationToken cancellation)
    {
        var content = new ClusterContent();
        await content.ReadSettingsAndAppliedRecordsAsync(client, cancellation);
        await content.ReadDefinitionsAsync(client, cancellation, kinds);
        return content;
    }

    /// <returns>Null if <c>cluster/</c> declares nothing and the cluster has no definition that Quorum manages.</returns>
    public static async Task<ClusterContent?> ReadAsync(
        ElasticsearchClient client,
        IReadOnlyList<Definition> declared,
        CancellationToken cancellation,
        bool readEverything = false)
    {
        var content = new ClusterContent();
        var settings = content.ReadSettingsAndAppliedRecordsAsync(client, cancellation);
        if (declared.Count == 0 && !readEverything && !await ManagesAnythingAsync()) return null;

        // The requests overlap, but only one response at a time may be added.
        var definitions = RequestDefinitionsAsync(client, ListedKinds, cancellation);
        await Task.WhenAll(settings, definitions);
        foreach (var (kind, response) in await definitions) content.Add(kind, response);
        await content.ReadSynonymsAsync(client, declared, readAllSets: readEverything, cancellation);

        var mayRemove = content.AppliedRecords.Keys.Except(declared.Select(definition => definition.Id)).Any();
        var needsIndexSettings =
            declared.Any(each => IsShardLimit(each.Id) || (each.Id.Kind.IsTemplate && !content.IsAppliedUnchanged(each)));
        var addsAPolicy = declared.Any(each => each.Id.Kind == Kind.Ilm && !content.Stored.ContainsKey(each.Id));
        if (mayRemove || needsIndexSettings || addsAPolicy || declared.Any(MayDeleteAStream))
            content.Indices.AddRange(await client.IndexSettingsAsync(cancellation));

        var changedKinds = declared.Where(each => !content.IsAppliedUnchanged(each)).Select(each => each.Id.Kind).ToList();
        if (changedKinds.Contains(Kind.Slm)) await content.ReadRepositoriesAsync(client, cancellation);

        var mayNeedLicence = changedKinds.Intersect([Kind.Role, Kind.Ilm, Kind.Pipeline]).Any();
        if (mayNeedLicence) await content.ReadLicenceAsync(client, cancellation);

        return content;

        async Task<bool> ManagesAnythingAsync()
        {
            var users = client.DefinitionsAsync(Kind.User.Api, cancellation);
            await Task.WhenAll(settings, users);
            content.Add(Kind.User, await users);
            return content.AppliedRecords.Count > 0 || content.DeclaredLogins.Any();
        }
    }

    /// <summary>Checks whether a definition is still in use. For example, an index may still use a lifecycle policy.</summary>
    /// <param name="others">The definitions that the cluster will have after the deployment.</param>
    /// <returns>The first use found, such as "index logs-1", or null if there is none.</returns>
    public string? FindUseOf(Definition definition, IReadOnlyCollection<Definition> others)
    {
        foreach (var (index, settings) in Indices)
        {
            var isInSettings = settings.Any(pair => Definition.ReferenceInSetting(pair.Key, pair.Value) == definition.Id);
            if (isInSettings || IsTemplateOf(index, definition, others)) return $"index {index}";
        }

        var dependent = others.FirstOrDefault(other => other.Id != definition.Id && other.References.Contains(definition.Id));
        return dependent?.Id.ToString();
    }

    /// <summary>
    /// Returns whether the template matches the index or its data stream, and no matching template has a higher priority.
    /// </summary>
    public static bool IsTemplateOf(string index, Definition template, IReadOnlyCollection<Definition> others)
    {
        var backing = BackingIndex().Match(index);
        var name = backing.Success ? backing.Groups["stream"].Value : index;
        if (!template.Matches(name)) return false;

        return !others.Any(other => other.Matches(name) && other.Priority > template.Priority);
    }

    /// <summary>Returns the data streams whose newest index has the lifecycle policy, whatever their template says today.</summary>
    public IEnumerable<string> StreamsWrittenUnder(string policy) =>
        from index in Indices
        let name = BackingIndex().Match(index.Name)
        where name is { Success: true, Index: 0 }
        orderby name.Groups["generation"].Value
        group index by name.Groups["stream"].Value into stream
        where stream.Last()[IlmSettings.PolicySetting] == policy
        select stream.Key;

    private static bool MayDeleteAStream(Definition each) => each.Id.Kind == Kind.Ilm && new Lifecycle(each).DeletesWithoutRollover;

    private static Kind[] ListedKinds => [.. Kind.InApplyOrder.Except([Kind.Setting, Kind.Synonyms])];

    private static bool IsShardLimit(Id id) => id.Name.EndsWith("_shards_per_node", StringComparison.Ordinal);

    private async Task ReadSettingsAndAppliedRecordsAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var settings = await client.ExplicitSettingsAsync(cancellation);
        foreach (var (name, value) in settings["transient"] as JsonObject ?? []) TransientSettings[name] = value;
        foreach (var (name, value) in settings["persistent"] as JsonObject ?? [])
        {
            var setting = new Definition(new(Kind.Setting, name), value!);
            if (!name.StartsWith(AppliedRecord.Prefix, StringComparison.Ordinal)) Stored[setting.Id] = setting;
            else if (AppliedRecord.Parse($"{setting.Body}") is { } applied) AppliedRecords[applied.Id] = applied;
        }
    }

    private async Task ReadDefinitionsAsync(ElasticsearchClient client, CancellationToken cancellation, Kind[]? only = null)
    {
        foreach (var (kind, response) in await RequestDefinitionsAsync(client, only ?? ListedKinds, cancellation)) Add(kind, response);
    }

    private static async Task<IEnumerable<(Kind Kind, JsonObject? Response)>> RequestDefinitionsAsync(
        ElasticsearchClient client, Kind[] kinds, CancellationToken cancellation)
    {
        return kinds.Zip(await Concurrently.SelectAsync(kinds, ReadAsync, cancellation));

        async Task<JsonObject?> ReadAsync(Kind kind) =>
            kind == Kind.Script ? await client.StoredScriptsAsync(cancellation) : await client.DefinitionsAsync(kind.Api, cancellation);
    }

    /// <summary>
    /// Reads synonym sets. Each set takes one request, so by default a set is read only if a file refers to it or Quorum applied it
    /// earlier.
    /// </summary>
    private async Task ReadSynonymsAsync(
        ElasticsearchClient client, IReadOnlyList<Definition> declared, bool readAllSets, CancellationToken cancellation)
    {
        var mentionedIds = declared.SelectMany(definition => definition.References.Append(definition.Id)).Concat(AppliedRecords.Keys);
        var names = mentionedIds.Where(id => id.Kind == Kind.Synonyms).Select(id => id.Name).ToHashSet();
        try
        {
            if (readAllSets) names.UnionWith(await client.SynonymSetNamesAsync(cancellation) ?? []);
            var bodies = await Concurrently.SelectAsync(names, name => client.SynonymSetAsync(name, cancellation), cancellation);
            foreach (var (id, body) in names.Select(name => new Id(Kind.Synonyms, name)).Zip(bodies))
            {
                if (body is null) UnsupportedKinds.Add(id.Kind);
                else if (body.Count > 0) Stored[id] = new(id, body);
            }
        }
        catch (ElasticsearchException denied)
            when (denied.Status == HttpStatusCode.Forbidden && AppliedRecords.Keys.All(id => id.Kind != Kind.Synonyms))
        {
            CannotReadSynonyms = true;
        }
    }

    private void Add(Kind kind, JsonObject? response)
    {
        if (response is null)
        {
            UnsupportedKinds.Add(kind);
            return;
        }

        var definitions = kind.Read(response);
        if (kind == Kind.User) definitions = DeclaredUsers.MergeIntoLogins(definitions, this);
        foreach (var definition in definitions) Stored[definition.Id] = definition;
    }

    private async Task ReadRepositoriesAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var repositories = await client.RepositoriesAsync(cancellation);
        Repositories.UnionWith(repositories.Select(repository => repository.Name));
    }

    private async Task ReadLicenceAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var response = await client.DefinitionsAsync("/_license", cancellation);
        HasBasicLicence = response?["license"]?["type"]?.ToString() is null or "basic";
    }

    [GeneratedRegex(@"\.ds-(?<stream>.+?)(-\d{4}\.\d\d\.\d\d)?-(?<generation>\d{6})\z")]
    private static partial Regex BackingIndex();
}
