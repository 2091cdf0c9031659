using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>Tokens of the one service account that is modelled. They are kept with the users, as hashes.</summary>
internal static class ServiceTokens
{
    public const string Account = "elastic/kibana", IdPrefix = $"service_account_token-{Account}/";

    private const int SecretBytes = 16;

    /// <summary>A token begins with four bytes that tell its kind and its format.</summary>
    private const string Beginning = $"\0\u0001\0\u0001{Account}/";

    private static readonly StoredRole Rights = new(["monitor"], [new([".kibana*"], ["all"], true)]);

    /// <returns>The token, and the document that knows it again.</returns>
    public static (string Value, object Document) Make(string name)
    {
        var secret = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));
        var value = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{Beginning}{name}:{secret}")).TrimEnd('=');
        return (value, Document(value));
    }

    /// <returns>Null when the cluster has no such token.</returns>
    public static Caller? Authenticate(ClusterState? state, string value) =>
        !SecurityDocuments.AreAway(state) && state?.Security.Values.Contains(SecurityDocuments.Text(Document(value))) == true
            ? new(Account, [], [Rights])
            : null;

    private static object Document(string value) => new { Hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(value))) };
}
