using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Steps;

/// <summary>Where the password of a user that Quorum manages comes from after a restore.</summary>
internal enum PasswordSource { Ssm, Unchanged, Snapshot, New }

/// <summary>
/// Makes the logins in SSM work again after a restore of the security feature, which reverts all users and passwords, including the
/// superuser's. Also deletes restored users that Quorum had taken out of use after the snapshot.
/// </summary>
internal sealed class RestoredLogins(
    SecretStore store,
    SecretNames names,
    ClusterLogin superuser,
    Func<ClusterLogin, ElasticsearchClient> connect,
    IClock clock)
{
    private const string RolesPath = "/_security/role";

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly ElasticsearchClient _admin = connect(superuser);

    /// <summary>
    /// The SSM parameter in which an operator can store the password that <c>elastic</c> had when the snapshot was taken. Restoring the
    /// security index brings that old password back, so Quorum may need it to log in.
    /// </summary>
    private string SnapshotPasswordParameter => names.UserPassword("elastic-of-snapshot");

    private Remedy OldPasswordRemedy =>
        $"let Quorum log in with the old password: find the value that {names.ElasticPassword} had "
        + $"at the time of the snapshot ({ShellCommand.Of("aws ssm get-parameter-history")}), "
        + $"store it in the SecureString {SnapshotPasswordParameter}, then {Advice.Rerun}";

    /// <exception cref="StageException">Restoring the users could lock Quorum out. The nodes have no rescue login (a user that a restore
    /// does not change), and SSM lacks the superuser's password from the time of the snapshot.</exception>
    public async Task RequireFallbackLoginAsync(CancellationToken cancellation)
    {
        if (await WorkingRescueClientAsync(cancellation) is not null) return;

        if (await store.ReadAsync(SnapshotPasswordParameter, cancellation) is null)
            throw new StageException(
                "The snapshot may have a different password for the user elastic, so restoring it could lock everybody out. "
                    + "Nothing was changed.",
                $"deploy before you repeat the restore. The nodes have no working rescue login "
                + $"(an emergency superuser that a restore does not change), and a deployment adds it if it is missing: "
                    + $"{Advice.Deploy}\nor {OldPasswordRemedy}");
    }

    /// <summary>True when the security index has no primary, so that users can be neither read nor changed.</summary>
    public async Task<bool> IsSecurityIndexDownAsync(CancellationToken cancellation)
    {
        var rescue = await WorkingRescueClientAsync(cancellation);
        if (rescue is null) return false;

        var shards = await rescue.ShardsAsync(cancellation);
        return shards
            .Where(copy => copy.Index.StartsWith(".security-7", StringComparison.Ordinal))
            .Any(copy => copy is { Primary: true, State: ShardState.Unassigned });
    }

    /// <summary>
    /// Sets the superuser's password to the value in SSM once the restored security index has started. This is needed even if that password
    /// still works: a node may accept it from its cache while the restored index contains an older password.
    /// </summary>
    public async Task RecoverSuperuserAsync(CancellationToken cancellation)
    {
        var password = await store.ReadAsync(SnapshotPasswordParameter, cancellation);
        var oldPasswordClient = password is null
            ? null
            : connect(superuser with { PasswordParameter = SnapshotPasswordParameter, Password = password });
        ElasticsearchClient?[] clients = [await RescueClientAsync(cancellation), _admin, oldPasswordClient];

        var currentPassword = new SecretInBody(superuser.PasswordParameter, superuser.Password);
        var wait = new Wait("the restored users to take effect", TimeLimit, PollInterval, clock);
        await foreach (var _ in wait.PollsAsync(cancellation))
        {
            foreach (var client in clients.OfType<ElasticsearchClient>())
                if (await CanLogInAsync(client.ChangePasswordAsync(superuser.User, currentPassword, cancellation))) return;
        }

        throw new StageException(
            "The users were restored, but Elasticsearch now rejects every password that SSM has for the user elastic.",
            $"{OldPasswordRemedy}\nif the old password is lost, reset the password and store the new one in {SnapshotPasswordParameter}. "
                + $"To reset it, run this on a node: elasticsearch-reset-password -u elastic");
    }

    /// <summary>Makes Elasticsearch's users match the logins in SSM again, after a restore has reverted the security index.</summary>
    /// <param name="isFromThisCluster">False when another cluster took the snapshot. That cluster's logins then get new passwords.</param>
    /// <returns>Warnings.</returns>
    public async Task<IReadOnlyList<string>> ReapplyAsync(
        SecurityNote before, bool isFromThisCluster, Func<NativeUser, Task<PasswordSource>> choosePassword, CancellationToken cancellation)
    {
        var accounts = new ClusterAccounts(store, names, _admin);
        var loginParameters = await store.NamesAsync(names.Logins, cancellation);
        var restored = await accounts.ListAsync(cancellation);
        var unknownAccounts = restored.Where(account => !loginParameters.Contains(names.Login(account.Name))).ToList();

        var warnings = new List<string>();
        await ReapplyRolesAsync(before, cancellation);
        var missing = await ReapplyUsersAsync(before, accounts.Keys, choosePassword, warnings.Add, cancellation);
        if (missing.Count > 0)
            warnings.Add(
                $"the restore deleted the users {Words.List(missing)}, because the snapshot lacks them. NAME-a and NAME-b belong to "
                + "the login NAME: repeat the command that created each login (Deploy for a login in cluster/users.yml)");
        // Handle the restored logins that SSM no longer knows. Skip a login whose password is still in SSM, because removing the login
        // would have deleted that password too.
        var remainingAccounts = (await accounts.ListAsync(cancellation)).Select(account => account.Name).ToList();
        foreach (var unknownAccount in unknownAccounts.ExceptBy(remainingAccounts, account => account.Name))
            warnings.Add(await HandleUnknownAccountAsync(accounts, unknownAccount, isFromThisCluster, cancellation));

        // Disable the accounts that SSM marks as disabled. The cluster's own state from before the restore cannot be used for this, because
        // the security index may have been lost, or already overwritten by an interrupted run.
        foreach (var disabled in remainingAccounts.Where(account => loginParameters.Contains(names.Disabled(account))))
            await accounts.DisableAsync(disabled, cancellation);

        await accounts.Keys.ReconcileAllAsync(cancellation);
        return [.. warnings, .. accounts.Keys.Warnings];
    }

    /// <summary>
    /// Handles a restored login for which this cluster has no credentials in SSM. An enabled login from another cluster gets a new
    /// password. Any other such login had been removed or disabled on purpose, and is deleted.
    /// </summary>
    /// <returns>A message that reports what happened to the login.</returns>
    private static async Task<string> HandleUnknownAccountAsync(
        ClusterAccounts accounts, Account unknownAccount, bool isFromThisCluster, CancellationToken cancellation)
    {
        if (isFromThisCluster || unknownAccount.IsDisabled)
        {
            await accounts.RemoveAsync(unknownAccount.Name, cancellation);
            var explanation = isFromThisCluster ? "removed from this cluster after the snapshot" : "disabled in the other cluster";
            return $"the login {unknownAccount.Name} was not restored, because it had been {explanation}";
        }

        // This login comes from another cluster's snapshot, so do not mark it as managed by this cluster's users.yml. If users.yml lists
        // the login, applying that file adds the mark.
        await accounts.EnsurePasswordAsync(unknownAccount with { Declared = false }, cancellation);
        var secrets = unknownAccount.KeySetting is { IsWanted: true } ? "password and API key" : "password";
        return $"the login {unknownAccount.Name} was restored from another cluster, with its permissions and a new {secrets}; "
            + $"to see its connection details, run {unknownAccount.Command}";
    }

    /// <summary>Recreates the users that Quorum manages after a restore, and sets their passwords.</summary>
    /// <returns>The users that the restore deleted and that Quorum could not recreate, which can happen after an interrupted run.</returns>
    private async Task<IReadOnlyList<string>> ReapplyUsersAsync(
        SecurityNote before, AccountKeys keys, Func<NativeUser, Task<PasswordSource>> choosePassword, Action<string> warn,
        CancellationToken cancellation)
    {
        // A login has two Elasticsearch users, and each password rotation switches between them. Handle both, because the snapshot may
        // contain the user that is now inactive.
        var users = before.Users.Concat(await ReadManagedUsersAsync(_admin, cancellation)).ToList();
        var withAlternates = users.Concat(users.Select(AlternateOf)).DistinctBy(user => user.Username);

        var passwordFolder = names.UserPassword("").TrimEnd('/');
        var orphanedPasswords = (await store.NamesAsync(passwordFolder, cancellation)).ToHashSet();
        var retired = new List<string>();
        foreach (var user in withAlternates)
        {
            var parameter = names.UserPassword(user.Username);
            orphanedPasswords.Remove(parameter);

            var password = await store.ReadAsync(parameter, cancellation);
            if (password is null) retired.Add(user.Username);
            else if (await PutUserAsync(user, await choosePassword(user), password, cancellation) is { } warning) warn(warning);
        }

        foreach (var user in retired.Intersect(users.Select(user => user.Username)))
            await keys.DeleteUserAsync(user, cancellation);

        await new ClusterUsers(store, names, new LoginReader(store, names), connect).EnsureAsync(cancellation);
        return [.. orphanedPasswords.Select(parameter => parameter.Split('/')[^1]).Where(HasRotationSuffix)];
    }

    /// <returns>What the person must be told, or null.</returns>
    private async Task<string?> PutUserAsync(NativeUser user, PasswordSource source, string stored, CancellationToken cancellation)
    {
        if (source == PasswordSource.Unchanged) return null;
        if (source == PasswordSource.Snapshot) return $"tell {user.Username} to log in with the password from the time of the snapshot";

        var parameter = names.UserPassword(user.Username);
        var password = source == PasswordSource.New ? Passwords.Make() : stored;
        if (password != stored) await store.WriteSecretAsync(parameter, password, overwrite: true, cancellation);
        await _admin.PutUserAsync(user, new SecretInBody(parameter, password), cancellation);
        if (password == stored) return null;

        // During a rotation, the login may already belong to the person's other user.
        var account = ClusterAccounts.AccountOf(user)!;
        if ((await new LoginReader(store, names).CredentialsAsync(account, cancellation))?.User != user.Username) return null;

        await store.WriteSecretAsync(names.Login(account), $"{user.Username}:{password}", overwrite: true, cancellation);
        return $"{account} has a new password, because the user was changed after the snapshot. "
            + $"Send {account} the login in the SSM parameter {names.Login(account)}";
    }

    /// <summary>Writes only the roles that differ, because the next restore would take any write for a change.</summary>
    private async Task ReapplyRolesAsync(SecurityNote before, CancellationToken cancellation)
    {
        var restored = await _admin.DefinitionsAsync(RolesPath, cancellation);
        foreach (var (name, role) in before.Roles.Where(role => !JsonNode.DeepEquals(role.Value, restored?[role.Key])))
        {
            var body = role!.DeepClone().AsObject();
            body.Remove("transient_metadata");
            await _admin.PutOrDeleteDefinitionAsync($"{RolesPath}/{Uri.EscapeDataString(name)}", body, cancellation);
        }
    }

    public Task DeleteSnapshotPasswordAsync(CancellationToken cancellation) => store.DeleteAsync(SnapshotPasswordParameter, cancellation);

    private async Task<ElasticsearchClient?> RescueClientAsync(CancellationToken cancellation)
    {
        var login = await new RescueLogin(store, names).ReadAsync(superuser, cancellation);
        return login is null ? null : connect(login);
    }

    /// <returns>A client that uses the rescue login, which works without the security index. Null if the cluster has no such login or
    /// rejects it.</returns>
    private async Task<ElasticsearchClient?> WorkingRescueClientAsync(CancellationToken cancellation)
    {
        var rescue = await RescueClientAsync(cancellation);
        if (rescue is null) return null;

        return await CanLogInAsync(rescue.AuthenticateAsync(cancellation)) ? rescue : null;
    }

    public static async Task<List<NativeUser>> ReadManagedUsersAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var users = await client.UsersAsync([], cancellation);
        return [.. users.Where(user => IsManagedByQuorum(user.Metadata) && HasRotationSuffix(user.Username))];
    }

    private static NativeUser AlternateOf(NativeUser user)
    {
        var otherLetter = user.Username[^1] == 'a' ? 'b' : 'a';
        return user with { Username = user.Username[..^1] + otherLetter };
    }

    public static bool IsManagedByQuorum(JsonNode? metadata) => $"{metadata?["managed_by"]}" == "quorum";

    private static bool HasRotationSuffix(string user) => user is [.., '-', 'a' or 'b'];

    private static async Task<bool> CanLogInAsync(Task call)
    {
        try
        {
            await call;
            return true;
        }
        catch (ElasticsearchException e) when (e.IsTemporary || e.Status == HttpStatusCode.Unauthorized)
        {
            return false;
        }
    }
}
