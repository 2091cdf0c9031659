using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Logins;
using Quorum.Secrets;

namespace Quorum.Declarations;

/// <summary>Applies <c>users.yml</c>. Each entry is an <see cref="Account"/>, as a command would make it.</summary>
internal sealed class DeclaredUsers(SecretStore store, SecretNames names, ElasticsearchClient superuser)
{
    public const string KeyField = "api_key", OwnPasswordField = "own_password";

    private const int MinPassword = 16;

    private readonly ClusterAccounts _accounts = new(store, names, superuser);

    public static JsonObject Body(Account account) => Body(account.Roles, account.OwnRole?.ToJson(), account.Key, account.OwnsPassword);

    private static JsonObject Body(IEnumerable<string> roles, JsonNode? ownRole, KeyChoice? key, bool ownsPassword)
    {
        var sortedRoles = roles.Distinct().Order(StringComparer.Ordinal);
        var body = new JsonObject
        {
            ["roles"] = new JsonArray([.. sortedRoles.Select(role => (JsonNode)role)]),
            ["own_role"] = ownRole?.DeepClone(),
        };

        // A login without a key has no such field, so that the receipts of earlier releases still fit.
        if (key is { IsWanted: true }) body[KeyField] = $"{key}";
        if (ownsPassword) body[OwnPasswordField] = true;
        return body;
    }

    /// <summary>Gives a reader the rights that it needs in Kibana. It changes no other definition.</summary>
    public static Definition WithKibana(Definition definition)
    {
        var account = definition.Account?.WithKibana(true);
        if (account is not { OwnRole.UsesKibana: true }) return definition;

        return definition with { Account = account, Body = Body(account) };
    }

    /// <summary>
    /// Chooses the rights of an application whose entry names none. It keeps the wide rights that an earlier release
    /// gave it. Every other application gets narrow rights.
    /// </summary>
    public static Definition WithKeptRights(Definition definition, ClusterContent content)
    {
        if (definition.Account is not { KeepsItsRights: true } account) return definition;

        var stored = content.Stored.GetValueOrDefault(new(Kind.Role, account.OwnRole!.Name));
        var isWide = stored is not null && ApplicationRole.RightsOf(stored.Body) == ApplicationRights.Wide;
        var kept = account.WithRights(isWide ? ApplicationRights.Wide : ApplicationRights.Narrow);
        return definition with { Account = kept, Body = Body(kept) };
    }

    /// <summary>Joins the two users of each account, so that a password rotation does not count as a change.</summary>
    public static IEnumerable<Definition> Join(IEnumerable<Definition> users, ClusterContent content)
    {
        foreach (var account in users.GroupBy(user => MarkOf(user) ?? FormerAccountOf(user, content)))
        {
            if (account.Key is null)
            {
                foreach (var user in account) yield return user with { Id = user.Id with { Kind = Kind.OtherUser } };
                continue;
            }

            var roles = account.SelectMany(user => user.Uses).ToList();
            var ownRoleId = roles.Find(role => role.IsQuorums);
            var ownRole = ownRoleId is null ? null : content.Stored.GetValueOrDefault(ownRoleId);
            var key = KeyChoice.In(account.First().Body["metadata"]);
            var ownsPassword = account.First().Body["metadata"]?[ClusterAccounts.OwnPasswordKey] is not null;

            var body = Body(roles.Select(role => role.Name), ownRole?.Body, key, ownsPassword);
            yield return new(new(Kind.User, account.Key), body)
            {
                IsDisabled = account.Any(user => user.Body["metadata"]?[ClusterAccounts.DisabledKey] is not null),
                DisabledUsers = [.. account.Where(IsDisabledByHand).Select(user => user.Id.Name)],
                UnmarkedUsers = [.. account.Where(user => MarkOf(user) is null).Select(user => user.Id.Name)],
            };
        }
    }

    private static string? MarkOf(Definition user) => user.Body["metadata"]?[ClusterAccounts.AccountKey]?.ToString();

    /// <summary>A user without Quorum's mark still belongs to an account of its name that a Deploy has made.</summary>
    private static string? FormerAccountOf(Definition user, ClusterContent content)
    {
        if (user.Id.Name is not [.. var account, '-', 'a' or 'b']) return null;

        return content.Receipts.GetValueOrDefault(new(Kind.User, account)) is { Declared: not Receipt.Pending }
            ? account
            : null;
    }

    private static bool IsDisabledByHand(Definition user) =>
        $"{user.Body["enabled"]}" == "false"
        && $"{user.Body["metadata"]?[ClusterAccounts.DisabledKey]}" != ClusterAccounts.ByQuorum;

    /// <summary>
    /// Returns the change that takes this one back. A new user is only disabled, so no password is lost.
    /// </summary>
    public static Change Reversed(Change change)
    {
        if (change.Stored is not { IsDisabled: false } stored)
            return change with { Verb = Verb.Disable, Wanted = null };

        var account = new Account(stored.Id.Name, [.. JsonTree.Texts(stored.Body["roles"])])
        {
            Declared = change.Receipt is not null,
            OwnsPassword = stored.Body[OwnPasswordField] is not null,
            Key = KeyChoice.Parse(stored.Body[KeyField]?.ToString()) ?? KeyChoice.None,
        };
        return change with { Verb = Verb.Update, Wanted = stored with { Account = account } };
    }

