using System.Net;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Logins;

/// <summary>
/// Makes the API keys follow the logins. Each of a login's two users can have one key, which has that user's rights and
/// ends with it. So a key is rotated and retired with the password. Any run finishes what an interrupted one left.
/// </summary>
/// <remarks>
/// The superuser owns the keys. Only the owner can change a key's rights, and a login that could do so could also make
/// keys of its own.
/// </remarks>
internal sealed class AccountKeys(SecretStore store, SecretNames names, ElasticsearchClient superuser, IClock clock)
{
    private const string Lost = "is lost";

    private readonly PublishedKeys _published = new(store, names);
    private readonly List<string> _changes = [];
    private readonly List<string> _warnings = [];

    /// <summary>One sentence for each thing that somebody must act on.</summary>
    public IEnumerable<string> Warnings => _warnings.Distinct();

    /// <returns>The login for which Quorum made the key; null for any other key.</returns>
    public static string? AccountOf(ApiKeyInfo key) =>
        key.Username == LoginReader.Superuser ? key.Metadata?[ClusterAccounts.AccountKey]?.ToString() : null;

    public static bool MayHaveKey(NativeUser user) => user.Enabled && KeyChoice.In(user.Metadata).IsWanted;

    /// <exception cref="StageException">Requests go by RunCommand.</exception>
    public async Task RequireTunnelAsync(string account, CancellationToken cancellation)
    {
        // The client knows whether it uses RunCommand only after its first answer.
        await superuser.AuthenticateAsync(cancellation);
        if (!superuser.ByCommands) return;
        throw new StageException($"{NeedsTunnel(account)}.", $"install session-manager-plugin, then {Advice.Again}");
    }

    /// <summary>Deletes the user, if it exists, and ends every key that it made itself.</summary>
    public async Task DeleteUserAsync(string user, CancellationToken cancellation)
    {
        // The keys are ended first, because a second run may not look for a user that is gone.
        // They are ended again afterwards, because the user could make keys until it was deleted.
        await superuser.InvalidateApiKeysOfAsync(user, cancellation);
        await superuser.DeleteUserAsync(user, cancellation);
        await superuser.InvalidateApiKeysOfAsync(user, cancellation);
    }

    /// <summary>Ends, updates and makes the keys of one login.</summary>
    /// <param name="users">Those of the login's two users that will go on existing.</param>
    /// <returns>True when it has published a new key.</returns>
    /// <exception cref="StageException">A key is needed, and requests go by RunCommand.</exception>
    public async Task<bool> AlignAsync(string account, IReadOnlyList<NativeUser> users, CancellationToken cancellation)
    {
        var keys = await superuser.ApiKeysAsync(cancellation);
        var lack = await TidyAsync(account, users, keys, cancellation);
        if (lack is null) return false;

        await RequireTunnelAsync(account, cancellation);
        await MakeAsync(account, lack, cancellation);
        return true;
    }

    /// <summary>
    /// Ends, updates and makes the keys of all logins. When requests go by RunCommand, a key that is needed is not
    /// made, and gives a warning.
    /// </summary>
    public async Task AlignAllAsync(CancellationToken cancellation)
    {
        var allUsers = await superuser.UsersAsync([], cancellation);
        var logins = allUsers
            .Where(user => ClusterAccounts.AccountOf(user) is not null)
            .ToLookup(user => ClusterAccounts.AccountOf(user)!);
        var keys = await superuser.ApiKeysAsync(cancellation);
        await EndKeysOfEndedUsersAsync(logins.Select(users => users.Key), allUsers, keys, cancellation);

        var wanting = logins.Where(users => users.Any(MayHaveKey)).Select(users => users.Key);
        var having = keys.Where(key => !key.Invalidated).Select(AccountOf).OfType<string>();
        var published = await _published.AccountsAsync(cancellation);
        foreach (var account in wanting.Union(having).Union(published).Order(StringComparer.Ordinal))
        {
            var lack = await TidyAsync(account, [.. logins[account]], keys, cancellation);
            if (lack is null) continue;

            if (superuser.ByCommands)
                _warnings.Add($"{NeedsTunnel(account)}: install session-manager-plugin, then {Advice.Deploy}");
            else
                await MakeAsync(account, lack, cancellation);
        }
    }

    /// <summary>Reports what an earlier pass of the same run has changed, too.</summary>
    public void IncludeChangesOf(AccountKeys earlier) => _changes.AddRange(earlier._changes);

    /// <summary>Returns the outcome with the changes and the warnings of this object added.</summary>
    public StageOutcome AddTo(StageOutcome outcome)
    {
        outcome = outcome.Warn(Warnings);
        if (_changes.Count == 0) return outcome;

        return outcome.With("API keys", string.Join("; ", _changes)) with { Result = StageResult.Changed };
    }

    /// <summary>
    /// Ends the keys that a deleted or disabled user made itself. Earlier releases, and people, end a user and leave
    /// those keys working.
    /// </summary>
    private async Task EndKeysOfEndedUsersAsync(
        IEnumerable<string> accounts,
        IEnumerable<NativeUser> allUsers,
        IEnumerable<ApiKeyInfo> keys,
        CancellationToken cancellation)
    {
        var enabled = allUsers.Where(user => user.Enabled).Select(user => user.Username);
        var ended = accounts.SelectMany(ClusterAccounts.Twins).Except(enabled);
        var owners = keys.Where(key => key.WorksAt(clock.Now)).Select(key => key.Username);
        foreach (var user in ended.Intersect(owners))
        {
            await superuser.InvalidateApiKeysOfAsync(user, cancellation);
            _changes.Add($"ended those that {user} made");
        }
    }

