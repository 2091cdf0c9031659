using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Logins;

/// <summary>A copy of a user's role definitions for its API key, because an API key cannot refer to a role by name.</summary>
/// <param name="Roles">The definition of each role, by role name.</param>
internal sealed record ApiKeyPermissions(JsonObject Roles)
{
    private const string HashField = "quorum_rights";

    // These fields of a role are not copied to the API key. They grant no permissions, and the metadata of a built-in role is not allowed
    // in an API key.
    private static readonly string[] OmittedFields = ["metadata", "transient_metadata", "description"];

    // A hash of the roles is stored in the key's metadata to detect changes. The roles cannot be compared directly, because Elasticsearch
    // rewrites them and, before 8.5, does not return them.
    private string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Roles.ToJsonString())));

    /// <param name="allRoles">
    /// The roles that exist in the cluster. Any of the user's roles that do not exist are skipped, because they grant nothing.
    /// </param>
    public static ApiKeyPermissions Of(NativeUser user, JsonObject allRoles)
    {
        var roles = new JsonObject();
        foreach (var name in user.Roles.Order(StringComparer.Ordinal))
        {
            if (allRoles[name]?.DeepClone() is not JsonObject role) continue;
            foreach (var omitted in OmittedFields) role.Remove(omitted);
            roles[name] = role;
        }
        return new(roles);
    }

    public bool Matches(ApiKeyInfo key) => key.Metadata?[HashField]?.ToString() == Hash;

    /// <summary>Returns the metadata for an API key of this login with these permissions.</summary>
    public JsonObject Metadata(string account) => new()
    {
        ["managed_by"] = "quorum",
        [ClusterAccounts.AccountKey] = account,
        [HashField] = Hash,
    };
}
