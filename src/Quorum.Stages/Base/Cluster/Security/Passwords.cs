using System.Security.Cryptography;

namespace Quorum.Base.Cluster.Security;

internal static class Passwords
{
    /// <summary>190 bits.</summary>
    public const int Length = 32;

    // Letters and digits only, which need no escaping in curl's configuration, a netrc file or JSON.
    private const string Characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /// <summary>Uses the operating system's cryptographic random numbers.</summary>
    public static string Make() => RandomNumberGenerator.GetString(Characters, Length);
}
