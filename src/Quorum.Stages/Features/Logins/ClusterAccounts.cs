using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>
/// Manages accounts in the cluster and their logins in SSM. An account alternates between two users, such as <c>shop-a</c> and
/// <c>shop-b</c>, so that the old password works until every client has the new password. The login is written to SSM last, so the stored
/// login is always valid. An API key is rotated together with its login.
/// </summary>
/// <param name="client">
/// The client needs <c>manage_security</c>. For <see cref="ListAsync"/>, permission to read users is enough.
/// </param>
internal sealed class ClusterAccounts(SecretStore store, SecretNames names, ElasticsearchClient client)
{
    internal const string AccountKey = "quorum_account";
    internal const string DeclaredKey = "quorum_declared";
    internal const string DisabledKey = "quorum_disabled";
    internal const string OwnPasswordKey = "quorum_own_password";
    internal const string ProgramKey = "quorum_program";

    // The values of quorum_disabled in an Elasticsearch user's metadata. When a login is added back to cluster/users.yml, Quorum enables
    // the user again only if Quorum itself disabled it.
    internal const string DisabledByQuorum = "by quorum", DisabledByHand = "by hand";

    internal AccountKeys Keys { get; } = new(store, names, client, client.Clock);

    /// <summary>Returns the accounts in the cluster with the names of their roles. Reads no secrets.</summary>
    public async Task<IReadOnlyList<Account>> ListAsync(CancellationToken cancellation) =>
        Of(await client.UsersAsync([], cancellation));

    /// <summary>Returns the accounts that these users belong to.</summary>
    internal static IReadOnlyList<Account> Of(IEnumerable<NativeUser> users) =>
    [
        .. users.Where(user => AccountOf(user) is not null).DistinctBy(AccountOf)
            .Select(user => new Account(AccountOf(user)!, user.Roles)
            {
                Declared = IsDeclared(user),
                IsDisabled = IsDisabled(user),
                OwnsPassword = MayChangePassword(user),
                IsMarkedAsProgram = IsMarkedAsProgram(user),
                KeySetting = ApiKeySetting.FromMetadata(user.Metadata),
            })
            .OrderBy(account => account.Name, StringComparer.Ordinal),
    ];

    /// <summary>Creates the account, or updates its roles. A disabled account is enabled with new credentials.</summary>
    /// <remarks>An existing <see cref="Account.Application"/> also keeps its permissions.</remarks>
    /// <returns>False when nothing had to change.</returns>
    /// <exception cref="StageException">A user name that the account needs is taken by a user that Quorum did not create.</exception>
    public async Task<bool> EnsureAsync(Account account, CancellationToken cancellation)
    {
        if (account.KeySetting is { IsWanted: true })
        {
            var users = await UsersAsync(account.Name, cancellation);
            if (!users.Any(AccountKeys.ShouldHaveKey)) await Keys.RequireTunnelAsync(account.Name, cancellation);
        }

        var changed = await EnsurePasswordAsync(account, cancellation);
        var hasNewKey = await ReconcileKeysAsync(account.Name, cancellation);
        return changed || hasNewKey;
    }

    /// <summary>Does what <see cref="EnsureAsync"/> does, but leaves the account's API key alone.</summary>
    internal async Task<bool> EnsurePasswordAsync(Account account, CancellationToken cancellation)
    {
        var users = await UsersAsync(account.Name, cancellation);
        account = await WithCurrentPermissionsAsync(account, cancellation);
        var storedKey = ApiKeySetting.FromMetadata(users.Count > 0 ? users[0].Metadata : null);
        account = account with { KeySetting = account.KeySetting ?? storedKey };

        var role = account.OwnRole;
        var roleChanged = role is not null && await client.PutRoleIfOtherAsync(role.Name, role.ToJson(), cancellation);
        var hasNewPassword = users.Any(IsDisabled) || await IsMarkedAsDisabledAsync(account.Name, cancellation);
        if (hasNewPassword) await ReplaceCredentialsAsync(account, users, cancellation);

        var usersChanged = await UpdateUsersAsync(account, users, cancellation);
        var loginChanged = hasNewPassword || await EnsureLoginAsync(account, users, cancellation);
        return roleChanged || usersChanged || loginChanged;
    }

    /// <summary>Asks SSM, which still knows that a login is disabled after its users were deleted or restored by hand.</summary>
    internal async Task<bool> IsMarkedAsDisabledAsync(string account, CancellationToken cancellation) =>
        await store.ReadAsync(names.Disabled(account), cancellation) is not null;

