using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Declarations;

/// <summary>The entries of <c>users.yml</c>. Each is an <see cref="Account"/>, as a command would make it.</summary>
internal sealed class DeclaredUsers(SecretStore store, SecretNames names, ElasticsearchClient superuser)
{
    public const string KeyField = "api_key";

    private const int MinPassword = 16;

    private readonly ClusterAccounts _accounts = new(store, names, superuser);

    public static JsonObject Body(Account account) => Body(account.Roles, account.OwnRole?.ToJson(), account.Key);

    private static JsonObject Body(IEnumerable<string> roles, JsonNode? ownRole, KeyChoice? key)
    {
        var body = new JsonObject
        {
            ["roles"] = new JsonArray([.. roles.Distinct().Order(StringComparer.Ordinal).Select(role => (JsonNode)role)]),
            ["own_role"] = ownRole?.DeepClone(),
        };
        // A login without a key has no such field, so that the receipts of earlier releases still fit.
        if (key is { IsWanted: true }) body[KeyField] = $"{key}";
        return body;
    }

    /// <summary>The same definition for a cluster with Kibana.</summary>
    public static Definition WithKibana(Definition definition) =>
        definition.Account?.WithKibana(true) is { OwnRole.UsesKibana: true } reader
            ? definition with { Account = reader, Body = Body(reader) }
            : definition;

    /// <summary>An application of an earlier release keeps its wide rights until its entry names others. Any other is narrow.</summary>
    public static Definition WithKeptRights(Definition definition, ClusterContent content)
    {
        if (definition.Account is not { KeepsItsRights: true } account) return definition;

        var stored = content.Stored.GetValueOrDefault(new(Kind.Role, account.OwnRole!.Name));
        var isWide = stored is not null && ApplicationRole.RightsOf(stored.Body) == ApplicationRights.Wide;
        var kept = account.WithRights(isWide ? ApplicationRights.Wide : ApplicationRights.Narrow);
        return definition with { Account = kept, Body = Body(kept) };
    }

    /// <summary>Joins the two users of each account, so that a rotation is no change.</summary>
    public static IEnumerable<Definition> Join(IEnumerable<Definition> users, IReadOnlyDictionary<Id, Definition> stored)
    {
        foreach (var account in users.GroupBy(user => user.Body["metadata"]?[ClusterAccounts.AccountKey]?.ToString()))
        {
            var roles = account.SelectMany(user => user.Uses).ToList();
            var own = roles.Find(role => role.IsQuorums) is { } id ? stored.GetValueOrDefault(id) : null;
            var key = KeyChoice.In(account.First().Body["metadata"]);
            if (account.Key is not null)
                yield return new(new(Kind.User, account.Key), Body(roles.Select(role => role.Name), own?.Body, key))
                {
                    IsDisabled = account.Any(user => user.Body["metadata"]?[ClusterAccounts.DisabledKey] is not null),
                };
            else foreach (var user in account) yield return user with { Id = user.Id with { Kind = Kind.OtherUser } };
        }
    }

    /// <summary>For each login that these changes disable, the command that deletes it.</summary>
    public static IEnumerable<string> HowToDelete(ChangeSet set) =>
        from change in set.Changes
        where change.Verb == Verb.Disable
        let name = change.Id.Name
        let account = new Account(name, [.. change.Stored!.Uses.Select(role => role.Name)])
        let command = account.Command.With("--login-action", "remove")
        select $"put {name} back into users.yml to enable it again, or delete it for good: {command}";

    /// <exception cref="StageException">A password that is needed is missing or unfit.</exception>
    public async Task RequirePasswordsAsync(ChangeSet set, CancellationToken cancellation)
    {
        foreach (var change in set.Changes) await InitialPasswordAsync(change, cancellation);
    }

    /// <exception cref="StageException">A login gets its first API key, and requests go by RunCommand.</exception>
    public async Task RequireTunnelForKeysAsync(ChangeSet set, CancellationToken cancellation)
    {
        foreach (var change in set.Changes.Where(change => change.Acts && HasKey(change.Wanted) && !HasKey(change.Stored)))
            await _accounts.Keys.RequireTunnelAsync(change.Id.Name, cancellation);
    }

    public static bool HasKey(Definition? definition) => definition?.Id.Kind == Kind.User && definition.Body[KeyField] is not null;

    public async Task ApplyAsync(Change change, CancellationToken cancellation)
    {
        if (change.Wanted?.Account is not { } account)
        {
            await _accounts.DisableAsync(change.Id.Name, cancellation);
            return;
        }
        // A new account takes the password that it finds for its first user.
        if (await InitialPasswordAsync(change, cancellation) is { } password)
            await store.WriteSecretAsync(names.UserPassword($"{account.Name}-a"), password, overwrite: true, cancellation);
        // Replaced whole: somebody may have added a kind of right that the account does not compare.
        if (account.OwnRole is { } role) await superuser.DefineAsync(new Id(Kind.Role, role.Name).Path, role.ToJson(), cancellation);
        // Deploy sees to the API keys of all logins afterwards, because a changed role concerns them too.
        await _accounts.EnsurePasswordAsync(account, cancellation);
    }

    private async Task<string?> InitialPasswordAsync(Change change, CancellationToken cancellation)
    {
        if (change is not { Verb: Verb.Create, Wanted.InitialPassword: { } reference }) return null;
        var parameter = $"{names.Path}/{reference}";
        return await store.ReadAsync(parameter, cancellation) is { Length: >= MinPassword } value && value.All(char.IsAsciiLetterOrDigit)
            ? value
            : throw new StageException(
                $"{change.Wanted.Place}: the SSM parameter {parameter} is missing, or is not {MinPassword} or more letters and digits.",
                "store it as a SecureString, or delete initial_password to have one made");
    }
}
