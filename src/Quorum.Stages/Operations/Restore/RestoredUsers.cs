using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore;

/// <summary>
/// Keeps a restore of the feature state security from letting in a user who was deleted, disabled or changed after the snapshot. The
/// logins that Quorum manages are left to <see cref="RestoredLogins"/>.
/// </summary>
internal sealed class RestoredUsers(RestoreSession session)
{
    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <summary>Lists the enabled users that Quorum does not manage. Built-in users count, because they can be disabled too.</summary>
    public async Task<string[]> ReadEnabledAsync() => [.. (await ReadUsersAsync()).Select(user => user.Username)];

    /// <summary>Returns the id of the user's document in the security index.</summary>
    public static string DocumentOf(NativeUser user) =>
        IsBuiltIn(user.Metadata) ? $"reserved-user-{user.Username}" : $"user-{user.Username}";

    /// <summary>Disables each restored user that is not as it was before the restore. If that is unknown, lists the users.</summary>
    /// <param name="reverted">The ids of the documents that the restore has changed, or null if they are unknown.</param>
    public async Task DisableRevivedAsync(RestoreRecord record, HashSet<string>? reverted, bool isFromThisCluster)
    {
        var users = await ReadUsersAsync();
        var isRestoredAsAsked = !isFromThisCluster || record.HasLostSecurityIndex;
        var working = new List<NativeUser>();
        foreach (var user in users)
        {
            if (!isRestoredAsAsked && WhyRevived(user, record, reverted ?? []) is { } reason) await DisableAsync(user.Username, reason);
            else working.Add(user);
        }

        if (isRestoredAsAsked || reverted is null) ListForReview(working, isRestoredAsAsked);
    }

    private static string? WhyRevived(NativeUser user, RestoreRecord record, HashSet<string> reverted)
    {
        // The superuser has the password from SSM again by now.
        if (user.Username == LoginReader.Superuser) return null;
        if (record.EnabledUsers?.Contains(user.Username) == false) return "it was absent or disabled before the restore";
        if (reverted.Contains(DocumentOf(user))) return "it was changed after the snapshot, and has its old password and roles again";

        var role = user.Roles.FirstOrDefault(role => reverted.Contains(SecurityNote.RolePrefix + role));
        return role is null ? null : $"its role {role} was changed after the snapshot";
    }

    private async Task DisableAsync(string user, string reason)
    {
        // Print the name first, because a run that is killed later prints no warnings.
        session.Run.Output.Say($"Disabling the restored user {user}");
        await session.Client.DisableUserAsync(user, Cancellation);

        var enabling = Superuser.Curl("PUT", $"/_security/user/{Uri.EscapeDataString(user)}/_enable");
        session.Note(Problem.Warning(
            $"the restored user {user} is disabled, because {reason}",
            $"if {user} should work again, repeat any change to its password and roles, then enable it: {enabling}"));
    }

    public static bool IsBuiltIn(JsonNode? metadata) => $"{metadata?["_reserved"]}" == "true";

    private void ListForReview(List<NativeUser> users, bool isRestoredAsAsked)
    {
        var names = users.Where(user => !IsBuiltIn(user.Metadata)).Select(user => user.Username).ToList();
        if (names is []) return;

        var what = "these restored users work, although some may have been deleted, disabled or changed after the snapshot: "
            + Words.List(names.Order(StringComparer.Ordinal));
        Remedy remedy = $"disable each user who should not work: {Superuser.Curl("PUT", "/_security/user/NAME/_disable")}";
        session.Note(isRestoredAsAsked
            ? Problem.Warning(what, remedy)
            : new Problem($"The interrupted restore did not record which users worked before it, so {what}", remedy));
    }

    private async Task<List<NativeUser>> ReadUsersAsync()
    {
        var users = await session.Client.UsersAsync([], Cancellation);
        return [.. users.Where(user => user.Enabled && !RestoredLogins.IsManagedByQuorum(user.Metadata))];
    }
}
