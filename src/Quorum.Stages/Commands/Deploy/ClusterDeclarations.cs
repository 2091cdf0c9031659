using System.Text;
using System.Text.Json.Nodes;
using Quorum.Access;
using Quorum.Declarations;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>Checks, plans and applies the folder <c>cluster/</c>. Says nothing where there is none, and never was.</summary>
/// <exception cref="StageException">A file is refused.</exception>
internal sealed class ClusterDeclarations(StageContext context)
{
    private const string Title = ClusterFolder.Name + "/", Warning = "warning: ", UsersFact = "Users";

    private readonly IReadOnlyList<Definition> _declared = Read(context.Settings);

    /// <summary>For a later plan to be compared with; null when nothing is declared.</summary>
    public Dictionary<string, string>? Hashes =>
        _declared.Count == 0 ? null : _declared.ToDictionary(definition => $"{definition.Id}", definition => definition.Hash);

    /// <summary>The same, value by value and without secrets.</summary>
    public Dictionary<string, string>? Values => _declared.Count == 0 ? null : _declared
        .SelectMany(definition => JsonTree.Flat(definition.Body).Select(value => ($"{definition.Id}: {value.Key}", value.Value)))
        .ToDictionary();

    public static IReadOnlyList<Definition> Read(QuorumSettings settings)
    {
        var read = ClusterFolder.Read(settings.Root, ElasticsearchVersion.Parse(settings.ElasticsearchVersion), ProfileNames.Of(settings));
        return settings.Kibana ? [.. read.Select(DeclaredUsers.WithKibana)] : read;
    }

    public bool DiffersFrom(Dictionary<string, string>? earlier) => !(Hashes ?? []).ToHashSet().SetEquals(earlier ?? []);

    /// <summary>What differs from an earlier plan's folder, and the warnings.</summary>
    public string Since(Dictionary<string, string>? earlier, Dictionary<string, string>? values = null)
    {
        var (before, now) = (earlier ?? [], Hashes ?? []);
        return Text(now.Except(before).SelectMany(pair => before.ContainsKey(pair.Key) ? Update(pair.Key) : [$"create {pair.Key}"])
            .Concat(before.Keys.Except(now.Keys).Select(id =>
                id.StartsWith($"{Kind.User.Noun} ", StringComparison.Ordinal) ? $"disable {id}" : $"remove {id}, unless it is in use"))
            .Concat(Warned(Unread(isNew: false))));

        IEnumerable<string> Update(string id) =>
            [$"update {id}", .. values is null ? [] : JsonTree.Differences(Of(id, values), Of(id, Values!)).Select(line => $"    {line}")];

        static Dictionary<string, string> Of(string id, Dictionary<string, string> all) => all
            .Where(value => value.Key.StartsWith($"{id}: ", StringComparison.Ordinal))
            .ToDictionary(value => value.Key[(id.Length + 2)..], value => value.Value);
    }

    /// <param name="cluster">Null when there is none to ask.</param>
    public async Task<(string Text, bool Changes)> PlanAsync(
        ProvisionedCluster? cluster, CancellationToken cancellation, bool isNew = false, bool keepsImage = false)
    {
        const string noCluster = "there is no cluster to ask";
        if (cluster is null) return Uncompared(noCluster, isNew);
        ClusterContent? content = null;
        string? whyUnread = null;
        try
        {
            if (!await cluster.HasFormedAsync(cancellation)) whyUnread = noCluster;
            else if (await cluster.NodesAsync(cancellation) is []) whyUnread = "no slot has an instance";
            else content = await ContentAsync(cluster, ClusterUse.Smoke, cancellation);
        }
        catch (Exception unread) when (unread is ElasticsearchException or StageException)
        {
            whyUnread = unread.Message;
        }
        if (whyUnread is not null) return Uncompared(whyUnread, isNew && whyUnread == noCluster);
        if (content is null) return ("", false);
        var set = ChangeSet.Between(content, _declared, ProfileNames.Of(context.Settings));
        var doubts = await SimulateAsync(cluster, content, keepsImage, cancellation);
        return (Text([.. set.Lines(), .. Warned(content), .. doubts]), set.Acts);

        (string, bool) Uncompared(string why, bool willBeNew) => _declared.Count == 0
            ? ("", false)
            : (Text([.. _declared.Select(definition => $"apply {definition.Id}"), $"not compared: {why}", .. Warned(Unread(willBeNew))]),
                true);
    }

