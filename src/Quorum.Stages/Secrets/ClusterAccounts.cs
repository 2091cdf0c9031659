using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Secrets;

/// <summary>
/// Keeps accounts in the cluster and their logins in SSM. An account has two users that take turns, <c>shop-a</c> and <c>shop-b</c>, so
/// that the old password works until every client has the new one. The login is published last, so it always works. Its API key, if it
/// has one, follows it.
/// </summary>
/// <param name="client">Needs <c>manage_security</c>; for <see cref="ListAsync"/>, only the right to read users.</param>
public sealed class ClusterAccounts(SecretStore store, SecretNames names, ElasticsearchClient client)
{
    internal const string AccountKey = "quorum_account", DeclaredKey = "quorum_declared", DisabledKey = "quorum_disabled";

    // A user that somebody had disabled by hand stays so when its account comes back.
    private const string ByQuorum = "by quorum", ByHand = "by hand";

    internal AccountKeys Keys { get; init; } = new(store, names, client, SystemClock.Instance);

    /// <summary>The accounts in the cluster, with their roles by name only. Reads no secret.</summary>
    public async Task<IReadOnlyList<Account>> ListAsync(CancellationToken cancellation) => Of(await client.UsersAsync([], cancellation));

    /// <summary>The accounts that these users belong to.</summary>
    internal static IReadOnlyList<Account> Of(IEnumerable<NativeUser> users) =>
    [
        .. users.Where(user => AccountOf(user) is not null).DistinctBy(AccountOf)
            .Select(user => new Account(AccountOf(user)!, user.Roles)
            {
                Declared = IsDeclared(user),
                IsDisabled = IsDisabled(user),
                Key = KeyChoice.In(user.Metadata),
            })
            .OrderBy(account => account.Name, StringComparer.Ordinal),
    ];

    /// <summary>Creates the account, or enables it and gives it these roles. An existing password stays.</summary>
    /// <remarks>So do the rights of an existing <see cref="Account.Application"/>.</remarks>
    /// <returns>False when nothing had to change.</returns>
    /// <exception cref="StageException">Somebody else made a user of its name.</exception>
    public async Task<bool> EnsureAsync(Account account, CancellationToken cancellation)
    {
        if (account.Key is { IsWanted: true } && !(await UsersAsync(account.Name, cancellation)).Any(AccountKeys.MayHaveKey))
            await Keys.RequireTunnelAsync(account.Name, cancellation);

        var changed = await EnsurePasswordAsync(account, cancellation);
        return await AlignKeysAsync(account.Name, cancellation) || changed;
    }

    /// <summary>The same without its API key.</summary>
    internal async Task<bool> EnsurePasswordAsync(Account account, CancellationToken cancellation)
    {
        var users = await UsersAsync(account.Name, cancellation);
        account = await WithKeptRightsAsync(account, cancellation);
        account = account with { Key = account.Key ?? KeyChoice.In(users.Count > 0 ? users[0].Metadata : null) };
        var changed = account.OwnRole is { } role && await client.PutRoleIfOtherAsync(role.Name, role.ToJson(), cancellation);
        if (users.Count == 0 || users.Any(IsDisabled)) await ForgetDisabledAsync(account.Name, cancellation);
        foreach (var user in users)
        {
            var isAsWanted = user.Roles.ToHashSet().SetEquals(account.Roles) && KeyChoice.In(user.Metadata) == account.Key;
            if (isAsWanted && IsDeclared(user) == account.Declared && !IsDisabled(user)) continue;
            var enabled = user.Enabled || $"{user.Metadata[DisabledKey]}" == ByQuorum;
            await client.PutUserAsync(UserOf(account, user.Username) with { Enabled = enabled }, password: null, cancellation);
            changed = true;
        }
        var login = await new LoginReader(store, names).CredentialsAsync(account.Name, cancellation);
        if (users.Any(user => user.Username == login?.User)) return changed;

        // Running clients may hold a password that only the cluster or only the login has lost.
        var name = login?.User ?? (users is [var only] ? only.Username : Twins(account.Name)[0]);
        var password = login?.Password ?? await store.ReadAsync(names.UserPassword(name), cancellation) ?? Passwords.Make();
        await PublishAsync(account.Name, UserOf(account, name), password, cancellation);
        return true;
    }

