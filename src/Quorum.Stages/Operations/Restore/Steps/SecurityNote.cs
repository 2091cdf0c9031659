using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;

namespace Quorum.Operations.Restore.Steps;

/// <summary>
/// What the security index held before a restore. It has no password or hash. A resumed restore finds it in a transient cluster setting,
/// because it is too large for SSM, and no snapshot saves or replaces such a setting.
/// </summary>
/// <param name="Users">The users that Quorum manages.</param>
/// <param name="Roles">The roles that Quorum created, and those of <c>cluster/</c>.</param>
/// <param name="Versions">The version of each user, role and service token, by the id of its document. Null if unknown.</param>
internal sealed record SecurityNote(
    IReadOnlyList<NativeUser> Users, Dictionary<string, JsonNode?> Roles, Dictionary<string, string>? Versions)
{
    public const string RolePrefix = "role-";

    private const string Setting = "cluster.metadata.quorum_restore";

    public static SecurityNote Unknown => new([], [], Versions: null);

    public static async Task<SecurityNote> TakeAsync(ElasticsearchClient superuser, CancellationToken cancellation)
    {
        var declared = (await superuser.SettingsAsync(cancellation)).Persistent
            .Where(setting => setting.Key.StartsWith(AppliedRecord.Prefix, StringComparison.Ordinal))
            .Select(setting => AppliedRecord.Parse(setting.Value)?.Id)
            .ToHashSet();
        var roles = await superuser.DefinitionsAsync(Kind.Role.Api, cancellation) ?? [];
        var managed = roles.Where(role =>
            RestoredLogins.IsManagedByQuorum(role.Value?["metadata"]) || declared.Contains(new(Kind.Role, role.Key)));
        var users = await RestoredLogins.ReadManagedUsersAsync(superuser, cancellation);
        return new(users, managed.ToDictionary(), await superuser.SecurityVersionsAsync(cancellation));
    }

    /// <summary>Returns the saved note, or null if there is none. A restart of all nodes loses it.</summary>
    public static async Task<SecurityNote?> LoadAsync(ElasticsearchClient superuser, CancellationToken cancellation) =>
        (await superuser.SettingsAsync(cancellation)).Transient.GetValueOrDefault(Setting) is { } text
            ? JsonSerializer.Deserialize<SecurityNote>(text)
            : null;

    public static async Task DeleteAsync(ElasticsearchClient superuser, CancellationToken cancellation)
    {
        if (await LoadAsync(superuser, cancellation) is not null) await superuser.PutTransientSettingAsync(Setting, null, cancellation);
    }

    /// <summary>Saves the note, unless the cluster or RunCommand refuses it. Only an interrupted restore would miss it.</summary>
    public async Task SaveAsync(ElasticsearchClient superuser, CancellationToken cancellation)
    {
        try
        {
            await superuser.PutTransientSettingAsync(Setting, JsonSerializer.Serialize(this), cancellation);
        }
        catch (Exception e) when (e is ElasticsearchException { IsTemporary: false }
            || e.GetBaseException() is HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded })
        {
            await DeleteAsync(superuser, cancellation);
        }
    }

    /// <summary>
    /// Combines the note of an interrupted restore with the present state, which may already be the snapshot's. A document counts as
    /// unchanged only if both agree on it.
    /// </summary>
    public SecurityNote UpdatedWith(SecurityNote present) => new(
        [.. Users.UnionBy(present.Users, user => user.Username)],
        Roles.UnionBy(present.Roles, role => role.Key).ToDictionary(),
        Versions?.ToDictionary(each => each.Key, each => present.Versions?.GetValueOrDefault(each.Key) == each.Value ? each.Value : ""));

    /// <summary>Returns the ids of the restored documents that were changed or deleted after the snapshot, or may have been.</summary>
    public HashSet<string> RevertedIn(Dictionary<string, string> restored) => [.. restored.Except(Versions ?? []).Select(each => each.Key)];
}
