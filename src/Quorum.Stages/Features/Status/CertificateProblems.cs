using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;

using static Quorum.Features.Status.DiagnosisText;

namespace Quorum.Features.Status;

/// <summary>The part of the <see cref="Diagnosis"/> that covers expiring certificates and unfinished rotations.</summary>
internal static class CertificateProblems
{
    private const string CertificatePage = "expired-certificate";

    public static DiagnosedProblem? Expired(Symptoms symptoms)
    {
        const string name = "certificate-expired";
        if (symptoms.ExpiredCertificates is var (what, nextStep))
        {
            var why = "clients and nodes reject an expired certificate, and a node gets a new certificate only when it restarts";
            return new(name, what, why, nextStep, CertificatePage) { IsLasting = true };
        }

        if (!CertificateCheck.ReportsExpiry(symptoms.WhyUnreachable)) return null;

        return new(name, "a certificate has expired", symptoms.WhyUnreachable, Advice.RenewCertificates, CertificatePage)
        {
            IsLasting = true,
        };
    }

    public static DiagnosedProblem? Rotating(Symptoms symptoms)
    {
        if (symptoms.Rotation is null) return null;

        var why = "RotateSecrets has begun to replace the cluster's CA; until it finishes, nodes may still trust the previous CA";
        return new("rotating", "a rotation is not finished", why, FinishRotationRemedy(symptoms), CertificatePage);
    }

    private static Remedy FinishRotationRemedy(Symptoms symptoms)
    {
        if (symptoms.Rotation != RotationStep.Trust) return $"to finish the rotation, run {Advice.RotateSecrets}";

        return $"restart the applications that use the cluster, so that they load the new CA certificate, "
            + $"then run {Advice.RotateSecrets.With("--clients-restarted")}";
    }

    public static DiagnosedProblem? PreviousCa(Symptoms symptoms)
    {
        if (symptoms.NodesWithPreviousCa is []) return null;

        var what = $"a previous CA is still trusted by {FormatList(symptoms.NodesWithPreviousCa)}";
        var why = "a node reads the CAs only when it starts, and these nodes have not restarted since the previous CA was removed";
        return new("former-ca", what, why, $"to restart these nodes, run {Advice.Deploy}", CertificatePage);
    }

    public static DiagnosedProblem? Expiring(Symptoms symptoms)
    {
        if (symptoms.ExpiringCertificates is null || symptoms.ExpiredCertificates is not null) return null;

        return new("certificate", "a certificate expires soon", symptoms.ExpiringCertificates, Advice.Deploy, CertificatePage);
    }
}
