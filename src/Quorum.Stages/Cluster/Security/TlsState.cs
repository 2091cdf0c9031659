using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Secrets;

/// <summary>Step of a rotation of certificates.</summary>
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

/// <summary>
/// What the task definitions say about TLS. A slot's key is never overwritten while its certificate is valid: a new one belongs to
/// a new generation and has a new name. A renewal overwrites only the certificate. So a task that restarts between two writes always
/// gets a matching pair.
/// </summary>
/// <param name="Trust">Counts the CAs that were added to the trusted ones. Each gives every slot a new revision.</param>
/// <param name="Certificates">Generation of the slots' certificates.</param>
/// <param name="Step">Step of the rotation under way; null when there is none.</param>
/// <param name="Https">Id of the team's own certificate on port 9200; null when the slots' certificates serve there too.</param>
public sealed record TlsState(int Trust, int Certificates, RotationStep? Step = null, string? Https = null)
{
    /// <summary>At the end of <see cref="TrustLabel"/> once a rotation has dropped the former CA.</summary>
    internal const string WithoutFormerCa = "-without-former-ca";

    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public static TlsState First { get; } = new(1, 1);

    /// <summary>Null until the certificates are first renewed or rotated.</summary>
    [JsonInclude]
    internal Signing? Signed { get; init; }

    /// <summary>In the second roll of a rotation: the dates of the former generation, unless it was never renewed.</summary>
    [JsonInclude]
    internal Signing? FormerSigned { get; init; }

    /// <summary>Names the last renewal that was due. It is a label of every revision, so that each slot restarts for it.</summary>
    [JsonInclude]
    internal string? Renewal { get; init; }

    /// <summary>The end of the CA before it was extended. Null once a person has said that no application has that copy.</summary>
    [JsonInclude]
    internal DateTimeOffset? FormerCaEnds { get; init; }

    /// <summary>The life of the certificate <see cref="Https"/>, for a role that may not read it.</summary>
    [JsonInclude]
    internal CertificateLife? HttpsLife { get; init; }

    /// <summary>
    /// Changes whenever a CA is added or dropped. Earlier releases dropped one without a roll, so the nodes of a cluster that they rotated
    /// have another label than this, and the next deployment restarts them.
    /// </summary>
    internal string TrustLabel => Certificates > 1 && Step is null or RotationStep.Distrust ? $"{Trust}{WithoutFormerCa}" : $"{Trust}";

    /// <exception cref="StageException">The parameter cannot be read.</exception>
    public static TlsState Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<TlsState>(text, Json) is { Trust: > 0, Certificates: > 0 } state
                ? state
                : throw new JsonException("generations count from 1");
        }
        catch (JsonException e)
        {
            throw new StageException(
                $"The SSM parameter <path>/tls/state cannot be read: {e.Message}",
                """put {"trust":1,"certificates":1} with the generations that <path>/tls/ has""",
                e);
        }
    }

    public string ToText() => JsonSerializer.Serialize(this, Json);
}