    /// <summary>An application whose rights nobody has chosen gets those that the cluster has for it.</summary>
    internal async Task<Account> WithKeptRightsAsync(Account account, CancellationToken cancellation)
    {
        if (!account.KeepsItsRights) return account;

        var name = account.OwnRole!.Name;
        var roles = await client.DefinitionsAsync($"/_security/role/{Uri.EscapeDataString(name)}", cancellation);
        var stored = roles?[name];
        return account.WithRights(stored is null ? ApplicationRights.Narrow : ApplicationRole.RightsOf(stored));
    }

    /// <summary>The applications that can log in and have the rights of an earlier release. Reads no secret.</summary>
    internal async Task<IReadOnlyList<Account>> WideApplicationsAsync(CancellationToken cancellation)
    {
        var roles = await client.DefinitionsAsync("/_security/role", cancellation);
        if (roles is null) return [];

        var accounts = await ListAsync(cancellation);
        return [.. accounts.Where(account => !account.IsDisabled && IsWide(roles[ApplicationRole.Prefix + account.Name]))];

        static bool IsWide(JsonNode? role) => role is not null && ApplicationRole.RightsOf(role) == ApplicationRights.Wide;
    }

    /// <summary>Adds what an earlier release did not give to the roles that commands made. Declared ones follow their file.</summary>
    /// <param name="hasKibana">Readers get their rights in it.</param>
    /// <returns>The roles that changed.</returns>
    internal async Task<IReadOnlyList<string>> UpdateRolesAsync(bool hasKibana, CancellationToken cancellation)
    {
        var changed = new List<string>();
        foreach (var account in (await ListAsync(cancellation)).Where(account => !account.Declared))
        {
            if (account.Roles.Intersect(OwnRoles(account.Name)).FirstOrDefault() is not { } name) continue;
            var path = $"/_security/role/{Uri.EscapeDataString(name)}";
            if ((await client.DefinitionsAsync(path, cancellation))?[name] is not JsonObject role) continue;
            var (before, rights) = (role.DeepClone(), role["cluster"]!.AsArray());
            foreach (var right in Account.Greeting.Except(rights.GetValues<string>()).ToList()) rights.Add((JsonNode)right);
            if (hasKibana && account.IsReader && role["applications"] is JsonArray { Count: 0 } none) none.Add(ClusterRole.InKibana);
            if (JsonNode.DeepEquals(before, role)) continue;
            await client.DefineAsync(path, role, cancellation);
            changed.Add(name);
        }
        return changed;
    }

    /// <summary>Publishes a new login. The former one works until <see cref="RetireAsync"/>.</summary>
    /// <returns>False, with no new login, when the last rotation's former login still works: clients may depend on it.</returns>
    public async Task<bool> RotateAsync(string account, CancellationToken cancellation)
    {
        var users = await UsersAsync(account, cancellation);
        if (users is not [var present])
        {
            // That rotation may have been interrupted before it had made its key.
            await Keys.AlignAsync(account, users, cancellation);
            return false;
        }
        if (AccountKeys.MayHaveKey(present)) await Keys.RequireTunnelAsync(account, cancellation);

        var next = Twins(account).Single(name => name != present.Username);
        await PublishAsync(account, present with { Username = next }, Passwords.Make(), cancellation);
        await AlignKeysAsync(account, cancellation);
        return true;
    }

    /// <summary>Deletes the user that the published login does not name, and ends its API keys.</summary>
    /// <returns>False when there is none.</returns>
    /// <exception cref="StageException">The present API key was only made now, so no client can have it yet.</exception>
    public async Task<bool> RetireAsync(string account, CancellationToken cancellation)
    {
        if (await new LoginReader(store, names).CredentialsAsync(account, cancellation) is not { } login) return false;
        var users = await UsersAsync(account, cancellation);
        if (users.FirstOrDefault(user => user.Username != login.User) is not { } former) return false;
        if (await Keys.AlignAsync(account, users, cancellation))
            throw new StageException(
                $"Nothing was retired: {account} got its new API key only now, so its clients still have the former one.",
                $"restart what uses {account}, then {Advice.Again}");

        await Keys.AlignAsync(account, [.. users.Except([former])], cancellation);
        await DeleteUserAsync(former.Username, cancellation);
        return true;
    }

