using System.Globalization;
using Amazon.ECS.Model;
using Quorum.Base.Cluster.Security;

namespace Quorum.Features.Secrets;

/// <summary>
/// Rebuilds the deleted SSM parameter <c>tls/state</c>, which records which certificates are in use. The information comes from the slots'
/// task definitions and the certificates in SSM.
/// </summary>
internal static class LostTlsState
{
    /// <param name="hasNextCa">True if a CA rotation is in progress and has not finished its second roll, which installs the new
    /// certificates.</param>
    public static TlsState From(LostParameters lost, bool hasNextCa)
    {
        var nodes = lost.Containers.Where(container => container.Secrets?.Exists(IsCertificate) == true).ToList();
        var secrets = nodes.SelectMany(container => container.Secrets).ToList();
        var generations = secrets
            .Where(IsCertificate)
            .Select(secret => ParseInt(LostParameters.NameOf(secret).Split('/')[^3]))
            .ToList();
        var trustGenerations = nodes
            .SelectMany(container => container.Environment ?? [])
            .Where(variable => variable.Name == "QUORUM_TLS_TRUST")
            .Select(variable => ParseInt(variable.Value.Split('-')[0]));
        var https = secrets.Find(secret => secret.Name == "QUORUM_HTTPS_CERT");

        var newest = generations.Max();
        var state = new TlsState(trustGenerations.Append(newest).Max(), newest)
        {
            Https = https is null ? null : LostParameters.NameOf(https).Split('/')[^2],
        };
        if (!hasNextCa) return state;

        // Work out how far the CA rotation got. Its first roll makes the nodes trust the new CA, and its second roll replaces their
        // certificates. If SSM holds both the old and the new certificates, the second roll is in progress.
        var previousPath = $"{lost.Names.Tls}/{newest - 1}/";
        var isInSecondRoll = lost.Existing.Any(name => name.StartsWith(previousPath, StringComparison.Ordinal));
        return isInSecondRoll
            ? state with { Step = RotationStep.Certificates }
            : state with { Step = RotationStep.Trust, Trust = Math.Max(state.Trust, newest + 1) };
    }

    private static bool IsCertificate(Secret secret) => secret.Name == TaskSecrets.CertificateVariable;

    private static int ParseInt(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
