using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Secrets;

namespace Quorum.Logins;

/// <summary>A copy of a user's roles, for its API key: a key cannot name a role, it can only hold one.</summary>
/// <param name="Roles">The rights of each role, by its name.</param>
internal sealed record KeyRights(JsonObject Roles)
{
    private const string HashField = "quorum_rights";

    // These fields are left out: they grant nothing, and a key must not have the metadata of a built-in role.
    private static readonly string[] Remarks = ["metadata", "transient_metadata", "description"];

    // Elasticsearch rewrites the roles of a key, and before 8.5 it does not show them. So the key bears a hash of what
    // it was given.
    private string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Roles.ToJsonString())));

    /// <param name="allRoles">
    /// The roles as the cluster lists them. A missing role grants the key nothing, as it grants the user nothing.
    /// </param>
    public static KeyRights Of(NativeUser user, JsonObject allRoles)
    {
        var roles = new JsonObject();
        foreach (var name in user.Roles.Order(StringComparer.Ordinal))
        {
            if (allRoles[name]?.DeepClone() is not JsonObject role) continue;
            foreach (var remark in Remarks) role.Remove(remark);
            roles[name] = role;
        }
        return new(roles);
    }

    public bool AreThoseOf(ApiKeyInfo key) => key.Metadata?[HashField]?.ToString() == Hash;

    /// <summary>Returns the metadata for a key of this login that has these rights.</summary>
    public JsonObject Metadata(string account) => new()
    {
        ["managed_by"] = "quorum",
        [ClusterAccounts.AccountKey] = account,
        [HashField] = Hash,
    };
}
