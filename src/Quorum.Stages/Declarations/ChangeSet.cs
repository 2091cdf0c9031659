using Quorum.Foundation;

namespace Quorum.Declarations;

/// <summary><see cref="Release"/> drops the receipt and nothing else.</summary>
internal enum Verb { Create, Update, Adopt, Remove, Release, Keep, Skip, Disable, Enable }

internal sealed record Change(Verb Verb, Id Id, Definition? Wanted, Definition? Stored, Receipt? Receipt, string? Why = null)
{
    public bool Acts => Verb is not (Verb.Keep or Verb.Skip);

    public IEnumerable<string> Differences => Wanted is null || Stored is null ? [] : JsonTree.Differences(Stored.Body, Wanted.Body);

    public override string ToString() => $"{Verb.ToString().ToLowerInvariant()} {Id}{(Why is null ? "" : $": {Why}")}";
}

/// <summary>The way from what a cluster has to what the folder declares. Pure.</summary>
/// <param name="ByHand">What has neither a file nor a receipt, and is not built in.</param>
internal sealed record ChangeSet(IReadOnlyList<Change> Changes, IReadOnlyList<Id> ByHand)
{
    public bool Acts => Changes.Any(change => change.Acts);

    /// <summary>What it takes away, for the result line; empty when nothing.</summary>
    public string Losses => string.Concat(
        from change in Changes
        where change.Verb is Verb.Remove or Verb.Disable
        group change.Id by change.Verb into ids
        select $"; {(ids.Key == Verb.Remove ? "removed" : "disabled")} {string.Join(", ", ids)}");

    /// <exception cref="StageException">A file refers to something that does not exist, or would replace what is built in.</exception>
    public static ChangeSet Between(ClusterContent content, IReadOnlyList<Definition> declared, ProfileNames? profiles = null)
    {
        declared = [.. declared.Select(definition => DeclaredUsers.WithKeptRights(definition, content))];
        var after = content.Stored.Where(pair => !pair.Value.IsDisabled).ToDictionary();
        foreach (var definition in declared) after[definition.Id] = definition;
        Require(content, declared, after, profiles);
        var changes = declared.Select(definition => Towards(definition, content)).OfType<Change>().ToList();
        var ids = declared.Select(definition => definition.Id).ToList();
        var left = content.Receipts.Values.ExceptBy(ids, receipt => receipt.Id)
            .OrderByDescending(receipt => Array.IndexOf(Kind.InOrder, receipt.Id.Kind)).ToList();
        // Each removal may free another.
        while (left.Select(Without).FirstOrDefault(change => change.Acts) is { } next)
        {
            changes.Add(next);
            left.Remove(next.Receipt!);
            if (next.Verb is Verb.Remove or Verb.Disable) after.Remove(next.Id);
        }
        var byHand = content.Stored.Values.Where(stored => !stored.IsBuiltIn && !stored.IsDisabled).Select(stored => stored.Id);
        return new([.. changes, .. left.Select(Without)], [.. byHand.Except(ids).Except(content.Receipts.Keys)]);

        Change Without(Receipt receipt)
        {
            var stored = content.Stored.GetValueOrDefault(receipt.Id);
            var (verb, why) = content.Unsupported.Contains(receipt.Id.Kind) ? (Verb.Skip, NoApi(receipt.Id))
                : stored is null ? (Verb.Release, "it is gone already")
                : !receipt.Made ? (Verb.Release, "it was made by hand, and stays")
                : receipt.Id.Kind == Kind.User ? (Verb.Disable, $"its password is kept{KeyNote(stored, "ends")}")
                : !receipt.Id.Kind.IsOneFile && profiles?.In(receipt.Id.Name) is { } profile ? (Verb.Keep, NamedAfter(profile))
                : content.UserOf(stored, after.Values) is { } user ? (Verb.Keep, $"it is no longer declared, but {user} uses it")
                : (Verb.Remove, null);
            return new(verb, receipt.Id, null, stored, receipt, why);
        }
    }

    public IEnumerable<string> Lines()
    {
        if (!Acts) yield return "nothing to change";
        foreach (var change in Changes)
        {
            yield return $"{change}";
            foreach (var difference in change.Differences) yield return $"    {difference}";
        }
        if (ByHand.Count > 0) yield return $"made by hand, left alone: {string.Join(", ", ByHand)}";
    }

    private static Change? Towards(Definition wanted, ClusterContent content)
    {
        var (stored, receipt) = (content.Stored.GetValueOrDefault(wanted.Id), content.Receipts.GetValueOrDefault(wanted.Id));
        if (content.Unsupported.Contains(wanted.Id.Kind)) return To(Verb.Skip, NoApi(wanted.Id));
        if (Rival(wanted, content) is { } rival) return To(Verb.Skip, $"{rival} has the same priority; delete that one by hand");
        if (stored is null) return To(Verb.Create);
        if (stored.IsDisabled) return To(Verb.Enable, $"it has the password that it had{KeyNote(wanted, "is a new one")}");
        if (receipt is null) return To(Verb.Adopt, "it was made by hand, and follows its file from now on");
        if (receipt.Stored == Receipt.Pending) return To(Verb.Update, "an earlier run was interrupted");
        if (receipt.Stored != stored.Hash) return To(Verb.Update, "it was changed in the cluster");
        return receipt.Declared == wanted.Hash ? null : To(Verb.Update);

        Change To(Verb verb, string? why = null) => new(verb, wanted.Id, wanted, stored, receipt, why);
    }

    /// <summary>The template that an earlier release made of the same file, if Elasticsearch cannot have both.</summary>
    private static Id? Rival(Definition wanted, ClusterContent content) =>
        wanted.Profile is { } profile && wanted.Id.Kind == Kind.Template
        && content.Stored.GetValueOrDefault(wanted.Id with { Name = $"{wanted.Id.Name}.{profile}" }) is { } former
        && former.Priority == wanted.Priority
            ? former.Id
            : null;

    private static string NamedAfter(string profile) =>
        $"an earlier release applied it under this name, but such a file is now for the profile {profile} only; "
        + "it stays in force until you delete it by hand";

    private static string KeyNote(Definition user, string fate) => DeclaredUsers.HasKey(user) ? $", but its API key {fate}" : "";

    private static string NoApi(Id id) => $"this Elasticsearch has no {id.Kind.Api}";

    private static void Require(
        ClusterContent content, IReadOnlyList<Definition> declared, Dictionary<Id, Definition> after, ProfileNames? profiles)
    {
        var missing =
            from definition in declared
            from needed in definition.Needs
            where !after.ContainsKey(needed) && !content.Unsupported.Contains(needed.Kind)
            select $"{definition.Place}: there is no {needed} → " + (profiles?.In(needed.Name) is { } profile
                ? $"write {needed.Name[..^(profile.Length + 1)]}: the profile in a file's name is no part of the definition's"
                : needed.Name.StartsWith('.') ? "delete the reference: no file can declare a name that begins with a dot"
                : $"correct the name, or add cluster/{needed.Kind.Folder}/{needed.Name}.json");
        var taken =
            from definition in declared
            where content.Stored.GetValueOrDefault(definition.Id) is { IsBuiltIn: true } && !content.Receipts.ContainsKey(definition.Id)
            select $"{definition.Place}: {definition.Id} is built in → choose another name";
        if (missing.Concat(taken).Concat(new Objections(content, declared).Refusals).ToList() is [_, ..] problems)
            throw new StageException(string.Join(Environment.NewLine, problems), "correct cluster/ and run again; none of it was applied");
    }
}
