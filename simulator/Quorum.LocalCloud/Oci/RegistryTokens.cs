using System.Globalization;
using System.Text;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Oci;

/// <summary>
/// Login tokens of the registry. A token carries its own expiry and the role whose rights it gives, sealed, so that it needs no list and
/// stays good over a restart.
/// </summary>
/// <param name="keyFile">Holds the key; made when it does not exist.</param>
internal sealed class RegistryTokens(string keyFile, Func<DateTimeOffset> now)
{
    public const string UserName = "AWS";
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);
    private readonly SecretBox _box = new(keyFile);

    /// <summary>A password for the user <see cref="UserName"/>, and when it expires.</summary>
    /// <param name="role">Whose rights it gives; empty for the administrator's.</param>
    public (string Password, DateTimeOffset ExpiresAt) Issue(string role = "")
    {
        var expires = now() + Lifetime;
        return (_box.Seal($"{expires.ToUnixTimeMilliseconds()} {role}"), expires);
    }

    /// <param name="authorization">The header, <c>Basic …</c>.</param>
    /// <returns>Role whose rights it gives; empty for the administrator's.</returns>
    /// <exception cref="OciException">401, or 403 when it has expired.</exception>
    public string Role(string authorization)
    {
        var buffer = new byte[authorization.Length];
        var isBasic = authorization.StartsWith("Basic ", StringComparison.OrdinalIgnoreCase);
        if (!isBasic || !Convert.TryFromBase64String(authorization["Basic ".Length..], buffer, out var length)
            || Encoding.UTF8.GetString(buffer, 0, length).Split(':', 2) is not [UserName, var password])
            throw new OciException(401, "UNAUTHORIZED", "no basic auth credentials");
        return RoleOf(password);
    }

    /// <inheritdoc cref="Role"/>
    public string RoleOf(string password)
    {
        if (_box.Open(password)?.Split(' ', 2) is not [var expires, var role])
            throw new OciException(401, "UNAUTHORIZED", "authentication required");
        return long.Parse(expires, CultureInfo.InvariantCulture) > now().ToUnixTimeMilliseconds()
            ? role
            : throw new OciException(403, "DENIED", "Your authorization token has expired. Reauthenticate and try again.");
    }
}