    /// <summary>Ends the keys that must not work, and gives the others today's rights.</summary>
    /// <returns>Null unless the published login needs a new key.</returns>
    private async Task<Lack?> TidyAsync(
        string account,
        IReadOnlyList<NativeUser> users,
        IReadOnlyList<ApiKeyInfo> allKeys,
        CancellationToken cancellation)
    {
        var keys = allKeys.Where(key => AccountOf(key) == account).ToDictionary(key => key.Id);
        var holders = users.Where(MayHaveKey).ToDictionary(user => user.Username);
        var ids = await _published.IdsAsync(account, cancellation);
        if (holders.Count == 0) await _published.WithdrawAsync(account, cancellation);

        var present = await PublishedHolderAsync(account, holders, cancellation);
        var lack = present is null
            ? null
            : await LackAsync(account, present, ids.GetValueOrDefault(present.Username), keys, cancellation);

        var kept = new Dictionary<string, NativeUser>();
        foreach (var (user, id) in ids)
        {
            // The new key will take the place of this id.
            if (user == lack?.User.Username) continue;

            var trouble = TroubleOf(keys.GetValueOrDefault(id));
            if (trouble == Lost) _warnings.Add($"the API key of {user} {Lost}");

            if (trouble is null && holders.TryGetValue(user, out var holder)) kept[id] = holder;
            else await _published.ForgetAsync(account, user, cancellation);
        }

        var unwanted = keys.Values.Where(key => !key.Invalidated && !kept.ContainsKey(key.Id)).ToList();
        await EndAsync(account, unwanted, cancellation);

        foreach (var (id, holder) in kept) await UpdateAsync(account, keys[id], holder, cancellation);
        return lack;
    }

    /// <returns>The user that the published login names; null unless that user may have a key.</returns>
    private async Task<NativeUser?> PublishedHolderAsync(
        string account, Dictionary<string, NativeUser> holders, CancellationToken cancellation)
    {
        if (holders.Count == 0) return null;

        var login = await new LoginReader(store, names).CredentialsAsync(account, cancellation);
        return login is null ? null : holders.GetValueOrDefault(login.User);
    }

    /// <returns>Null when this user's key works and is the published one.</returns>
    private async Task<Lack?> LackAsync(
        string account,
        NativeUser user,
        string? id,
        Dictionary<string, ApiKeyInfo> keys,
        CancellationToken cancellation)
    {
        if (id is null) return new(user, Why: null);

        var trouble = TroubleOf(keys.GetValueOrDefault(id));
        if (trouble is not null) return new(user, trouble);

        return await _published.CompleteAsync(account, id, cancellation) ? null : new(user, "was not in SSM");
    }

    /// <returns>Null for a key that works.</returns>
    private string? TroubleOf(ApiKeyInfo? key)
    {
        if (key is null) return Lost;
        if (key.Invalidated) return "was invalidated";
        return key.WorksAt(clock.Now) ? null : "has expired";
    }

    private async Task EndAsync(string account, List<ApiKeyInfo> keys, CancellationToken cancellation)
    {
        await superuser.InvalidateApiKeysAsync(keys.ConvertAll(key => key.Id), cancellation);
        if (keys.Count > 0) _changes.Add($"ended {Words.Count(keys.Count, "key")} of {account}");
    }

    private async Task UpdateAsync(string account, ApiKeyInfo key, NativeUser holder, CancellationToken cancellation)
    {
        var rights = await RightsAsync(holder, cancellation);
        if (rights.AreThoseOf(key)) return;

        try
        {
            await superuser.UpdateApiKeyAsync(key.Id, rights.Roles, rights.Metadata(account), cancellation);
            _changes.Add($"gave a key of {account} its present rights");
        }
        catch (ElasticsearchException e)
            when (e.Status == HttpStatusCode.MethodNotAllowed || e.Reason.Contains("no handler found"))
        {
            _warnings.Add(
                $"an API key of {account} keeps its former rights, "
                + "because Elasticsearch before 8.4 cannot change them: "
                + $"rotate and retire the login, see {Advice.Docs("access")}");
        }
    }

    private async Task MakeAsync(string account, Lack lack, CancellationToken cancellation)
    {
        var user = lack.User.Username;
        var rights = await RightsAsync(lack.User, cancellation);
        var days = KeyChoice.In(lack.User.Metadata).Days;

        var key = await superuser.CreateApiKeyAsync(user, rights.Roles, rights.Metadata(account), days, cancellation);
        await _published.PublishAsync(account, user, key, cancellation);

        _changes.Add($"made one for {account}");
        if (lack.Why is not null)
            _warnings.Add($"the API key of {account} {lack.Why}, and SSM has a new one: restart what uses it");
    }

    private async Task<KeyRights> RightsAsync(NativeUser user, CancellationToken cancellation)
    {
        var named = string.Join(',', user.Roles.Select(Uri.EscapeDataString));
        var roles = await superuser.DefinitionsAsync($"/_security/role/{named}".TrimEnd('/'), cancellation);
        return KeyRights.Of(user, roles ?? []);
    }

    private static string NeedsTunnel(string account) =>
        $"{account} needs a new API key, and RunCommand would keep it in its history";

    /// <summary>The user of the published login has no key that works.</summary>
    /// <param name="Why">What became of the user's last key; null when it had none.</param>
    private sealed record Lack(NativeUser User, string? Why);
}
