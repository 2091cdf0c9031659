using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Creates, updates and disables the logins in <c>users.yml</c>. They work like logins created with commands such as <c>Reader</c> and
/// <c>Application</c>.
/// </summary>
internal sealed class DeclaredUsers(SecretStore store, SecretNames names, ElasticsearchClient superuser)
{
    public const string ApiKeyField = "api_key", OwnPasswordField = "own_password", ProgramField = "program";

    private const int MinPasswordLength = 16;

    private readonly ClusterAccounts _accounts = new(store, names, superuser);

    public static JsonObject Body(Account account) =>
        Body(account.Roles, account.OwnRole?.ToJson(), account.KeySetting, account.OwnsPassword, account.IsMarkedAsProgram);

    private static JsonObject Body(IEnumerable<string> roles, JsonNode? ownRole, ApiKeySetting? key, bool ownsPassword, bool isProgram)
    {
        var sortedRoles = roles.Distinct().Order(StringComparer.Ordinal);
        var body = new JsonObject
        {
            ["roles"] = new JsonArray([.. sortedRoles.Select(role => (JsonNode)role)]),
            ["own_role"] = ownRole?.DeepClone(),
        };

        // Write api_key only for a login that has a key. Earlier releases hashed this JSON without api_key, so always writing it would make
        // existing logins look changed.
        if (key is { IsWanted: true }) body[ApiKeyField] = $"{key}";
        if (ownsPassword) body[OwnPasswordField] = true;
        if (isProgram) body[ProgramField] = true;
        return body;
    }

    /// <summary>Adds the Kibana permissions to a reader account. Returns any other definition unchanged.</summary>
    public static Definition WithKibana(Definition definition)
    {
        var account = definition.Account?.WithKibana(true);
        if (account is not { OwnRole.UsesKibana: true }) return definition;

        return definition with { Account = account, Body = Body(account) };
    }

    /// <summary>
    /// Chooses the permissions of an application whose entry in <c>users.yml</c> has no <c>rights</c>. It normally gets the default,
    /// <c>narrow</c>. If its role in the cluster still has the broader permissions that earlier Quorum releases granted (<c>wide</c>), it
    /// keeps them, because it may depend on them.
    /// </summary>
    public static Definition WithResolvedRights(Definition definition, ClusterContent content)
    {
        if (definition.Account is not { KeepsItsPermissions: true } account) return definition;

        var stored = content.Stored.GetValueOrDefault(new(Kind.Role, account.OwnRole!.Name));
        var isWide = stored is not null && ApplicationRole.PermissionsOf(stored.Body) == ApplicationRights.Wide;
        var resolvedAccount = account.WithPermissions(isWide ? ApplicationRights.Wide : ApplicationRights.Narrow);
        return definition with { Account = resolvedAccount, Body = Body(resolvedAccount) };
    }

    /// <summary>
    /// Returns one definition per login. A password rotation switches a login between two Elasticsearch users, <c>NAME-a</c> and
    /// <c>NAME-b</c>. The two are merged here, so that the switch is not reported as a change.
    /// </summary>
    public static IEnumerable<Definition> MergeIntoLogins(IEnumerable<Definition> users, ClusterContent content)
    {
        foreach (var account in users.GroupBy(user => LoginNameInMetadata(user) ?? LoginNameFromUserName(user, content)))
        {
            if (account.Key is null)
            {
                foreach (var user in account) yield return user with { Id = user.Id with { Kind = Kind.UnmanagedUser } };
                continue;
            }

            var roles = account.SelectMany(user => user.References).ToList();
            var ownRoleId = roles.Find(role => role.IsQuorums);
            var ownRole = ownRoleId is null ? null : content.Stored.GetValueOrDefault(ownRoleId);
            var key = ApiKeySetting.FromMetadata(account.First().Body["metadata"]);
            var ownsPassword = account.First().Body["metadata"]?[ClusterAccounts.OwnPasswordKey] is not null;
            var isProgram = account.First().Body["metadata"]?[ClusterAccounts.ProgramKey] is not null;

            var body = Body(roles.Select(role => role.Name), ownRole?.Body, key, ownsPassword, isProgram);
            yield return new(new(Kind.User, account.Key), body)
            {
                IsDisabled = account.Any(user => user.Body["metadata"]?[ClusterAccounts.DisabledKey] is not null),
                IsDeclaredLogin = account.Any(user => $"{user.Body["metadata"]?[ClusterAccounts.DeclaredKey]}" == "true"),
                DisabledUsers = [.. account.Where(IsDisabledByHand).Select(user => user.Id.Name)],
                UnmarkedUsers = [.. account.Where(user => LoginNameInMetadata(user) is null).Select(user => user.Id.Name)],
            };
        }
    }

