using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The tokens of <c>elastic/kibana</c>, the only modelled service account. Their hashes are stored with the users.</summary>
internal static class ServiceTokens
{
    public const string Account = "elastic/kibana", IdPrefix = $"service_account_token-{Account}/";

    private const int SecretBytes = 16;

    /// <summary>The prefix of a decoded token. The first four bytes identify the token's type and format.</summary>
    private const string TokenPrefix = $"\0\u0001\0\u0001{Account}/";

    private static readonly StoredRole AccountRole = new(["monitor"], [new([".kibana*"], ["all"], true)]);

    /// <returns>The token, and the document to store so that the token can be verified later.</returns>
    public static (string Value, object Document) Create(string name)
    {
        var secret = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));
        var value = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{TokenPrefix}{name}:{secret}")).TrimEnd('=');
        return (value, Document(value));
    }

    /// <returns>Null when the cluster has no such token.</returns>
    public static Caller? Authenticate(ClusterState? state, string value) =>
        !SecurityDocuments.AreUnavailable(state) && state?.Security.Values.Contains(SecurityDocuments.Serialize(Document(value))) == true
            ? new(Account, [], [AccountRole])
            : null;

    private static object Document(string value) => new { Hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(value))) };
}
