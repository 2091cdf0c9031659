using Quorum.Features.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// What Deploy does with a definition. <see cref="Release"/> makes Quorum stop managing the definition, without deleting it.
/// <see cref="Leave"/> reports a manual change, without reverting it.
/// </summary>
internal enum Verb { Create, Update, Adopt, Remove, Release, Keep, Skip, Disable, Enable, Leave, Rebuild }

internal sealed record Change(
    Verb Verb, Id Id, Definition? Wanted, Definition? Stored, AppliedRecord? LastApplied, string? Why = null)
{
    public bool ChangesCluster => Verb is not (Verb.Keep or Verb.Skip or Verb.Leave);

    /// <summary>
    /// True if this change resets a user's password, because the credentials stored in SSM no longer work in Elasticsearch.
    /// </summary>
    public bool ResetsPassword { get; init; }

    /// <summary>A note about what the change does not affect, such as existing indices. The plan shows it below the differences.</summary>
    public string? Note { get; init; }

    public IEnumerable<string> Differences
    {
        get
        {
            if (Wanted is null || Stored is null) return [];

            return Id.Kind == Kind.Synonyms
                ? SynonymRules.Differences(Stored.Body, Wanted.Body)
                : JsonTree.Differences(FlatDefinition.Of(Stored), FlatDefinition.Of(Wanted));
        }
    }

    /// <summary>The lines below the change in a plan. <see cref="Differences"/> compares values as text, so it can be empty.</summary>
    public IEnumerable<string> Details => Verb != Verb.Update || Why is not null || Differences.Any()
        ? Differences
        : JsonTree.QuotingDifferences(Stored!, Wanted!)
            .DefaultIfEmpty("only the way that its file writes a value has changed, such as quotes around a number");

    public override string ToString() => $"{Verb.ToString().ToLowerInvariant()} {Id.DisplayName}{(Why is null ? "" : $": {Why}")}";
}

/// <summary>The changes that make a cluster match <c>cluster/</c>. They are computed without sending any request.</summary>
/// <param name="ManuallyCreated">
/// The manually created definitions: they have no file, were not applied by Quorum, and are not built in.
/// </param>
internal sealed record ChangeSet(IReadOnlyList<Change> Changes, IReadOnlyList<Id> ManuallyCreated)
{
    /// <summary>The cluster's definitions before the changes.</summary>
    public IReadOnlyDictionary<Id, Definition> Before { get; private init; } = new Dictionary<Id, Definition>();

    /// <summary>The cluster's definitions after the changes.</summary>
    public IReadOnlyDictionary<Id, Definition> After { get; private init; } = new Dictionary<Id, Definition>();

    public bool ChangesCluster => Changes.Any(change => change.ChangesCluster);

    /// <summary>The part of the summary line that lists removed and disabled definitions. Empty if there are none.</summary>
    public string RemovalSummary => string.Concat(
        from change in Changes
        where change.Verb is Verb.Remove or Verb.Disable
        group change.Id.DisplayName by change.Verb into ids
        select $"; {(ids.Key == Verb.Remove ? "removed" : "disabled")} {string.Join(", ", ids)}");

    /// <summary>The part of the summary line that says who needs the new credentials of returning logins.</summary>
    public string ReturnSummary => string.Concat(
        Changes.Where(change => change.Verb == Verb.Enable).Select(change => $"; enabled {change.Id.DisplayName}: {change.Why}"));

    /// <summary>
    /// Returns the changes from <c>cluster/</c> that must wait until after the roll: those that the running nodes refuse, and those that
    /// depend on them.
    /// </summary>
    /// <remarks>If any change waits, deletions wait too, because an old definition may still use what would be deleted. Disabling a removed
    /// user never waits.</remarks>
    public IReadOnlyList<Change> DeferredBy(IEnumerable<Id> refused)
    {
        var effectiveChanges = Changes.Where(change => change.ChangesCluster).ToList();
        var deferredIds = effectiveChanges.Select(change => change.Id).Intersect(refused).ToHashSet();
        if (deferredIds.Count == 0) return [];

        while (effectiveChanges.Find(change =>
            !deferredIds.Contains(change.Id) && change.Wanted?.Dependencies.Any(deferredIds.Contains) == true) is { } next)
            deferredIds.Add(next.Id);

        return effectiveChanges.FindAll(change =>
            deferredIds.Contains(change.Id) || (change.Wanted is null && change.Id.Kind != Kind.User));
    }

    /// <summary>Returns only the changes that add or remove a login or its API key, plus the changes to those logins' roles.</summary>
    public ChangeSet OnlyLoginChanges()
    {
        var logins = Changes.Where(AddsOrRemovesALogin).ToList();
        var neededRoles = logins.SelectMany(login => login.Wanted?.Dependencies ?? []).ToHashSet();

        // Keep a removed login's role for now if anything else in the cluster, such as another user, still uses that role.
        var others = Before.Values.Where(stored => !stored.IsDisabled).ExceptBy(logins.Select(login => login.Id), stored => stored.Id);
        var freedRoles = logins.SelectMany(login => login.Stored?.References ?? [])
            .Except(others.SelectMany(stored => stored.References))
            .ToHashSet();

        return this with { Changes = [.. Changes.Where(change => logins.Contains(change) || IsLoginRoleChange(change))] };

        bool IsLoginRoleChange(Change change) =>
            change.ChangesCluster && (change.Wanted is null ? freedRoles : neededRoles).Contains(change.Id);
    }