    private static string? LoginNameInMetadata(Definition user) => user.Body["metadata"]?[ClusterAccounts.AccountKey]?.ToString();

    /// <summary>
    /// Derives a login's name from an Elasticsearch user name: <c>shop-a</c> and <c>shop-b</c> give <c>shop</c>. This is the fallback if a
    /// manual PUT has erased the login's name from the user's metadata. Returns null if Deploy created no such login.
    /// </summary>
    private static string? LoginNameFromUserName(Definition user, ClusterContent content)
    {
        if (user.Id.Name is not [.. var account, '-', 'a' or 'b']) return null;

        return content.AppliedRecords.GetValueOrDefault(new(Kind.User, account)) is { DeclaredHash: not AppliedRecord.PendingHash }
            ? account
            : null;
    }

    private static bool IsDisabledByHand(Definition user) =>
        $"{user.Body["enabled"]}" == "false"
        && $"{user.Body["metadata"]?[ClusterAccounts.DisabledKey]}" != ClusterAccounts.DisabledByQuorum;

    /// <summary>
    /// Returns the change that undoes a change to a user, for rolling back a failed deployment of <c>cluster/</c>. A new login is deleted,
    /// so that the retry creates it with its initial password. A user that was only recreated stays, because clients have its password.
    /// </summary>
    public static Change InverseOf(Change change)
    {
        if (change.Verb == Verb.Enable) return change with { Verb = Verb.Disable, Wanted = null };
        if (change.Stored is not { } stored) return change.LastApplied is null ? change with { Verb = Verb.Remove, Wanted = null } : change;

        var account = AccountOf(stored) with { Declared = stored.IsDeclaredLogin || change.LastApplied is not null };
        return change with { Verb = Verb.Update, Wanted = stored with { Account = account } };
    }

    public static Account AccountOf(Definition user) => new(user.Id.Name, [.. JsonTree.Texts(user.Body["roles"])])
    {
        OwnsPassword = user.Body[OwnPasswordField] is not null,
        IsMarkedAsProgram = user.Body[ProgramField] is not null,
        KeySetting = ApiKeySetting.Parse(user.Body[ApiKeyField]?.ToString()) ?? ApiKeySetting.None,
    };

    /// <summary>Returns advice on how to re-enable or delete each login that these changes disable.</summary>
    public static Remedy HowToDelete(ChangeSet set) =>
        Remedy.Join(set.Changes.Where(change => change.Verb == Verb.Disable).Select(HowToDelete));

    private static Remedy HowToDelete(Change disabled)
    {
        var name = disabled.Id.Name;
        var command = AccountOf(disabled.Stored!).Command.With("--login-action", "remove");
        return $"to enable the user again, put {name} back into users.yml; "
            + $"to delete the user permanently, run the command that manages this kind of user: {command}";
    }

    /// <summary>Also treats a login as returning if only SSM knows that it was disabled.</summary>
    public async Task<ChangeSet> WithReturnsAsync(ChangeSet set, CancellationToken cancellation)
    {
        var changes = new List<Change>();
        foreach (var change in set.Changes)
        {
            var returns = change is { ChangesCluster: true, Wanted.Account: not null }
                && await _accounts.IsMarkedAsDisabledAsync(change.Id.Name, cancellation);
            changes.Add(returns ? change with { Verb = Verb.Enable, Why = change.Wanted!.Account!.ReturnNote } : change);
        }

        return set with { Changes = changes };
    }

    /// <exception cref="StageException">A required password is missing or invalid.</exception>
    public async Task RequirePasswordsAsync(ChangeSet set, CancellationToken cancellation)
    {
        foreach (var change in set.Changes.Where(change => change.ChangesCluster))
        {
            await InitialPasswordAsync(change, cancellation);
            foreach (var user in change.Stored?.UnmarkedUsers ?? []) await RequireQuorumUserAsync(user, change, cancellation);
        }
    }

