using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore;

/// <summary>
/// Keeps a restore of the feature state security from letting in a user who was deleted or disabled after the snapshot. The logins that
/// Quorum manages are left to <see cref="RestoredLogins"/>.
/// </summary>
internal sealed class RestoredUsers(RestoreSession session)
{
    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <summary>Lists the enabled users that Quorum does not manage. Built-in users count, because they can be disabled too.</summary>
    public async Task<string[]> ReadEnabledAsync() => [.. (await ReadUsersAsync()).Select(user => user.Username)];

    /// <summary>Disables each restored user that did not work before the restore. If that is unknown, lists the users instead.</summary>
    public async Task DisableRevivedAsync(RestoreRecord record, bool isFromThisCluster)
    {
        var users = await ReadUsersAsync();
        var isRestoredAsAsked = !isFromThisCluster || record.HasLostSecurityIndex;
        if (isRestoredAsAsked || record.EnabledUsers is null)
        {
            ListForReview(users, isRestoredAsAsked);
            return;
        }

        foreach (var user in users.Select(user => user.Username).Except(record.EnabledUsers))
        {
            // Print the name first, because a run that is killed later prints no warnings.
            session.Run.Output.Say($"Disabling the restored user {user}");
            await session.Client.DisableUserAsync(user, Cancellation);
            session.Problems.Add(Problem.Warning(
                $"the restored user {user} is disabled, because it was absent or disabled before the restore",
                $"if {user} should work again: {Superuser.Curl("PUT", $"/_security/user/{Uri.EscapeDataString(user)}/_enable")}"));
        }
    }

    private void ListForReview(List<NativeUser> users, bool isRestoredAsAsked)
    {
        var names = users.Where(user => $"{user.Metadata["_reserved"]}" != "true").Select(user => user.Username).ToList();
        if (names is []) return;

        var what = "these restored users work, although some may have been deleted or disabled after the snapshot: "
            + Words.List(names.Order(StringComparer.Ordinal));
        Remedy remedy = $"disable each user who should not work: {Superuser.Curl("PUT", "/_security/user/NAME/_disable")}";
        session.Problems.Add(isRestoredAsAsked
            ? Problem.Warning(what, remedy)
            : new($"The interrupted restore did not record which users worked before it, so {what}", remedy));
    }

    private async Task<List<NativeUser>> ReadUsersAsync()
    {
        var users = await session.Client.UsersAsync([], Cancellation);
        return [.. users.Where(user => user.Enabled && !RestoredLogins.IsManagedByQuorum(user.Metadata))];
    }
}
