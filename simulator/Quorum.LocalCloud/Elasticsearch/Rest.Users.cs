using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Validates the name, password and other fields of a user or role, as Elasticsearch does.
internal sealed partial class Rest
{
    private const int MinPasswordLength = 6, MaxSecurityName = 507;

    /// <param name="kind">"User" or "Role".</param>
    private static void CheckSecurityName(string kind, string name)
    {
        var isPrintable = name.All(letter => letter is >= ' ' and <= '~');
        if (isPrintable && name.Length is > 0 and <= MaxSecurityName && name.Trim() == name) return;

        throw RestError.Invalid($"{kind} names must have 1 to {MaxSecurityName} printable ASCII characters, and no blank at either end");
    }

    private Task<RestReply> SetEnabledAsync(RestCall call, bool isEnabled)
    {
        RequireCaller(call);
        var name = call["name"]!;
        if (name == call.Caller?.Name)
            throw RestError.Argument("users may not update the enabled status of their own account");

        return PutSecurityAsync(call, SecurityDocuments.UserId(name), WithEnabledFlag, _ => new { });

        StoredUser WithEnabledFlag(ClusterState state)
        {
            var user = SecurityDocuments.User(state, name)
                ?? throw RestError.Invalid($"only existing users can be {(isEnabled ? "enabled" : "disabled")}");
            return user with { Enabled = isEnabled };
        }
    }

    /// <returns>The password, or null if the request body has no password.</returns>
    private static string? Password(JsonObject body)
    {
        RequireJsonKind(body, "password", "string", JsonValueKind.String);

        var password = (string?)body["password"];
        return password is { Length: < MinPasswordLength }
            ? throw RestError.Invalid($"passwords must be at least [{MinPasswordLength}] characters long")
            : password;
    }

    private static string[] RolesOfUser(JsonObject body)
    {
        var rolesJson = body["roles"] ?? throw RestError.Invalid("roles are missing");
        IEnumerable<JsonNode?> items = rolesJson as JsonArray ?? [rolesJson.DeepClone()];
        if (items.Any(item => item?.GetValueKind() != JsonValueKind.String))
            throw RestError.Parse("could not parse [roles] field. expected a string array");

        var roles = Texts(rolesJson);
        foreach (var role in roles) CheckSecurityName("Role", role);
        return roles;
    }

    private static void RequireJsonKind(JsonObject body, string field, string type, params JsonValueKind[] kinds)
    {
        if (body.TryGetPropertyValue(field, out var value) && !kinds.Contains(value?.GetValueKind() ?? JsonValueKind.Null))
            throw RestError.Parse($"expected field [{field}] to be of type {type}");
    }

    /// <summary>
    /// Returns whether the index privileges use document- or field-level security, which needs a paid licence. An empty query or a grant of
    /// all fields does not count, because it restricts nothing.
    /// </summary>
    private static bool NeedsPaidLicence(JsonNode? permissions)
    {
        if ($"{permissions!["query"]}".Length > 0) return true;
        if (permissions["field_security"] is not { } fields) return false;

        return Definitions.AsStrings(fields["grant"]) is not ["*"] || Definitions.AsStrings(fields["except"]) is not [];
    }

    private static void CheckIndexPattern(RestCall call, string name)
    {
        var pattern = NamePattern.Of(name);
        if (!pattern.IsValid) throw RestError.Invalid($"invalid regular expression pattern [{name}]");
        if (name.Contains(',') && !name.StartsWith('/'))
            throw RestError.Invalid($"commas [,] are not allowed in the index name expression [{name}]");
        if (!pattern.IsModelled) call.StoresOnly($"the pattern {name}");
    }
}