    /// <summary>
    /// Refuses to add an API key to a login unless Quorum has a tunnel to the cluster. Without a tunnel, requests go through SSM Run
    /// Command, whose history would expose the new key.
    /// </summary>
    public async Task RequireTunnelForKeysAsync(ChangeSet set, CancellationToken cancellation)
    {
        var changesAddingKey = set.Changes.Where(change => change.ChangesCluster && HasApiKey(change.Wanted) && !HasApiKey(change.Stored));
        foreach (var change in changesAddingKey) await _accounts.Keys.RequireTunnelAsync(change.Id.Name, cancellation);
    }

    public static bool HasApiKey(Definition? definition) =>
        definition?.Id.Kind == Kind.User && definition.Body[ApiKeyField] is not null;

    public async Task ApplyAsync(Change change, CancellationToken cancellation)
    {
        foreach (var user in change.Stored?.UnmarkedUsers ?? []) await RestoreMetadataAsync(user, change.Id.Name, cancellation);

        if (change.Wanted?.Account is not { } account)
        {
            if (change.Verb == Verb.Remove) await _accounts.RemoveAsync(change.Id.Name, cancellation);
            else await _accounts.DisableAsync(change.Id.Name, cancellation);
            return;
        }

        // Store the initial password before creating the account, because a new account uses the password that it finds in SSM.
        var password = await InitialPasswordAsync(change, cancellation);
        if (password is not null)
        {
            var parameter = names.UserPassword($"{account.Name}-a");
            await store.WriteSecretAsync(parameter, password, overwrite: true, cancellation);
        }

        // Overwrite the entire role. This also removes manually added privileges that the Account class cannot represent.
        var roleName = account.OwnRole?.Name ?? account.Roles.FirstOrDefault(role => new Id(Kind.Role, role).IsQuorums);
        if (roleName is not null && change.Wanted.Body["own_role"] is JsonObject permissions)
            await superuser.PutOrDeleteDefinitionAsync(new Id(Kind.Role, roleName).Path, permissions, cancellation);

        // Set up this login with its password, but not its API key. Deploy updates all API keys together, after it has applied every role,
        // because a key's permissions come from the roles.
        await _accounts.EnsurePasswordAsync(account, cancellation);
        if (change.ResetsPassword) await ResetPasswordAsync(account.Name, cancellation);
    }

    /// <summary>Refuses to take over a user that Quorum did not create. Such a user is recognized by having no password in SSM.</summary>
    private async Task RequireQuorumUserAsync(string user, Change change, CancellationToken cancellation)
    {
        if (await store.ReadAsync(names.UserPassword(user), cancellation) is not null) return;

        throw new StageException(
            $"{ClusterAccounts.NameTakenMessage(user, $"{change.Id}")}.",
            $"delete user {user} from Elasticsearch, then {Advice.Rerun}; nothing in cluster/ was applied");
    }

    private async Task RestoreMetadataAsync(string name, string account, CancellationToken cancellation)
    {
        var users = await superuser.UsersAsync([name], cancellation);
        foreach (var user in users.Where(user => ClusterAccounts.AccountOf(user) is null))
        {
            var metadata = new JsonObject { ["managed_by"] = "quorum", [ClusterAccounts.AccountKey] = account };
            await superuser.PutUserAsync(user with { Metadata = metadata }, password: null, cancellation);
        }
    }

    /// <summary>Resets the user's password to the value in SSM, which is the password that clients use.</summary>
    private async Task ResetPasswordAsync(string account, CancellationToken cancellation)
    {
        var login = await new LoginReader(store, names).CredentialsAsync(account, cancellation);
        var parameter = names.UserPassword(login!.User);
        await store.WriteSecretAsync(parameter, login.Password, overwrite: true, cancellation);
        await superuser.ChangePasswordAsync(login.User, new(parameter, login.Password), cancellation);
    }

    private async Task<string?> InitialPasswordAsync(Change change, CancellationToken cancellation)
    {
        if (change is not { Verb: Verb.Create, Wanted.InitialPasswordParameter: { } reference }) return null;

        var parameter = $"{names.Path}/{reference}";
        var password = await store.ReadAsync(parameter, cancellation);
        if (password is { Length: >= MinPasswordLength } && password.All(char.IsAsciiLetterOrDigit)) return password;

        throw new StageException(
            $"{change.Wanted.Location}: initial_password refers to the SSM parameter {parameter}. That parameter is missing, "
            + $"or its value does not consist of {MinPasswordLength} or more letters and digits.",
            "store the password in that parameter as a SecureString, or delete initial_password to let Quorum generate a password");
    }
}