    private static bool AddsOrRemovesALogin(Change change) => change.Id.Kind == Kind.User && change switch
    {
        { Verb: Verb.Create or Verb.Enable or Verb.Disable or Verb.Remove } => true,

        // Treat an interrupted change as adding the login, because the user may exist while its password or API key is still missing.
        { Verb: Verb.Update, LastApplied.StoredHash: AppliedRecord.PendingHash } => true,
        { Verb: Verb.Update } => DeclaredUsers.HasApiKey(change.Wanted) != DeclaredUsers.HasApiKey(change.Stored),
        _ => false,
    };

    /// <exception cref="StageException">
    /// A file refers to something that does not exist, or would replace a built-in definition.
    /// </exception>
    public static ChangeSet Between(
        ClusterContent content, IReadOnlyList<Definition> declared, ProfileNames? profiles = null)
    {
        declared = [.. declared.Select(definition => DeclaredUsers.WithResolvedRights(definition, content))];

        var after = content.Stored.Where(pair => !pair.Value.IsDisabled).ToDictionary();
        foreach (var definition in declared) after[definition.Id] = definition;
        RequireNoProblems(content, declared, after, profiles);

        declared = [.. declared.Where(definition => definition.Id.Kind != Kind.Index)];
        var declaredIds = declared.Select(definition => definition.Id).ToList();
        var puts = declared.Select(definition => ForDeclared(definition, content)).OfType<Change>()
            .Select(change => change with { Note = ExistingIndices.NoteOn(change, content, after.Values) })
            .ToList();
        var removals = Removals(content, declaredIds, after, profiles);
        var manuallyCreated = content.Stored.Values
            .Where(stored => !stored.IsBuiltIn && !stored.IsDisabled && !ElasticManaged.Includes(stored))
            .Select(stored => stored.Id)
            .Except(declaredIds)
            .Except(content.AppliedRecords.Keys)
            .Except(removals.Select(removal => removal.Id));
        var toleratedDrift = declared.SelectMany(definition => Drift.ToleratedChanges(definition, content));
        return new([.. puts, .. removals, .. toleratedDrift], [.. manuallyCreated]) { Before = content.Stored, After = after };
    }

    public IEnumerable<string> Lines()
    {
        if (!ChangesCluster) yield return "nothing to change";

        foreach (var change in Changes)
        {
            yield return $"{change}";
            foreach (var difference in change.Details) yield return $"    {difference}";
            foreach (var line in SnapshotFrequency.LinesFor(change.ChangesCluster ? change.Wanted : null)) yield return line;
            if (change.Note is not null) yield return $"    {change.Note}";
        }

        if (ManuallyCreated.Count > 0) yield return $"made by hand, left alone: {Words.List(ManuallyCreated.Select(id => id.DisplayName))}";
    }

    /// <returns>Null if the cluster already has the definition.</returns>
    private static Change? ForDeclared(Definition wanted, ClusterContent content)
    {
        var stored = content.Stored.GetValueOrDefault(wanted.Id);
        var applied = content.AppliedRecords.GetValueOrDefault(wanted.Id);

        if (content.UnsupportedKinds.Contains(wanted.Id.Kind)) return NewChange(Verb.Skip, MissingApiReason(wanted.Id));
        if (ClashingOldTemplate(wanted, content) is { } old)
            return NewChange(
                Verb.Skip,
                $"an earlier Quorum release stored the same file under the wrong name {old.Name}, and Elasticsearch rejects "
                + $"a second template with the same priority; delete {old} by hand");

        if (stored is null) return NewChange(Verb.Create);
        if (stored.IsDisabled) return NewChange(Verb.Enable, wanted.Account?.ReturnNote);

        if (applied is null)
            return NewChange(Verb.Adopt, "it was made by hand, and from now on Quorum manages it from its file in cluster/");
        if (applied.StoredHash == AppliedRecord.PendingHash) return NewChange(Verb.Update, "an earlier run was interrupted");
        if (Drift.RepairReason(stored, content) is { } drift) return NewChange(Verb.Update, drift);
        if (applied.StoredHash != stored.Hash)
            return NewChange(Verb.Update, "it was changed in the cluster, and is reset to match its file");
        return applied.DeclaredHash == wanted.Hash ? null : NewChange(Verb.Update);

        Change NewChange(Verb verb, string? why = null) =>
            new(verb, wanted.Id, wanted, stored, applied, why)
            {
                ResetsPassword = content.BrokenLogins.ContainsKey(wanted.Id),
            };
    }

