using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Resolves the index expression in a request path: names, wildcards, and <c>-name</c> exclusions after a wildcard.</summary>
internal sealed class IndexExpression(RestCall call, Route route)
{
    private readonly string[] _terms = call["index"] is null or "_all" ? ["*"] : call["index"]!.Split(',');

    /// <summary>The names without wildcards. Each must exist, and the caller must have privileges for it.</summary>
    public IEnumerable<string> Named => _terms.Where((term, at) => !term.Contains('*') && !Excludes(at));

    private bool TakesHidden => call.Query("expand_wildcards") is { } kinds
        ? kinds.Split(',').Intersect(["all", "hidden"]).Any()
        : route.Wildcards == Wildcards.All || route.TakesHidden;

    private bool TakesClosed => call.Query("expand_wildcards") is { } kinds
        ? kinds.Split(',').Intersect(["all", "closed"]).Any()
        : !route.NeedsOpen && !route.SkipsClosed;

    public IEnumerable<IndexState> Of(ClusterState state) => state.Indices.Where(Takes);

    private bool Excludes(int at) => _terms[at].StartsWith('-') && _terms.Take(at).Any(term => term.Contains('*'));

    /// <summary>
    /// Returns true if the expression selects the index. An index that is excluded by name is still selected if a wildcard matches one of
    /// its aliases.
    /// </summary>
    private bool Takes(IndexState index) =>
        Takes(index, index.Name, term => Means(term, index))
        || index.Outline.Aliases.Keys.Any(alias => Takes(index, alias, term => Privileges.Matches(term, alias)));

    /// <param name="name">The index name or an alias. A wildcard matches only names that the caller is authorized to use.</param>
    private bool Takes(IndexState index, string name, Func<string, bool> means)
    {
        var taken = false;
        for (var at = 0; at < _terms.Length; at++)
        {
            if (Excludes(at)) taken &= !means(_terms[at][1..]);
            else taken |= means(_terms[at]) && (!_terms[at].Contains('*') || (IsFoundBy(_terms[at], index) && MayUse(name)));
        }

        return taken;
    }

    private static bool Means(string term, IndexState index) =>
        Privileges.Matches(term, index.Name) || (Rest.StreamOf(index) is { } stream && Privileges.Matches(term, stream));

    private bool IsFoundBy(string wildcard, IndexState index)
    {
        var isOfStream = Rest.StreamOf(index) is { } stream && Privileges.Matches(wildcard, stream);
        var bothHaveDots = wildcard.StartsWith('.') && index.Name.StartsWith('.');
        var isVisible = TakesHidden || isOfStream || bothHaveDots || index.Settings.GetValueOrDefault("index.hidden") != "true";
        return isVisible && (TakesClosed || !index.Outline.IsClosed);
    }

    private bool MayUse(string name)
    {
        if (call.Caller is not { } caller || route.Wildcards == Wildcards.All) return true;
        if (route.Actions.All(action => Privileges.IsOfCluster(action) || caller.May(action, name))) return true;

        Authorization.RequireKnownPrivileges(caller);
        return false;
    }
}

/// <summary>Specifies which indices the wildcards in a route's path can match.</summary>
internal enum Wildcards
{
    /// <summary>The indices that are not hidden and on which the caller is authorized to perform the route's actions.</summary>
    Usable,

    /// <summary>All indices. Used by routes that respond from the cluster state.</summary>
    All,
}
