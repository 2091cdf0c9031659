using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>
/// Creates, updates and invalidates the API keys of logins. Each API key has the permissions of its login, and is replaced when the login's
/// password is rotated. If a run is interrupted, the next run completes the changes.
/// </summary>
/// <remarks>
/// The superuser owns all these keys, because only a key's owner can change its permissions. A login that owned its key would need a
/// privilege that also lets it create more keys.
/// </remarks>
internal sealed class AccountKeys(SecretStore store, SecretNames names, ElasticsearchClient superuser, IClock clock)
{
    private const string MissingKeyProblem = "is missing from the cluster";

    private readonly PublishedKeys _published = new(store, names);
    private readonly List<string> _changes = [];
    private readonly List<string> _warnings = [];

    /// <summary>All roles of the cluster. Each reconciliation reads them again, when it first needs one.</summary>
    private JsonObject? _roles;

    /// <summary>One sentence for each problem that the user must act on.</summary>
    public IEnumerable<string> Warnings => _warnings.Distinct();

    /// <returns>The login for which Quorum created the key; null if Quorum did not create the key.</returns>
    public static string? AccountOf(ApiKeyInfo key) =>
        key.Username == LoginReader.Superuser ? key.Metadata?[ClusterAccounts.AccountKey]?.ToString() : null;

    public static bool ShouldHaveKey(NativeUser user) => user.Enabled && ApiKeySetting.FromMetadata(user.Metadata).IsWanted;

    /// <exception cref="StageException">
    /// Quorum reaches the cluster through SSM Run Command, which would keep a new API key in its command history.
    /// </exception>
    public async Task RequireTunnelAsync(string account, CancellationToken cancellation)
    {
        // Send a request first, because only then does the client know whether it uses a tunnel or SSM Run Command.
        await superuser.AuthenticateAsync(cancellation);
        if (!superuser.UsesRunCommand) return;
        throw new StageException($"{NeedsTunnelMessage(account)}.", $"install session-manager-plugin, then run {Advice.Rerun}");
    }

    /// <summary>Deletes the user, if it exists, and invalidates every API key that the user created.</summary>
    public async Task DeleteUserAsync(string user, CancellationToken cancellation)
    {
        // Invalidate the keys before deleting the user, because a resumed run might skip a user that no longer exists. Invalidate them
        // again afterwards, because the user could have created more keys in between.
        await superuser.InvalidateApiKeysOfAsync(user, cancellation);
        await superuser.DeleteUserAsync(user, cancellation);
        await superuser.InvalidateApiKeysOfAsync(user, cancellation);
    }

    /// <summary>Invalidates, updates and creates the API keys of one login as needed.</summary>
    /// <param name="users">The login's Elasticsearch users, except any that are about to be deleted.</param>
    /// <returns>True when a new key was stored in SSM.</returns>
    /// <exception cref="StageException">A new key is needed, but Quorum has no Session Manager tunnel to receive it safely.</exception>
    public async Task<bool> ReconcileAsync(string account, IReadOnlyList<NativeUser> users, CancellationToken cancellation)
    {
        _roles = null;
        var keys = await superuser.ApiKeysAsync(cancellation);
        var missingKey = await CleanUpKeysAsync((await _published.ReadAsync([account], cancellation))[0], users, keys, cancellation);
        if (missingKey is null) return false;

        await RequireTunnelAsync(account, cancellation);
        await CreateAsync(account, missingKey, cancellation);
        return true;
    }

