using Quorum.Foundation;

namespace Quorum.Declarations;

/// <summary><see cref="Release"/> drops the receipt and nothing else.</summary>
internal enum Verb { Create, Update, Adopt, Remove, Release, Keep, Skip }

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

    /// <exception cref="StageException">A file refers to something that does not exist, or would replace what is built in.</exception>
    public static ChangeSet Between(ClusterContent content, IReadOnlyList<Definition> declared)
    {
        var after = new Dictionary<Id, Definition>(content.Stored);
        foreach (var definition in declared) after[definition.Id] = definition;
        Require(content, declared, after);
        var changes = declared.Select(definition => Towards(definition, content)).OfType<Change>().ToList();
        var ids = declared.Select(definition => definition.Id).ToList();
        var left = content.Receipts.Values.ExceptBy(ids, receipt => receipt.Id)
            .OrderByDescending(receipt => Array.IndexOf(Kind.InOrder, receipt.Id.Kind)).ToList();
        // Each removal may free another.
        while (left.Select(Without).FirstOrDefault(change => change.Acts) is { } next)
        {
            changes.Add(next);
            left.Remove(next.Receipt!);
            if (next.Verb == Verb.Remove) after.Remove(next.Id);
        }
        var byHand = content.Stored.Values.Where(stored => !stored.IsBuiltIn).Select(stored => stored.Id);
        return new([.. changes, .. left.Select(Without)], [.. byHand.Except(ids).Except(content.Receipts.Keys)]);

        Change Without(Receipt receipt)
        {
            var stored = content.Stored.GetValueOrDefault(receipt.Id);
            var (verb, why) = content.Unsupported.Contains(receipt.Id.Kind) ? (Verb.Skip, NoApi(receipt.Id))
                : stored is null ? (Verb.Release, "it is gone already")
                : !receipt.Made ? (Verb.Release, "it was made by hand, and stays")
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
        if (stored is null) return To(Verb.Create);
        if (receipt is null) return To(Verb.Adopt, "it was made by hand, and follows its file from now on");
        if (receipt.Stored == Receipt.Pending) return To(Verb.Update, "an earlier run was interrupted");
        if (receipt.Stored != stored.Hash) return To(Verb.Update, "it was changed in the cluster");
        return receipt.Declared == wanted.Hash ? null : To(Verb.Update);

        Change To(Verb verb, string? why = null) => new(verb, wanted.Id, wanted, stored, receipt, why);
    }

    private static string NoApi(Id id) => $"this Elasticsearch has no {id.Kind.Api}";

    private static void Require(ClusterContent content, IReadOnlyList<Definition> declared, Dictionary<Id, Definition> after)
    {
        var missing =
            from definition in declared
            from needed in definition.Needs
            where !after.ContainsKey(needed) && !content.Unsupported.Contains(needed.Kind)
            select $"{definition.Place}: there is no {needed} → correct the name, or add cluster/{needed.Kind.Folder}/{needed.Name}.json";
        var taken =
            from definition in declared
            where content.Stored.GetValueOrDefault(definition.Id) is { IsBuiltIn: true } && !content.Receipts.ContainsKey(definition.Id)
            select $"{definition.Place}: {definition.Id} is built in → choose another name";
        if (missing.Concat(taken).ToList() is [_, ..] problems)
            throw new StageException(string.Join(Environment.NewLine, problems), "correct cluster/ and run again; none of it was applied");
    }
}