    /// <summary>Deletes its login, own role and users, and ends its API keys. Its indices stay.</summary>
    public async Task RemoveAsync(string account, CancellationToken cancellation)
    {
        // The users go last: by them a second run finds what an interrupted one left.
        var users = await UsersAsync(account, cancellation);
        await store.DeleteAsync(names.Login(account), cancellation);
        await ForgetDisabledAsync(account, cancellation);
        await Keys.AlignAsync(account, users: [], cancellation);
        foreach (var gone in Twins(account).Except(users.Select(user => user.Username)))
            await client.InvalidateApiKeysOfAsync(gone, cancellation);
        foreach (var role in OwnRoles(account)) await client.DeleteRoleAsync(role, cancellation);
        foreach (var user in users) await DeleteUserAsync(user.Username, cancellation);
    }

    /// <summary>Shuts it out until <see cref="EnsureAsync"/>. Its passwords and its own role stay, and no file declares it.</summary>
    /// <remarks>Its API keys end for good: Elasticsearch cannot suspend a key.</remarks>
    internal async Task DisableAsync(string account, CancellationToken cancellation)
    {
        foreach (var user in (await UsersAsync(account, cancellation)).Where(user => user.Enabled || !IsDisabled(user)))
        {
            var disabled = UserOf(new(account, user.Roles), user.Username) with { Enabled = false };
            disabled.Metadata[DisabledKey] = user.Enabled ? ByQuorum : ByHand;
            await client.PutUserAsync(disabled, password: null, cancellation);
        }

        await store.WriteAsync(names.Disabled(account), "true", overwrite: true, cancellation);
        await Keys.AlignAsync(account, users: [], cancellation);
        foreach (var user in Twins(account)) await client.InvalidateApiKeysOfAsync(user, cancellation);
    }

    private async Task ForgetDisabledAsync(string account, CancellationToken cancellation)
    {
        var mark = await store.ReadAsync(names.Disabled(account), cancellation);
        if (mark is not null) await store.DeleteAsync(names.Disabled(account), cancellation);
    }

    private async Task<bool> AlignKeysAsync(string account, CancellationToken cancellation) =>
        await Keys.AlignAsync(account, await UsersAsync(account, cancellation), cancellation);

    private async Task DeleteUserAsync(string user, CancellationToken cancellation)
    {
        await store.DeleteAsync(names.UserPassword(user), cancellation);
        await Keys.DeleteUserAsync(user, cancellation);
    }

    private async Task PublishAsync(string account, NativeUser user, string password, CancellationToken cancellation)
    {
        var parameter = names.UserPassword(user.Username);
        await store.WriteSecretAsync(parameter, password, overwrite: true, cancellation);
        await client.PutUserAsync(user, new SecretInBody(parameter, password), cancellation);
        await store.WriteSecretAsync(names.Login(account), $"{user.Username}:{password}", overwrite: true, cancellation);
    }

    private async Task<IReadOnlyList<NativeUser>> UsersAsync(string account, CancellationToken cancellation)
    {
        var users = await client.UsersAsync(Twins(account), cancellation);
        return users.FirstOrDefault(user => AccountOf(user) != account) is { } foreign
            ? throw new StageException(
                $"{account} needs the user {foreign.Username}, which somebody made by hand.", "choose another name, or delete that user")
            : users;
    }

    private static string[] OwnRoles(string account) =>
        [.. Account.Application(account).Roles, .. Account.Reader(account, []).Roles, .. Account.Shipper(account, []).Roles];

    internal static string[] Twins(string account) => [$"{account}-a", $"{account}-b"];

    private static NativeUser UserOf(Account account, string name)
    {
        var metadata = new JsonObject { ["managed_by"] = "quorum", [AccountKey] = account.Name, [DeclaredKey] = account.Declared };
        if (account.Key is { IsWanted: true }) metadata[KeyChoice.Field] = $"{account.Key}";
        return new(name, account.Roles, metadata);
    }

    internal static string? AccountOf(NativeUser user) => user.Metadata[AccountKey]?.ToString();

    private static bool IsDisabled(NativeUser user) => user.Metadata[DisabledKey] is not null;

    private static bool IsDeclared(NativeUser user) => user.Metadata[DeclaredKey]?.ToString() == "true";
}