    /// <summary>
    /// Invalidates, updates and creates the API keys of all logins as needed. Creating a key requires a Session Manager tunnel to the
    /// cluster. Without a tunnel, each missing key is reported as a warning.
    /// </summary>
    public async Task ReconcileAllAsync(CancellationToken cancellation)
    {
        _roles = null;
        var allUsers = await superuser.UsersAsync([], cancellation);
        var logins = allUsers
            .Where(user => ClusterAccounts.AccountOf(user) is not null)
            .ToLookup(user => ClusterAccounts.AccountOf(user)!);
        var keys = await superuser.ApiKeysAsync(cancellation);
        await InvalidateKeysOfInactiveUsersAsync(logins.Select(users => users.Key), allUsers, keys, cancellation);

        var loginsWantingKeys = logins.Where(users => users.Any(ShouldHaveKey)).Select(users => users.Key);
        var loginsWithLiveKeys = keys.Where(key => !key.Invalidated).Select(AccountOf).OfType<string>();
        var published = await _published.AccountsAsync(cancellation);
        var accounts = loginsWantingKeys.Union(loginsWithLiveKeys).Union(published).Order(StringComparer.Ordinal);
        foreach (var stored in await _published.ReadAsync([.. accounts], cancellation))
        {
            var missingKey = await CleanUpKeysAsync(stored, [.. logins[stored.Account]], keys, cancellation);
            if (missingKey is null) continue;

            if (superuser.UsesRunCommand)
                _warnings.Add($"{NeedsTunnelMessage(stored.Account)}: install session-manager-plugin, then run {Advice.Deploy}");
            else
                await CreateAsync(stored.Account, missingKey, cancellation);
        }
    }

    /// <summary>Copies another instance's list of API key changes, so that the run reports all the changes together.</summary>
    public void IncludeChangesOf(AccountKeys earlier) => _changes.AddRange(earlier._changes);

    /// <summary>Returns the outcome with the API key changes and warnings added.</summary>
    public StageOutcome AddTo(StageOutcome outcome)
    {
        outcome = outcome.Warn(Warnings);
        if (_changes.Count == 0) return outcome;

        return outcome.With("API keys", string.Join("; ", _changes)) with { Result = StageResult.Changed };
    }

    /// <summary>
    /// Invalidates the API keys created by users that are now deleted or disabled. Such keys would otherwise stay valid if the user was
    /// deleted or disabled by hand, or by an earlier Quorum release.
    /// </summary>
    private async Task InvalidateKeysOfInactiveUsersAsync(
        IEnumerable<string> accounts,
        IEnumerable<NativeUser> allUsers,
        IEnumerable<ApiKeyInfo> keys,
        CancellationToken cancellation)
    {
        var enabled = allUsers.Where(user => user.Enabled).Select(user => user.Username);
        var inactive = accounts.SelectMany(ClusterAccounts.UserNamesOf).Except(enabled);
        var owners = keys.Where(key => key.IsValidAt(clock.Now)).Select(key => key.Username);
        foreach (var user in inactive.Intersect(owners))
        {
            await superuser.InvalidateApiKeysOfAsync(user, cancellation);
            _changes.Add($"invalidated the keys created by the deleted or disabled user {user}");
        }
    }

    /// <summary>Invalidates the keys that should no longer work, and updates the permissions of the remaining keys.</summary>
    /// <returns>The user that needs a new API key, or null if the login that is stored in SSM needs no new key.</returns>
    private async Task<MissingKey?> CleanUpKeysAsync(
        PublishedKey stored, IReadOnlyList<NativeUser> users, IReadOnlyList<ApiKeyInfo> allKeys, CancellationToken cancellation)
    {
        var account = stored.Account;
        var keys = allKeys.Where(key => AccountOf(key) == account).ToDictionary(key => key.Id);
        var keyUsers = users.Where(ShouldHaveKey).ToDictionary(user => user.Username);
        if (keyUsers.Count == 0 && stored.Pair is not null) await _published.UnpublishAsync(account, cancellation);

        // Only the active user, whose credentials clients read from SSM, needs a published key.
        var login = keyUsers.Count == 0 ? null : new LoginReader(store, names).CredentialsOf(account, stored.Login);
        var activeUser = login is null ? null : keyUsers.GetValueOrDefault(login.User);
        var missingKey = activeUser is null ? null : await FindMissingKeyAsync(stored, activeUser, keys, cancellation);

        var usersByKeptKeyId = new Dictionary<string, NativeUser>();
        foreach (var (user, id) in stored.Ids)
        {
            // Skip the user that is about to get a new API key. Storing that key overwrites the old id in SSM anyway.
            if (user == missingKey?.User.Username) continue;

            var problem = ProblemOf(keys.GetValueOrDefault(id));
            if (problem == MissingKeyProblem) _warnings.Add($"the API key of {user} {MissingKeyProblem}");

            if (problem is null && keyUsers.TryGetValue(user, out var keyUser)) usersByKeptKeyId[id] = keyUser;
            else await _published.DeleteKeyIdAsync(account, user, cancellation);
        }

        var unwanted = keys.Values.Where(key => !key.Invalidated && !usersByKeptKeyId.ContainsKey(key.Id)).ToList();
        await InvalidateAsync(account, unwanted, cancellation);

        foreach (var (id, keyUser) in usersByKeptKeyId) await UpdateAsync(account, keys[id], keyUser, cancellation);
        return missingKey;
    }

