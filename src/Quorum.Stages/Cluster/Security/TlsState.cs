using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Secrets;

/// <summary>A step of a certificate rotation.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RotationStep>))]
public enum RotationStep
{
    /// <summary>Every node should trust the old and the new CA. The old CA's certificates are still in use.</summary>
    [JsonStringEnumMemberName("trust")]
    Trust,

    /// <summary>Every node should present a certificate of the new CA. Both CAs are still trusted.</summary>
    [JsonStringEnumMemberName("certificates")]
    Certificates,

    /// <summary>No node should trust the old CA any more. SSM has only the new one.</summary>
    [JsonStringEnumMemberName("distrust")]
    Distrust,
}

/// <summary>Records which certificates and CAs the task definitions refer to.</summary>
/// <remarks>A task that starts while Quorum updates SSM still gets a key and a certificate that match. A renewal of a valid certificate
/// keeps the key, and a rotation stores the new key and certificate under a new SSM path.</remarks>
/// <param name="Trust">The number of CAs that have been added to the trust store. Each addition gives every slot a new revision.</param>
/// <param name="Certificates">The generation of the slots' certificates: a number that each rotation increases.</param>
/// <param name="Step">The current step of a rotation, or null if no rotation is in progress.</param>
/// <param name="Https">The id of the team's own certificate for port 9200, or null if that port uses the slots' certificates.</param>
public sealed record TlsState(int Trust, int Certificates, RotationStep? Step = null, string? Https = null)
{
    /// <summary>The suffix of <see cref="TrustLabel"/> after a rotation has removed the previous CA.</summary>
    internal const string WithoutPreviousCa = "-without-former-ca";

    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public static TlsState First { get; } = new(1, 1);

    /// <summary>The signing dates of the certificates. Null until they are first renewed or rotated.</summary>
    [JsonInclude]
    internal Signing? Signed { get; init; }

    /// <summary>
    /// The signing dates of the certificates that a rotation is replacing. Set only during the rotation's second roll, and only if those
    /// certificates were ever renewed.
    /// </summary>
    [JsonInclude]
    internal Signing? FormerSigned { get; init; }

    /// <summary>
    /// Identifies the last renewal of certificates that were about to expire. The value is a label in every task definition, so changing it
    /// restarts each slot.
    /// </summary>
    [JsonInclude]
    internal string? Renewal { get; init; }

    /// <summary>
    /// The CA's expiry time before it was extended. Cleared when a user confirms that no application uses the old CA certificate.
    /// </summary>
    [JsonInclude]
    internal DateTimeOffset? FormerCaEnds { get; init; }

    /// <summary>The validity period of the <see cref="Https"/> certificate, for IAM roles that cannot read the certificate.</summary>
    [JsonInclude]
    internal CertificateLife? HttpsLife { get; init; }

    /// <summary>
    /// A task definition label that changes whenever a trusted CA is added or removed. Earlier Quorum releases removed a CA without
    /// restarting the nodes. Such nodes have an outdated label, so the next deployment restarts them.
    /// </summary>
    internal string TrustLabel => Certificates > 1 && Step is null or RotationStep.Distrust ? $"{Trust}{WithoutPreviousCa}" : $"{Trust}";

    /// <exception cref="StageException">The parameter cannot be read.</exception>
    public static TlsState Parse(string text) => Parse(text, SecretNames.PathPlaceholder);

    /// <param name="path">The cluster's SSM path, for the error message.</param>
    internal static TlsState Parse(string text, string path)
    {
        try
        {
            return JsonSerializer.Deserialize<TlsState>(text, Json) is { Trust: > 0, Certificates: > 0 } state
                ? state
                : throw new JsonException("\"trust\" and \"certificates\" must be at least 1");
        }
        catch (JsonException e)
        {
            throw new StageException(
                $"The SSM parameter {path}/tls/state cannot be read: {e.Message}",
                $"{SecretNames.RestorePreviousValue}, then {Advice.Again}",
                e);
        }
    }

    public string ToText() => JsonSerializer.Serialize(this, Json);
}
