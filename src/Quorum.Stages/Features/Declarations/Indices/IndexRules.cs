using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Declarations.Checks;
using Quorum.Features.Declarations.Fit;
using Quorum.Features.Declarations.Known;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>Refuses a new index that the cluster's templates or roles would make unsafe. It sends no request.</summary>
internal sealed class IndexRules(IReadOnlyDictionary<Id, Definition> definitions)
{
    private readonly List<Definition> _templates = [.. definitions.Values.Where(each => each.Id.Kind == Kind.Template)];

    /// <summary>The rollover aliases of the templates that have a file, each with a name for its first index.</summary>
    public IEnumerable<(string Alias, string First)> RolloverAliases =>
        from template in _templates
        let index = NewIndex.Of(template, definitions)
        let alias = index[IlmSettings.RolloverAlias]?.Value
        where alias is not null && template.Location != "" && !index.IsInDataStream
        let pattern = template.IndexPatterns.First()
        select (alias, template.Matches($"{alias}-000001") ? $"{alias}-000001" : $"{pattern.Replace("*", "").TrimEnd('-')}-000001");

    /// <summary>Checks the files alone, for the name of each first index.</summary>
    /// <param name="isNewCluster">An existing cluster may need no new name, so its roles are checked only when it does.</param>
    public static IEnumerable<Incompatibility> FindInFiles(IReadOnlyList<Definition> declared, bool isNewCluster)
    {
        var rules = new IndexRules(declared.ToDictionary(each => each.Id));
        var indices = declared.Where(each => each.Id.Kind == Kind.Index);
        return indices.SelectMany(file => rules.Check(file, $"{file.Id.Name}-1", checksRoles: isNewCluster));
    }

    public static IEnumerable<Incompatibility> CheckLive(Definition file, IndexSettings live, IndexAdvice advice) =>
        live[IlmSettings.PolicySetting] is { Length: > 0 } policy
            ? [new(file, $"{live.Name} has the lifecycle policy {policy}, but {IndexFileReview.WhyNoPolicy}",
                $"delete this file, or remove the policy: {advice.Request("POST", $"/{live.Name}/_ilm/remove")}", IsRefused: true)]
            : [];

    public IEnumerable<Incompatibility> Check(Definition file, string newName, bool checksRoles = true) =>
        CheckTemplate(file, newName).Concat(checksRoles ? CheckRoles(file, newName) : []);

    private IEnumerable<Incompatibility> CheckTemplate(Definition file, string newName)
    {
        if (_templates.Where(each => each.Matches(newName)).MaxBy(each => each.Priority) is not { } template) return [];

        var index = NewIndex.Of(template, definitions);
        var hasAliases = index.Parts.Any(part => part.IndexBody?["aliases"] is JsonObject { Count: > 0 });
        var problem = index.IsInDataStream ? "creates only data streams"
            : index[IlmSettings.PolicySetting] is { } policy ? $"sets the policy {policy.Value}, but {IndexFileReview.WhyNoPolicy}"
            : hasAliases ? "has aliases, which would also lead to the unfinished copy of a rebuild"
            : null;
        Remedy remedy = $"narrow that template's pattern, or declare a plain template for {file.Id.Name}-* with a higher priority";
        return problem is null ? [] : [new(file, $"{template.Id} matches {newName}, and {problem}", remedy, IsRefused: true)];
    }

    /// <summary>A pattern that Quorum cannot evaluate is taken to match the new name, but not the alias.</summary>
    private IEnumerable<Incompatibility> CheckRoles(Definition file, string newName) =>
        from role in RolesInUse
        let patterns = IndexAccess.ReadPatternsOf(role.Id.Kind == Kind.User ? role.Body["own_role"] : role.Body).ToList()
        where !patterns.Exists(pattern => NamePattern.Of(pattern).Matches(file.Id.Name))
        from pattern in patterns
        where NamePattern.Of(pattern) is var parsed && (!parsed.IsModelled || parsed.Matches(newName))
        select new Incompatibility(
            file,
            $"{role.Id} cannot read {file.Id.Name}, but its pattern {pattern} could read the same documents as {newName}",
            $"add {file.Id.Name} to its patterns, or keep them from matching {file.Id.Name}-*",
            IsRefused: true);

    /// <summary>
    /// The roles, and the logins with their own roles. Elastic's roles count only if one of the team's users has them, because their
    /// patterns are for Elastic's products.
    /// </summary>
    private List<Definition> RolesInUse => field ??=
    [
        .. from role in definitions.Values
           where role.Id.Kind == Kind.User ? !role.IsDisabled : role.Id.Kind == Kind.Role && !role.Id.IsQuorums
           where !IsReserved(role) || definitions.Values.Any(user => !IsReserved(user) && user.References.Contains(role.Id))
           select role,
    ];

    private static bool IsReserved(Definition each) => each.Body is JsonObject body && $"{body["metadata"]?["_reserved"]}" == "true";
}