    /// <returns>Null when this user's key is valid and is published in SSM.</returns>
    private async Task<MissingKey?> FindMissingKeyAsync(
        PublishedKey stored, NativeUser user, Dictionary<string, ApiKeyInfo> keys, CancellationToken cancellation)
    {
        if (!stored.Ids.TryGetValue(user.Username, out var id)) return new(user, Why: null);

        var problem = ProblemOf(keys.GetValueOrDefault(id));
        if (problem is not null) return new(user, problem);

        return await _published.FinishPublishingAsync(stored, id, cancellation) ? null : new(user, "was not in SSM");
    }

    /// <returns>Null for a key that works.</returns>
    private string? ProblemOf(ApiKeyInfo? key)
    {
        if (key is null) return MissingKeyProblem;
        if (key.Invalidated) return "was invalidated";
        return key.IsValidAt(clock.Now) ? null : "has expired";
    }

    private async Task InvalidateAsync(string account, List<ApiKeyInfo> keys, CancellationToken cancellation)
    {
        await superuser.InvalidateApiKeysAsync(keys.ConvertAll(key => key.Id), cancellation);
        if (keys.Count > 0) _changes.Add($"invalidated {Words.Count(keys.Count, "key")} of {account}");
    }

    private async Task UpdateAsync(string account, ApiKeyInfo key, NativeUser keyUser, CancellationToken cancellation)
    {
        var permissions = await PermissionsAsync(keyUser, cancellation);
        if (permissions.Matches(key)) return;

        try
        {
            await superuser.UpdateApiKeyAsync(key.Id, permissions.Roles, permissions.Metadata(account), cancellation);
            _changes.Add($"updated the permissions of {account}'s key");
        }
        catch (ElasticsearchException e)
            when (e.Status == HttpStatusCode.MethodNotAllowed || e.Reason.Contains("no handler found"))
        {
            _warnings.Add(
                $"an API key of {account} keeps its previous permissions, "
                + "because Elasticsearch before 8.4 cannot update API keys; "
                + $"to get a key with the new permissions, rotate the login: see {Advice.Docs("access")}");
        }
    }

    private async Task CreateAsync(string account, MissingKey missingKey, CancellationToken cancellation)
    {
        var user = missingKey.User.Username;
        var permissions = await PermissionsAsync(missingKey.User, cancellation);
        var days = ApiKeySetting.FromMetadata(missingKey.User.Metadata).Days;

        var key = await superuser.CreateApiKeyAsync(user, permissions.Roles, permissions.Metadata(account), days, cancellation);
        await _published.PublishAsync(account, user, key, cancellation);

        _changes.Add($"created a key for {account}");
        if (missingKey.Why is not null)
            _warnings.Add($"the API key of {account} {missingKey.Why}, so Quorum stored a new key in SSM: restart the clients that use it");
    }

    private async Task<ApiKeyPermissions> PermissionsAsync(NativeUser user, CancellationToken cancellation)
    {
        _roles ??= await superuser.DefinitionsAsync("/_security/role", cancellation);
        return ApiKeyPermissions.Of(user, _roles ?? []);
    }

    private static string NeedsTunnelMessage(string account) =>
        $"{account} needs a new API key. Creating it requires a Session Manager tunnel, "
            + "because SSM RunCommand would keep the key in its history";

    /// <summary>Indicates that the Elasticsearch user whose login is stored in SSM has no valid API key.</summary>
    /// <param name="Why">What happened to the user's last key; null if the user never had a key.</param>
    private sealed record MissingKey(NativeUser User, string? Why);
}
