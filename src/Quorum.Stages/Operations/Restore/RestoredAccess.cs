using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Logins;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore;

/// <summary>Takes away the access that a restore of the feature state security has given back, and makes Quorum's logins work.</summary>
internal sealed class RestoredAccess(RestoreSession session, RestorePlan plan, RestoreRecord record)
{
    private CancellationToken Cancellation => session.Run.Cancellation;

    public async Task RepairAsync(bool isFromThisCluster)
    {
        var before = await session.NoteSecurityAsync();
        var restored = await session.Client.SecurityVersionsAsync(Cancellation);
        var reverted = before.RevertedIn(restored);
        reverted.ExceptWith(await BuiltInRolesAsync());

        var isRestoredAsAsked = !isFromThisCluster || record.HasLostSecurityIndex;
        await new RestoredUsers(session).DisableRevivedAsync(record, before.Versions is null ? null : reverted, isFromThisCluster);
        if (!isRestoredAsAsked) WarnOfRoles(reverted, before);

        var tokens = new RestoredTokens(session.Client, before, restored);
        session.Note(await tokens.DeleteRevivedAsync(isRestoredAsAsked, Cancellation));
        session.Note(await session.Keys!.InvalidateRevivedAsync(record, isFromThisCluster, Cancellation));
        foreach (var warning in await session.Logins!.ReapplyAsync(before, isFromThisCluster, ChoosePasswordAsync, Cancellation))
            session.Warn(warning);

        // People can change their own password, and SSM has only their first one. Either old password may have been changed for a leak.
        async Task<PasswordSource> ChoosePasswordAsync(NativeUser user)
        {
            var account = isFromThisCluster ? ClusterAccounts.Of([user]).SingleOrDefault() : null;
            if (account is not ({ OwnsPassword: true } or { IsReader: true, Declared: false })) return PasswordSource.Ssm;

            var id = RestoredUsers.DocumentOf(user);
            var parameter = session.Cluster.Secrets.Names.UserPassword(user.Username);
            var wasReissued = !restored.ContainsKey(id) || !await session.IsOlderThanSnapshotAsync(parameter, plan);
            if (record.HasLostSecurityIndex) return wasReissued ? PasswordSource.Ssm : PasswordSource.Snapshot;
            if (wasReissued) return account.OwnsPassword ? PasswordSource.New : PasswordSource.Ssm;
            return reverted.Contains(id) ? PasswordSource.New : PasswordSource.Unchanged;
        }
    }

    /// <summary>Newer nodes copy the built-in roles into the security index, and rewrite them after an upgrade.</summary>
    private async Task<IEnumerable<string>> BuiltInRolesAsync()
    {
        var roles = await session.Client.DefinitionsAsync(Kind.Role.Api, Cancellation) ?? [];
        return roles.Where(role => RestoredUsers.IsBuiltIn(role.Value?["metadata"])).Select(role => SecurityNote.RolePrefix + role.Key);
    }

    /// <summary>A role also reaches people through Quorum's logins and through role mappings, whose ids have the same prefix.</summary>
    private void WarnOfRoles(HashSet<string> reverted, SecurityNote before)
    {
        var names = reverted.Where(id => id.StartsWith(SecurityNote.RolePrefix, StringComparison.Ordinal))
            .Select(id => id[SecurityNote.RolePrefix.Length..])
            .Where(name => !before.Roles.ContainsKey(name) && !new Id(Kind.Role, name).IsQuorums);
        if (Words.List(names.Order(StringComparer.Ordinal)) is not "" and var list)
            session.Warn($"these roles and role mappings are as in the snapshot again, so repeat any later change to them: {list}");
    }
}
