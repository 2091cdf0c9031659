using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Resolves the index expression in a request path: names, wildcards, and <c>-name</c> exclusions after a wildcard.</summary>
internal sealed class IndexExpression(RestCall call, Route route)
{
    private readonly string[] _terms = call["index"] is null or "_all" ? ["*"] : call["index"]!.Split(',');

    /// <summary>The names without wildcards. Each must exist, and the caller must have privileges for it.</summary>
    public IEnumerable<string> ExplicitNames => _terms.Where((term, position) => !term.Contains('*') && !IsExclusion(position));

    private bool IncludesHidden => call.Query("expand_wildcards") is { } kinds
        ? kinds.Split(',').Intersect(["all", "hidden"]).Any()
        : route.Wildcards == Wildcards.All || route.TakesHidden;

    private bool IncludesClosed => call.Query("expand_wildcards") is { } kinds
        ? kinds.Split(',').Intersect(["all", "closed"]).Any()
        : !route.NeedsOpen && !route.SkipsClosed;

    public IEnumerable<IndexState> Of(ClusterState state) => state.Indices.Where(Selects);

    private bool IsExclusion(int position) => _terms[position].StartsWith('-') && _terms.Take(position).Any(term => term.Contains('*'));

    /// <summary>
    /// Returns true if the expression selects the index. An index that is excluded by name is still selected if a wildcard matches one of
    /// its aliases.
    /// </summary>
    private bool Selects(IndexState index) =>
        Selects(index, index.Name, term => MatchesTerm(term, index))
        || index.Outline.Aliases.Keys.Any(alias => Selects(index, alias, term => Privileges.Matches(term, alias)));

    /// <param name="name">The index name or an alias. A wildcard matches only names that the caller is authorized to use.</param>
    private bool Selects(IndexState index, string name, Func<string, bool> matches)
    {
        var isSelected = false;
        for (var position = 0; position < _terms.Length; position++)
        {
            if (IsExclusion(position)) isSelected &= !matches(_terms[position][1..]);
            else isSelected |= matches(_terms[position])
                && (!_terms[position].Contains('*') || (IsVisibleTo(_terms[position], index, name) && MayUse(name, _terms[position])));
        }

        return isSelected;
    }

    private static bool MatchesTerm(string term, IndexState index) =>
        Privileges.Matches(term, index.Name)
        || (Rest.StreamOf(index) is { } stream && Privileges.Matches(term, stream))
        || (term.EndsWith(Rest.FailuresSelector, StringComparison.Ordinal)
            && Rest.FailureStreamOf(index) is { } owner
            && Privileges.Matches(term, owner + Rest.FailuresSelector));

    /// <param name="name">The index name or an alias. A visible alias also leads to an index that is hidden.</param>
    private bool IsVisibleTo(string wildcard, IndexState index, string name)
    {
        // Without security, a request for everything lists the indices themselves, and ignores their aliases.
        var followsAlias = name != index.Name && (call.Caller is not null || _terms is not ["*"]);
        var isHidden = followsAlias ? Rest.IsHiddenAlias(index.Outline, name) : index.Settings.GetValueOrDefault("index.hidden") == "true";
        var matchesStream = Rest.StreamOf(index) is { } stream && Privileges.Matches(wildcard, stream);
        var bothStartWithDot = wildcard.StartsWith('.') && name.StartsWith('.');
        var isVisible = IncludesHidden || matchesStream || bothStartWithDot || !isHidden;
        return isVisible && (IncludesClosed || !index.Outline.IsClosed);
    }

    private bool MayUse(string name, string wildcard)
    {
        if (call.Caller is not { } caller || route.Wildcards == Wildcards.All) return true;
        if (wildcard.EndsWith(Rest.FailuresSelector, StringComparison.Ordinal) && !caller.MaySelectFailures(name)) return false;
        if (route.Actions.All(action => Privileges.IsClusterAction(action) || caller.May(action, name))) return true;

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
