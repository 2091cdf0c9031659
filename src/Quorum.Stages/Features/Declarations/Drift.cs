using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>Finds manual changes that a comparison of definition bodies does not reveal, such as a changed password.</summary>
internal static class Drift
{
    /// <returns>The reason why Deploy must repair the user, or null if no repair is needed.</returns>
    public static string? RepairReason(Definition stored, ClusterContent content)
    {
        if (stored.UnmarkedUsers.Count > 0)
            return $"it was overwritten by hand in Elasticsearch, where its name is {Words.List(stored.UnmarkedUsers)}";

        return content.BrokenLogins.GetValueOrDefault(stored.Id);
    }

    /// <summary>
    /// Returns the manual changes that Deploy leaves in place. People disable a user or set a transient value in an emergency, and the next
    /// deployment must not revert that.
    /// </summary>
    public static IEnumerable<Change> ToleratedChanges(Definition wanted, ClusterContent content)
    {
        var stored = content.Stored.GetValueOrDefault(wanted.Id);
        var problems = (stored?.DisabledUsers ?? []).Select(DisabledUserProblem).Append(CheckOverridden(wanted, content));
        return
            from problem in problems.OfType<Problem>()
            let why = $"{problem} → {problem.Remedy}"
            select new Change(Verb.Leave, wanted.Id, Wanted: null, stored, LastApplied: null, why);
    }

    /// <summary>
    /// Describes the manual changes made in the cluster since the last Deploy. The files in <c>cluster/</c> are ignored, because they may
    /// contain edits that have not been deployed yet.
    /// </summary>
    public static IEnumerable<string> ChangesSinceDeploy(ClusterContent content, IReadOnlyList<Definition> declared)
    {
        foreach (var definition in declared.Where(each => !content.UnsupportedKinds.Contains(each.Id.Kind)))
        {
            var applied = content.AppliedRecords.GetValueOrDefault(definition.Id);
            if (applied is null || applied.StoredHash == AppliedRecord.PendingHash) continue;

            var stored = content.Stored.GetValueOrDefault(definition.Id);
            var why = DescribeChange(stored, applied, content);
            if (why is not null) yield return $"{definition.Id}: {why} → to restore it, run {Advice.Deploy}";

            foreach (var tolerated in ToleratedChanges(stored ?? definition, content)) yield return $"{tolerated.Id}: {tolerated.Why}";
        }
    }

    private static string? DescribeChange(Definition? stored, AppliedRecord applied, ClusterContent content)
    {
        if (stored is null) return "it was deleted by hand";

        return RepairReason(stored, content) ?? (stored.Hash == applied.StoredHash ? null : "it was changed by hand");
    }

    private static Problem? DisabledUserProblem(string user)
    {
        var enableCommand = Superuser.Curl("PUT", $"/_security/user/{user}/_enable");
        return new(
            $"Deploy does not enable this user, because it was disabled by hand in Elasticsearch, where its name is {user}",
            $"remove the user's entry from users.yml, or enable {user} again: {enableCommand}");
    }

    private static Problem? CheckOverridden(Definition setting, ClusterContent content)
    {
        var transient = setting.Id.Kind == Kind.Setting ? content.TransientSettings.GetValueOrDefault(setting.Id.Name) : null;
        if (transient is null || JsonTree.Texts(transient).SequenceEqual(JsonTree.Texts(setting.Body))) return null;

        var name = setting.Id.Name;
        var value = FlatDefinition.Of(setting with { Body = transient }).DisplayValue(path: "");
        var clearCommand = Superuser.Curl("PUT", Kind.Setting.Api).With("--curl-body", $$$"""{"transient":{"{{{name}}}":null}}""");
        return new(
            $"the transient value {value} was set by hand, and overrides the value in cluster/. Deploy does not clear it",
            $"to use the value in cluster/, clear the transient value yourself: {clearCommand}");
    }
}