    /// <summary>Tells how to enable or delete each login that these changes disable.</summary>
    public static Remedy HowToDelete(ChangeSet set) =>
        Remedy.Join(set.Changes.Where(change => change.Verb == Verb.Disable).Select(HowToDelete));

    private static Remedy HowToDelete(Change disabled)
    {
        var name = disabled.Id.Name;
        var account = new Account(name, [.. disabled.Stored!.Uses.Select(role => role.Name)]);
        var command = account.Command.With("--login-action", "remove");
        return $"put {name} back into users.yml to enable it again, or delete it for good: {command}";
    }

    /// <exception cref="StageException">A password that is needed is missing or unfit.</exception>
    public async Task RequirePasswordsAsync(ChangeSet set, CancellationToken cancellation)
    {
        foreach (var change in set.Changes.Where(change => change.Acts))
        {
            await InitialPasswordAsync(change, cancellation);
            foreach (var user in change.Stored?.UnmarkedUsers ?? []) await RequireOursAsync(user, change, cancellation);
        }
    }

    /// <exception cref="StageException">A login gets its first API key, and requests go by RunCommand.</exception>
    public async Task RequireTunnelForKeysAsync(ChangeSet set, CancellationToken cancellation)
    {
        var firstKeys = set.Changes.Where(change => change.Acts && HasKey(change.Wanted) && !HasKey(change.Stored));
        foreach (var change in firstKeys) await _accounts.Keys.RequireTunnelAsync(change.Id.Name, cancellation);
    }

    public static bool HasKey(Definition? definition) =>
        definition?.Id.Kind == Kind.User && definition.Body[KeyField] is not null;

    public async Task ApplyAsync(Change change, CancellationToken cancellation)
    {
        foreach (var user in change.Stored?.UnmarkedUsers ?? []) await MarkAsync(user, change.Id.Name, cancellation);

        if (change.Wanted?.Account is not { } account)
        {
            await _accounts.DisableAsync(change.Id.Name, cancellation);
            return;
        }

        // A new account uses the password that is already stored for its first user.
        var password = await InitialPasswordAsync(change, cancellation);
        if (password is not null)
        {
            var parameter = names.UserPassword($"{account.Name}-a");
            await store.WriteSecretAsync(parameter, password, overwrite: true, cancellation);
        }

        // The whole role is replaced, because somebody may have added a kind of right that the account ignores.
        var roleName = account.OwnRole?.Name ?? account.Roles.FirstOrDefault(role => new Id(Kind.Role, role).IsQuorums);
        if (roleName is not null && change.Wanted.Body["own_role"] is JsonObject rights)
            await superuser.DefineAsync(new Id(Kind.Role, roleName).Path, rights, cancellation);

        // Deploy updates the API keys of all logins afterwards, because a changed role affects them too.
        await _accounts.EnsurePasswordAsync(account, cancellation);
        if (change.ResetsPassword) await ResetPasswordAsync(account.Name, cancellation);
    }

    /// <summary>Quorum keeps the password of each of its users, so a user without one is somebody else's.</summary>
    private async Task RequireOursAsync(string user, Change change, CancellationToken cancellation)
    {
        if (await store.ReadAsync(names.UserPassword(user), cancellation) is not null) return;

        var problem = $"{change.Id} needs the user {user}, which somebody made by hand";
        throw ClusterFolder.Refused([$"{problem} → delete that user"]);
    }

    private async Task MarkAsync(string name, string account, CancellationToken cancellation)
    {
        var users = await superuser.UsersAsync([name], cancellation);
        foreach (var user in users.Where(user => ClusterAccounts.AccountOf(user) is null))
        {
            var marks = new JsonObject { ["managed_by"] = "quorum", [ClusterAccounts.AccountKey] = account };
            await superuser.PutUserAsync(user with { Metadata = marks }, password: null, cancellation);
        }
    }

    /// <summary>
    /// Gives the user the password of its login in SSM, because that is the one that its clients have.
    /// </summary>
    private async Task ResetPasswordAsync(string account, CancellationToken cancellation)
    {
        var login = await new LoginReader(store, names).CredentialsAsync(account, cancellation);
        var parameter = names.UserPassword(login!.User);
        await store.WriteSecretAsync(parameter, login.Password, overwrite: true, cancellation);
        await superuser.ChangePasswordAsync(login.User, new(parameter, login.Password), cancellation);
    }

    private async Task<string?> InitialPasswordAsync(Change change, CancellationToken cancellation)
    {
        if (change is not { Verb: Verb.Create, Wanted.InitialPassword: { } reference }) return null;

        var parameter = $"{names.Path}/{reference}";
        var password = await store.ReadAsync(parameter, cancellation);
        if (password is { Length: >= MinPassword } && password.All(char.IsAsciiLetterOrDigit)) return password;

        throw new StageException(
            $"{change.Wanted.Place}: the SSM parameter {parameter} is missing, "
            + $"or is not {MinPassword} or more letters and digits.",
            "store it as a SecureString, or delete initial_password to have one made");
    }
}
