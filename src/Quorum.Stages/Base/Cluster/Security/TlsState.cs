using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Security;

/// <summary>A step of a certificate rotation.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RotationStep>))]
internal enum RotationStep
{
    /// <summary>
    /// Step 1 of a CA rotation: the nodes restart to trust the new CA as well as the old CA. They keep their old certificates.
    /// </summary>
    [JsonStringEnumMemberName("trust")]
    Trust,

    /// <summary>Step 2 of a CA rotation: the nodes restart with certificates from the new CA. They still trust both CAs.</summary>
    [JsonStringEnumMemberName("certificates")]
    Certificates,

    /// <summary>Step 3 of a CA rotation: the nodes restart to stop trusting the old CA, which has been removed from SSM.</summary>
    [JsonStringEnumMemberName("distrust")]
    Distrust,
}

/// <summary>Records which certificates and CAs the task definitions refer to.</summary>
/// <param name="Trust">A counter that increases whenever a trusted CA is added. Each increase gives every slot a new task
/// definition.</param>
/// <param name="Certificates">A counter that increases with each CA rotation. It is part of the certificates' SSM path, so a task that
/// starts during a rotation cannot get an old key with a new certificate.</param>
/// <param name="Step">The current step of a rotation, or null if no rotation is in progress.</param>
/// <param name="Https">The id of the team's own certificate for port 9200, or null if that port uses the slots' certificates.</param>
internal sealed record TlsState(int Trust, int Certificates, RotationStep? Step = null, string? Https = null)
{
    /// <summary>The suffix of <see cref="TrustLabel"/> after a rotation has removed the previous CA.</summary>
    internal const string PreviousCaRemovedSuffix = "-without-former-ca";

    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public static TlsState First { get; } = new(1, 1);

    /// <summary>
    /// When the node certificates were signed, and when they expire. Null for a cluster's first certificates, whose dates Quorum derives
    /// from the CA's creation time.
    /// </summary>
    [JsonInclude]
    internal SigningDates? Signed { get; init; }

    /// <summary>
    /// The dates of the old node certificates while a CA rotation installs new ones. Nodes that have not restarted yet still use the old
    /// certificates, so Quorum must know when those expire.
    /// </summary>
    [JsonInclude]
    internal SigningDates? FormerSigned { get; init; }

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
    internal CertificateValidity? HttpsLife { get; init; }

    /// <summary>
    /// A value in each task definition that changes whenever a trusted CA is added or removed. The change makes the next roll restart the
    /// nodes, so that they load the new list of CAs.
    /// </summary>
    internal string TrustLabel =>
        Certificates > 1 && Step is null or RotationStep.Distrust ? $"{Trust}{PreviousCaRemovedSuffix}" : $"{Trust}";

    /// <param name="path">The cluster's SSM path, for the error message.</param>
    internal static TlsState Parse(string text, string path)
    {
        try
        {
            return JsonSerializer.Deserialize<TlsState>(text, Json) is { Trust: > 0, Certificates: > 0 } state
                ? state
                : throw new JsonException("its rotation counters \"trust\" and \"certificates\" must be at least 1");
        }
        catch (JsonException e)
        {
            throw new StageException(
                $"The SSM parameter {path}/tls/state has a damaged value: {e.Message}",
                $"{SecretNames.RestorePreviousValue}, then {Advice.Rerun}",
                e);
        }
    }

    public string ToText() => JsonSerializer.Serialize(this, Json);
}