    /// <summary>Before Deploy changes anything: refuses what the plan would.</summary>
    /// <param name="digest">Of the image to be deployed; null when the registry lacks it.</param>
    /// <returns>The plan's warnings.</returns>
    public async Task<KeyValuePair<string, string>[]> CheckAsync(string? digest, CancellationToken cancellation)
    {
        if (_declared.Count == 0) return [];
        var isNew = (await context.DeployedImages.VersionsAsync(cancellation)).Count == 0;
        ProvisionedCluster? cluster = null;
        var keepsImage = false;
        try
        {
            if (!isNew) cluster = await context.ReadClusterAsync(cancellation);
            keepsImage = !isNew && (await context.DeployedImages.SingleAsync(cancellation)).Image.Digest == digest;
        }
        catch (StageException)
        {
            // The later stages may be what mends the cluster. The files are checked without it.
        }
        var lines = (await PlanAsync(cluster, cancellation, isNew, keepsImage)).Text.Split('\n');
        var warnings = lines.Where(line => line.StartsWith(Warning, StringComparison.Ordinal));
        return [.. warnings.Select(line => KeyValuePair.Create(StageOutcome.Warning, line[Warning.Length..]))];
    }

    /// <summary>Before the roll: refuses what would fail after it, such as references to things that do not exist.</summary>
    public async Task RequireAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (cluster.Kibana is { } kibana) await kibana.RequireWayAsync(cancellation);
        try
        {
            if (_declared.Count > 0 && await cluster.HasFormedAsync(cancellation)) await ChangesAsync(cluster, cancellation);
        }
        catch (ElasticsearchException)
        {
            // The roll may be what mends the cluster. The same is checked after it.
        }
    }

    /// <summary>Applies the folder, and then gives all API keys today's rights. The caller holds the cluster's lock.</summary>
    /// <returns>The roll's outcome, with what was done here.</returns>
    /// <exception cref="UndoneException">Quorum's own users, the folder, or the keys.</exception>
    public async Task<StageOutcome> ApplyAsync(
        ProvisionedCluster cluster, StageOutcome outcome, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        outcome = await UndoneException.OnFailureAsync(
            "Quorum's users and roles are not checked", RequireOwnUsersAsync(cluster, outcome, cancellation));
        outcome = await UndoneException.OnFailureAsync(
            $"{Title} is not applied", ApplyFolderAsync(cluster, outcome, progress, cancellation));
        return await UndoneException.OnFailureAsync("the API keys are not checked", AlignKeysAsync(cluster, outcome, cancellation));
    }

    /// <summary>The stage puts the users off while the cluster does not answer. This is their last turn, so a failure counts.</summary>
    private static async Task<StageOutcome> RequireOwnUsersAsync(
        ProvisionedCluster cluster, StageOutcome outcome, CancellationToken cancellation)
    {
        if (outcome.Facts.Any(fact => fact.Key == UsersFact)) return outcome;

        var nodes = await cluster.NodesAsync(cancellation);
        var changed = await cluster.Secrets.Users(login => cluster.Connect(login, nodes)).EnsureAsync(cancellation);
        if (changed is not { Count: > 0 }) return outcome;

        cluster.ForgetLogins();
        return outcome.With(UsersFact, $"made {string.Join(", ", changed)}");
    }

    private async Task<StageOutcome> AlignKeysAsync(ProvisionedCluster cluster, StageOutcome outcome, CancellationToken cancellation)
    {
        var logins = await cluster.Secrets.Store.NamesAsync(cluster.Secrets.Names.Logins, cancellation);
        if (logins.Count == 0) return outcome;

        var superuser = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
        var keys = new AccountKeys(cluster.Secrets.Store, cluster.Secrets.Names, superuser, context.Clock);
        var usesKeys = _declared.Any(DeclaredUsers.HasKey) || logins.Any(PublishedKeys.IsAboutAKey);
        try
        {
            await keys.AlignAllAsync(cancellation);
        }
        catch (ElasticsearchException away) when (away.IsTemporary && !usesKeys)
        {
            // While the bastion is down, the superuser cannot log in. A team that has no key from Quorum can still deploy then.
            return outcome.With(StageOutcome.Warning, $"the API keys were not looked at: {away.Message}");
        }
        return keys.AddTo(outcome);
    }

    private async Task<StageOutcome> ApplyFolderAsync(
        ProvisionedCluster cluster, StageOutcome outcome, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        ChangeSet? set;
        try
        {
            set = await ChangesAsync(cluster, cancellation);
        }
        catch (ElasticsearchException) when (!Directory.Exists(Path.Combine(context.Settings.Root, ClusterFolder.Name)))
        {
            // Without the folder there are at most leftovers, and the next run removes them.
            return outcome;
        }
        if (set is null) return outcome;
        var warnings = !set.Acts ? []
            : await new Applier(
                await cluster.ClientAsync(ClusterUse.Deploy, cancellation),
                await cluster.ClientAsync(ClusterUse.Admin, cancellation),
                await UsersAsync(cluster, cancellation)).ApplyAsync(set, cancellation);
        var done = set.Changes.Where(change => change.Acts).ToList();
        foreach (var change in done) progress.Report(new(Title, $"{change}"));
        outcome = outcome.With(Title, done.Count == 0 ? "nothing to change" : string.Join("; ", done));
        if (set.ByHand.Count > 0) outcome = outcome.With("Made by hand, left alone", string.Join(", ", set.ByHand));
        foreach (var warning in set.Changes.Except(done).Select(change => $"{change}").Concat(warnings))
            outcome = outcome.With(StageOutcome.Warning, warning);
        var summary = $"{outcome.Summary}; {Words.Count(done.Count, "change")} from {Title}{set.Losses}";
        outcome = outcome with { Next = [.. outcome.Next, .. DeclaredUsers.HowToDelete(set)] };
        return done.Count == 0 ? outcome : outcome with { Result = StageResult.Changed, Summary = summary };
    }

    private async Task<ChangeSet?> ChangesAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (await ContentAsync(cluster, ClusterUse.Deploy, cancellation) is not { } content) return null;
        var set = ChangeSet.Between(content, _declared, ProfileNames.Of(context.Settings));
        var users = await UsersAsync(cluster, cancellation);
        await users.RequirePasswordsAsync(set, cancellation);
        await users.RequireTunnelForKeysAsync(set, cancellation);
        return set;
    }

    private async Task<ClusterContent?> ContentAsync(ProvisionedCluster cluster, ClusterUse use, CancellationToken cancellation)
    {
        var content = await ClusterContent.ReadAsync(await cluster.ClientAsync(use, cancellation), _declared, cancellation);
        if (cluster.Connections.ByCommands) content?.TooLarge = TooLargeForACommand;
        return content;
    }

    private static string? TooLargeForACommand(Definition definition) =>
        CurlScript.Pack(Encoding.UTF8.GetBytes(definition.Body.ToJsonString())).Length is > CurlScript.MaxBodyCharacters and var size
            ? $"it has {size >> 10} KiB when packed, and a command of Systems Manager takes {CurlScript.MaxBodyCharacters >> 10} KiB"
            : null;

    /// <summary>Stands for a cluster that cannot be asked. A new one has the Basic licence, unless it asks for a trial.</summary>
    private ClusterContent Unread(bool isNew)
    {
        var config = Path.Combine(context.Settings.Root, "images/elasticsearch/config/elasticsearch.yml");
        return new() { IsKnown = isNew, IsBasic = !File.Exists(config) || !File.ReadAllText(config).Contains("self_generated") };
    }

    private IEnumerable<string> Warned(ClusterContent content)
    {
        var found = new Objections(content, _declared);
        if (found.Refusals.Count > 0) throw Refused(found.Refusals);
        return ClusterFolder.Warnings(context.Settings).Concat(found.Warnings).Select(warning => Warning + warning);
    }

    /// <summary>Has the cluster check the templates and pipelines that change, if this run may log in as the superuser.</summary>
    /// <param name="keepsImage">False makes a refusal a warning: the next image may bring what the cluster lacks.</param>
    private async Task<IEnumerable<string>> SimulateAsync(
        ProvisionedCluster cluster, ClusterContent content, bool keepsImage, CancellationToken cancellation)
    {
        var refusals = new List<string>();
        var changed = _declared.Where(each => !content.Has(each)).ToList();
        foreach (var definition in changed.Where(each => each.Id.Kind == Kind.Pipeline || each.Id.Kind == Kind.Template))
        {
            // The cluster does not have the components that come with it yet.
            if (changed.Exists(other => other.Id.Kind == Kind.Component && definition.Uses.Contains(other.Id))) continue;
            var body = definition.Body.DeepClone().AsObject();
            // Rivals are found without the cluster. With this priority it has none, not even its own earlier self.
            if (definition.Id.Kind == Kind.Template) body["priority"] = int.MaxValue - 1L;
            else body = new() { ["pipeline"] = body, ["docs"] = new JsonArray(new JsonObject { ["_source"] = new JsonObject() }) };
            try
            {
                var client = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
                await client.SimulateAsync(definition.Id.Kind.Api, body, cancellation);
            }
            catch (ElasticsearchException e) when ((int?)e.Status == 400)
            {
                refusals.Add($"{definition.Place}: Elasticsearch refuses {definition.Id}: {e.Cause ?? e.Reason}".ReplaceLineEndings(" "));
            }
            catch (Exception unasked) when (unasked is not OperationCanceledException)
            {
                // Whoever may only look gets a plan without this check.
                break;
            }
        }
        var mayBeMended = !keepsImage || changed.Exists(each => each.Id.Kind == Kind.Setting);
        return refusals.Count > 0 && !mayBeMended ? throw Refused(refusals) : refusals.Select(text => $"{Warning}as it runs now, {text}");
    }

    private static StageException Refused(IEnumerable<string> problems) =>
        new(string.Join(Environment.NewLine, problems), "correct cluster/ and run again; none of it was applied");

    private static async Task<DeclaredUsers> UsersAsync(ProvisionedCluster cluster, CancellationToken cancellation) =>
        new(cluster.Secrets.Store, cluster.Secrets.Names, await cluster.ClientAsync(ClusterUse.Admin, cancellation));

    private static string Text(IEnumerable<string> lines) => string.Concat(lines.Select(line => $"{line}\n"));
}