    /// <summary>Decides what to do with each definition that Quorum applied earlier but that no longer has a file.</summary>
    /// <param name="after">The definitions that the cluster will have. This method deletes the removed definitions from it.</param>
    private static List<Change> Removals(
        ClusterContent content, List<Id> declaredIds, Dictionary<Id, Definition> after, ProfileNames? profiles)
    {
        var undecided = content.AppliedRecords.Values.UnionBy(content.DeclaredLogins, applied => applied.Id)
            .ExceptBy(declaredIds, applied => applied.Id)
            .OrderByDescending(applied => Array.IndexOf(Kind.InApplyOrder, applied.Id.Kind))
            .ToList();

        // A definition whose file was deleted is removed only if nothing uses it. Check again after each removal: for example, removing an
        // index template can allow the removal of its component template.
        var removals = new List<Change>();
        while (undecided.Select(Decide).FirstOrDefault(change => change.ChangesCluster) is { } next)
        {
            removals.Add(next);
            undecided.Remove(next.LastApplied!);
            if (next.Verb is Verb.Remove or Verb.Disable) after.Remove(next.Id);
        }

        return [.. removals, .. undecided.Select(Decide)];

        Change Decide(AppliedRecord applied) => ForUndeclared(applied, content, after, profiles);
    }

    private static Change ForUndeclared(
        AppliedRecord applied, ClusterContent content, Dictionary<Id, Definition> after, ProfileNames? profiles)
    {
        var id = applied.Id;
        var stored = content.Stored.GetValueOrDefault(id);

        if (content.UnsupportedKinds.Contains(id.Kind)) return NewChange(Verb.Skip, MissingApiReason(id));
        if (stored is null && id.Kind == Kind.User) return NewChange(Verb.Remove, "only its credentials in SSM were left");
        if (stored is null) return NewChange(Verb.Release, "it is gone from both the files and the cluster, so Quorum stops managing it");
        if (!applied.IsCreatedByQuorum)
            return NewChange(
                Verb.Release,
                "no file declares it now, so Quorum stops managing it; it stays in the cluster, because it was originally made by hand");
        if (id.Kind == Kind.User) return NewChange(Verb.Disable, DeclaredUsers.HasApiKey(stored) ? "its API key is invalidated" : null);
        if (!id.Kind.SharesOneFile && profiles?.ProfileOf(id.Name) is { } profile) return NewChange(Verb.Keep, MisnamedReason(profile));

        var dependent = content.FindUseOf(stored, after.Values);
        return dependent is null ? NewChange(Verb.Remove) : NewChange(Verb.Keep, $"it is no longer declared, but {dependent} uses it");

        Change NewChange(Verb verb, string? why = null) => new(verb, id, Wanted: null, stored, applied, why);
    }

    /// <summary>
    /// Finds an old copy of an index template that prevents the template from being created. An earlier Quorum release stored the file
    /// <c>logs.staging.json</c> as <c>logs.staging</c> instead of <c>logs</c>. Elasticsearch rejects <c>logs</c> while that copy has the
    /// same priority.
    /// </summary>
    private static Id? ClashingOldTemplate(Definition wanted, ClusterContent content)
    {
        if (wanted.Profile is null || wanted.Id.Kind != Kind.Template) return null;

        var old = content.Stored.GetValueOrDefault(wanted.Id with { Name = $"{wanted.Id.Name}.{wanted.Profile}" });
        return old is not null && old.Priority == wanted.Priority ? old.Id : null;
    }

    private static string MisnamedReason(string profile) =>
        $"an earlier Quorum release created it under the wrong name, by including .{profile} from the file name. "
        + "Deploy leaves it in effect; delete it by hand when nothing needs it";

    private static string MissingApiReason(Id id) => $"this Elasticsearch has no {id.Kind.Api} API";

    private static void RequireNoProblems(
        ClusterContent content,
        IReadOnlyList<Definition> declared,
        Dictionary<Id, Definition> after,
        ProfileNames? profiles)
    {
        var missing =
            from definition in declared
            from needed in definition.Dependencies
            where !after.ContainsKey(needed) && !content.UnsupportedKinds.Contains(needed.Kind)
            select $"{definition.Location}: there is no {needed} → {RemedyForMissing(needed, profiles)}";
        var builtIn =
            from definition in declared
            where content.Stored.GetValueOrDefault(definition.Id) is { IsBuiltIn: true }
            where !content.AppliedRecords.ContainsKey(definition.Id)
            select $"{definition.Location}: {definition.Id} is built in → {BuiltInNames.RemedyFor(definition.Id)}";
        var refusals = new DefinitionValidator(content, declared).Refusals;

        List<string> problems = [.. missing, .. builtIn, .. refusals];
        if (problems.Count > 0) throw ClusterFolder.ValidationError(problems);
    }

    private static Remedy RemedyForMissing(Id needed, ProfileNames? profiles)
    {
        if (profiles?.ProfileOf(needed.Name) is { } profile)
        {
            var name = needed.Name[..^(profile.Length + 1)];
            return $"change the reference to {name}, because the profile suffix of a file name is not part of the definition's name";
        }

        if (needed.Name.StartsWith('.'))
            return "delete the reference. The running cluster lacks this definition, and you cannot add it to cluster/, "
                + "because names that begin with a dot are reserved for Elasticsearch";

        return $"correct the name, or add cluster/{needed.Kind.Folder}/{needed.Name}.json";
    }
}