    /// <summary>Makes the earlier credentials of a disabled login useless, because its name may now be somebody else's.</summary>
    private async Task ReplaceCredentialsAsync(Account account, IReadOnlyList<NativeUser> users, CancellationToken cancellation)
    {
        // The run that disabled the login may have been interrupted before it invalidated the keys.
        await InvalidateKeysAsync(account.Name, cancellation);

        // SSM still has the password of a user that somebody deleted by hand, and a restore would bring that user back.
        foreach (var deletedUser in UserNamesOf(account.Name).Except(users.Select(user => user.Username)))
            await store.DeleteAsync(names.UserPassword(deletedUser), cancellation);

        foreach (var user in users.DefaultIfEmpty(UserOf(account, UserNamesOf(account.Name)[0])))
            await PublishAsync(account.Name, user, Passwords.Make(), cancellation);

        await store.DeleteAsync(names.Disabled(account.Name), cancellation);
    }

    /// <returns>False when all of the account's users were already up to date.</returns>
    private async Task<bool> UpdateUsersAsync(
        Account account, IReadOnlyList<NativeUser> users, CancellationToken cancellation)
    {
        var outdated = users.Where(user => !IsUpToDate(user)).ToList();
        foreach (var user in outdated)
        {
            var enabled = user.Enabled || $"{user.Metadata[DisabledKey]}" == DisabledByQuorum;
            var wanted = UserOf(account, user.Username) with { Enabled = enabled };
            await client.PutUserAsync(wanted, password: null, cancellation);
        }

        return outdated.Count > 0;

        bool IsUpToDate(NativeUser user) =>
            user.Roles.ToHashSet().SetEquals(account.Roles)
            && ApiKeySetting.FromMetadata(user.Metadata) == account.KeySetting
            && IsDeclared(user) == account.Declared
            && MayChangePassword(user) == account.OwnsPassword
            && IsMarkedAsProgram(user) == account.IsMarkedAsProgram
            && !IsDisabled(user);
    }

    /// <summary>Makes sure that the login has credentials in SSM, and that their user exists in Elasticsearch.</summary>
    /// <returns>False if both were already in place.</returns>
    private async Task<bool> EnsureLoginAsync(
        Account account, IReadOnlyList<NativeUser> users, CancellationToken cancellation)
    {
        var login = await new LoginReader(store, names).CredentialsAsync(account.Name, cancellation);
        if (users.Any(user => user.Username == login?.User)) return false;

        // The Elasticsearch user or the SSM parameter with its "user:password" value is missing, and must be created. If SSM still has a
        // password for this user, reuse it so that running clients can still log in.
        var name = login?.User ?? (users.Count == 1 ? users[0].Username : UserNamesOf(account.Name)[0]);
        var password = login?.Password
            ?? await store.ReadAsync(names.UserPassword(name), cancellation)
            ?? Passwords.Make();
        await PublishAsync(account.Name, UserOf(account, name), password, cancellation);
        return true;
    }

    /// <summary>Fills in an application's current permissions from the cluster if none were specified.</summary>
    internal async Task<Account> WithCurrentPermissionsAsync(Account account, CancellationToken cancellation)
    {
        if (!account.KeepsItsPermissions) return account;

        var name = account.OwnRole!.Name;
        var roles = await client.DefinitionsAsync($"/_security/role/{Uri.EscapeDataString(name)}", cancellation);
        var stored = roles?[name];
        return account.WithPermissions(stored is null ? ApplicationRights.Narrow : ApplicationRole.PermissionsOf(stored));
    }

    /// <summary>Returns the enabled applications that still have the wide permissions of an earlier release. Reads no secrets.</summary>
    internal async Task<IReadOnlyList<Account>> ApplicationsWithWideRightsAsync(CancellationToken cancellation)
    {
        var roles = await client.DefinitionsAsync("/_security/role", cancellation);
        if (roles is null) return [];

        var accounts = await ListAsync(cancellation);
        var enabled = accounts.Where(account => !account.IsDisabled);
        return [.. enabled.Where(account => HasWidePermissions(roles[ApplicationRole.Prefix + account.Name]))];

        static bool HasWidePermissions(JsonNode? role) =>
            role is not null && ApplicationRole.PermissionsOf(role) == ApplicationRights.Wide;
    }

    /// <summary>
    /// Adds missing privileges to roles that an earlier Quorum release created through commands such as Reader. Roles that are declared in
    /// <c>cluster/</c> are skipped, because they are updated from their files.
    /// </summary>
    /// <param name="hasKibana">If true, readers also get access to Kibana.</param>
    /// <returns>The roles that changed.</returns>
    internal async Task<IReadOnlyList<string>> UpdateRolesAsync(bool hasKibana, CancellationToken cancellation)
    {
        var changed = new List<string>();
        var accounts = await ListAsync(cancellation);
        foreach (var account in accounts.Where(account => !account.Declared))
        {
            var name = account.Roles.Intersect(DedicatedRoleNames(account.Name)).FirstOrDefault();
            if (name is null) continue;

            var path = $"/_security/role/{Uri.EscapeDataString(name)}";
            var definitions = await client.DefinitionsAsync(path, cancellation);
            if (definitions?[name] is not JsonObject role) continue;

            var before = role.DeepClone();
            AddMissingPrivileges(role, usesKibana: hasKibana && account.IsReader);
            if (JsonNode.DeepEquals(before, role)) continue;

            await client.PutOrDeleteDefinitionAsync(path, role, cancellation);
            changed.Add(name);
        }

        return changed;
    }

    private static void AddMissingPrivileges(JsonObject role, bool usesKibana)
    {
        var privileges = role["cluster"]!.AsArray();
        var missing = Account.ConnectPrivileges.Except(privileges.GetValues<string>()).ToList();
        foreach (var privilege in missing) privileges.Add((JsonNode)privilege);

        if (usesKibana && role["applications"] is JsonArray { Count: 0 } applications)
            applications.Add(ClusterRole.KibanaPrivileges);
    }

    /// <summary>Creates a new login and stores it in SSM. The previous login works until <see cref="RetireAsync"/>.</summary>
    /// <returns>
    /// False if the old login of the last rotation has not been deleted yet. No new login is created then, because clients may still use
    /// the old login.
    /// </returns>
    public async Task<bool> RotateAsync(string account, CancellationToken cancellation)
    {
        var users = await UsersAsync(account, cancellation);
        if (users is not [var currentUser])
        {
            // The last rotation may have been interrupted before it created the new API key.
            await Keys.ReconcileAsync(account, users, cancellation);
            return false;
        }

        if (AccountKeys.ShouldHaveKey(currentUser)) await Keys.RequireTunnelAsync(account, cancellation);

        var next = UserNamesOf(account).Single(name => name != currentUser.Username);
        await PublishAsync(account, currentUser with { Username = next }, Passwords.Make(), cancellation);
        await ReconcileKeysAsync(account, cancellation);
        return true;
    }

    /// <summary>Returns the name of the account's user, or null during a rotation, when it has two.</summary>
    internal async Task<string?> OnlyUserAsync(string account, CancellationToken cancellation)
    {
        var users = await UsersAsync(account, cancellation);
        return users is [var only] ? only.Username : null;
    }

    /// <summary>
    /// Resumes an interrupted password rotation. A rotation switches a login between two Elasticsearch users, for example from
    /// <c>shop-a</c> to <c>shop-b</c>.
    /// </summary>
    internal async Task FinishRotationAsync(string account, string previousUser, CancellationToken cancellation)
    {
        var login = await new LoginReader(store, names).CredentialsAsync(account, cancellation);
        var users = await UsersAsync(account, cancellation);
        var currentUser = users.FirstOrDefault(user => user.Username == previousUser);
        if (currentUser is not null && login?.User == previousUser)
        {
            var next = UserNamesOf(account).Single(name => name != previousUser);
            await PublishAsync(account, currentUser with { Username = next }, Passwords.Make(), cancellation);
        }

        await ReconcileKeysAsync(account, cancellation);
    }

    /// <summary>Finishes a password rotation: deletes the Elasticsearch user with the old password, and invalidates its API keys.</summary>
    /// <returns>False if there is no such user.</returns>
    /// <exception cref="StageException">
    /// The replacement API key was missing, and has only now been created. Clients must switch to it before the old key is invalidated.
    /// </exception>
    public async Task<bool> RetireAsync(string account, CancellationToken cancellation)
    {
        var login = await new LoginReader(store, names).CredentialsAsync(account, cancellation);
        if (login is null) return false;

        var users = await UsersAsync(account, cancellation);
        var previousUser = users.FirstOrDefault(user => user.Username != login.User);
        if (previousUser is null) return false;

        var hasNewKey = await Keys.ReconcileAsync(account, users, cancellation);
        if (hasNewKey)
            throw new StageException(
                $"The previous login of {account} was not deleted, because clients may still use its API key. "
                    + $"The replacement key was missing or invalid, so Quorum has just stored a new one in SSM.",
                $"restart the clients that log in as {account} so that they read the new key, then run {Advice.Rerun}");

        await Keys.ReconcileAsync(account, [.. users.Except([previousUser])], cancellation);
        await DeleteUserAsync(previousUser.Username, cancellation);
        return true;
    }

    /// <summary>
    /// Deletes the account's Elasticsearch users, its credentials in SSM and the role that was created for it. The account's API keys are
    /// invalidated, but its indices are kept.
    /// </summary>
    public async Task RemoveAsync(string account, CancellationToken cancellation)
    {
        var users = await UsersAsync(account, cancellation);
        await store.DeleteAsync(names.Login(account), cancellation);
        await store.DeleteAsync(names.Disabled(account), cancellation);

        await Keys.ReconcileAsync(account, users: [], cancellation);
        foreach (var deletedUser in UserNamesOf(account).Except(users.Select(user => user.Username)))
            await DeleteUserAsync(deletedUser, cancellation);

        foreach (var role in DedicatedRoleNames(account)) await client.DeleteRoleAsync(role, cancellation);

        // Delete the users last. If this run is interrupted, the next run needs them to find the account.
        foreach (var user in users) await DeleteUserAsync(user.Username, cancellation);
    }

    /// <summary>
    /// Disables an account that was removed from <c>cluster/users.yml</c>, and invalidates its API keys. <see cref="EnsureAsync"/> can
    /// enable it again.
    /// </summary>
    internal async Task DisableAsync(string account, CancellationToken cancellation)
    {
        var users = await UsersAsync(account, cancellation);
        foreach (var user in users.Where(user => user.Enabled || !IsDisabled(user)))
        {
            var disabled = UserOf(new(account, user.Roles), user.Username) with { Enabled = false };
            disabled.Metadata[DisabledKey] = user.Enabled ? DisabledByQuorum : DisabledByHand;
            await client.PutUserAsync(disabled, password: null, cancellation);
        }

        await store.WriteAsync(names.Disabled(account), "true", overwrite: true, cancellation);
        await InvalidateKeysAsync(account, cancellation);
    }

    /// <summary>Invalidates the keys that Quorum created for the account, and those that its users created themselves.</summary>
    private async Task InvalidateKeysAsync(string account, CancellationToken cancellation)
    {
        await Keys.ReconcileAsync(account, users: [], cancellation);
        foreach (var user in UserNamesOf(account)) await client.InvalidateApiKeysOfAsync(user, cancellation);
    }

    private async Task<bool> ReconcileKeysAsync(string account, CancellationToken cancellation) =>
        await Keys.ReconcileAsync(account, await UsersAsync(account, cancellation), cancellation);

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

        var login = $"{user.Username}:{password}";
        await store.WriteSecretAsync(names.Login(account), login, overwrite: true, cancellation);
    }

    private async Task<IReadOnlyList<NativeUser>> UsersAsync(string account, CancellationToken cancellation)
    {
        var users = await client.UsersAsync(UserNamesOf(account), cancellation);
        var foreign = users.FirstOrDefault(user => AccountOf(user) != account);
        if (foreign is null) return users;

        throw new StageException(
            $"{NameTakenMessage(foreign.Username, $"the login {account}")}.",
            $"choose another name for the login, or delete the user {foreign.Username}");
    }

    private static string[] DedicatedRoleNames(string account) =>
    [
        .. Account.Application(account).Roles,
        .. Account.Reader(account, []).Roles,
        .. Account.Shipper(account, []).Roles,
        .. Account.Monitoring(account).Roles,
    ];

    internal static string[] UserNamesOf(string account) => [$"{account}-a", $"{account}-b"];

    internal static string NameTakenMessage(string userName, string owner) =>
        $"Quorum reserves two Elasticsearch user names for {owner}, to rotate its password. "
            + $"It needs the name {userName}, but somebody created a user of that name by hand";

    private static NativeUser UserOf(Account account, string name)
    {
        var metadata = new JsonObject
        {
            ["managed_by"] = "quorum",
            [AccountKey] = account.Name,
            [DeclaredKey] = account.Declared,
        };
        if (account.KeySetting is { IsWanted: true }) metadata[ApiKeySetting.Field] = $"{account.KeySetting}";
        if (account.OwnsPassword) metadata[OwnPasswordKey] = true;
        if (account.IsMarkedAsProgram) metadata[ProgramKey] = true;
        return new(name, account.Roles, metadata);
    }

    internal static string? AccountOf(NativeUser user) => user.Metadata[AccountKey]?.ToString();

    private static bool IsDisabled(NativeUser user) => user.Metadata[DisabledKey] is not null;

    private static bool MayChangePassword(NativeUser user) => user.Metadata[OwnPasswordKey] is not null;

    private static bool IsMarkedAsProgram(NativeUser user) => user.Metadata[ProgramKey] is not null;

    private static bool IsDeclared(NativeUser user) => user.Metadata[DeclaredKey]?.ToString() == "true";
}
