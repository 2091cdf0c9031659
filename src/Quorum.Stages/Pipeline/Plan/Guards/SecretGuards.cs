using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Features.Certificates;
using Quorum.Features.Secrets;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Refuses a deployment whose keys or certificates are lost, expired or wrong.</summary>
internal static class SecretGuards
{
    public static async Task<LostSecrets?> ReadLostSecretsAsync(GuardedRun run)
    {
        await run.SkipIfReadOnlyRoleAsync();
        var lost = await LostParameters.FindAsync(run.Context, run.Cancellation);
        var lostCertificates = lost.NeededByTasks.Where(name => name == lost.Names.TrustedCas || IsSlotCertificateOrKey(name)).ToList();

        // Certificates that are missing from SSM can be reissued only if the CA's private key is still in SSM. Without that key, the
        // deployment is refused.
        var store = new SecretStore(run.Context.Aws.Ssm, Redaction.Shared);
        var canSign = lostCertificates is [] || await store.ReadAsync(lost.Names.CurrentCa, run.Cancellation) is not null;
        return new(run.Settings, lost, canSign ? [] : lostCertificates);

        static bool IsSlotCertificateOrKey(string name) => name.Split('/') is [.., "tls", _, _, "certificate" or "key"];
    }

    public static Problem? Evaluate(LostSecrets loss)
    {
        var keys = LostKey.FindIn(loss.Lost);
        if (!keys.TrueForAll(key => loss.Settings.Consent.Allows(key.AllowValue)))
        {
            return new(
                $"The infrastructure was not changed: SSM is missing {Words.List(keys.Select(key => key.Parameter))}, "
                    + "and a new key cannot decrypt data that was encrypted with the lost key.",
                LostKey.NextSteps(keys, loss.Lost.Region));
        }

        if (loss.CertificatesWithoutCaKey is []) return null;

        return new(
            $"The infrastructure was not changed: SSM is missing {Words.List(loss.CertificatesWithoutCaKey)}. Quorum cannot reissue "
                + $"certificates, because the CA's key ({loss.Lost.Names.CurrentCa}) is missing too.",
            $"do not restart any slot; either store the CA's key in SSM again, "
                + $"or copy the matching file (ca.crt, node.crt or node.key) from the slot's running "
                + $"container into the lost parameter ({ShellCommand.Of("aws ssm put-parameter")}), then {Advice.Rerun}");
    }

    /// <summary>Returns the run's <c>QuorumSettings</c> if the cluster exists and uses TLS, and null otherwise.</summary>
    public static async Task<QuorumSettings?> SettingsIfTlsAsync(GuardedRun run) =>
        await run.ClusterAsync() is null || await run.Context.Store.ReadTlsAsync(run.Cancellation) is null ? null : run.Settings;

    public static Problem? CheckTlsStaysOn(QuorumSettings settings) =>
        settings.Security == "on" ? null : SecurityChoice.RefusalToSwitchOff(settings.Cloud, hasMaterial: true);

    public static async Task RequireHttpsAsync(GuardedRun run)
    {
        var source = run.Settings.Infra.HttpsCertificate;
        if (source.Length == 0 || await SettingsIfTlsAsync(run) is null || await run.ClusterAsync() is not { } cluster) return;

        await run.SkipIfReadOnlyRoleAsync();
        await cluster.Secrets.Https.ReadAsync(source, run.Cancellation);
    }

    /// <summary>
    /// Reads the certificates' expiry dates, which Quorum keeps in SSM. If a deployment skipped ProvisionInfra, this method also does that
    /// stage's job of updating any stored date that does not match its certificate.
    /// </summary>
    public static async Task<CertificateDates?> ReadCertificateDatesAsync(GuardedRun run)
    {
        if (await run.ClusterAsync() is not { } cluster) return null;

        return run.IsPreview || run.Results.Cluster.IncludesTheStack
            ? await cluster.Certificates.ReadAsync(run.Cancellation)
            : await cluster.Renewal(run.Progress).CorrectDatesAsync(run.Cancellation);
    }

    public static Problem? Evaluate(CertificateDates dates) => Problem.Of(dates.RefusalIfExpired());

    /// <param name="CertificatesWithoutCaKey">The lost certificates that cannot be reissued because the CA's key is missing.</param>
    internal sealed record LostSecrets(QuorumSettings Settings, LostParameters Lost, List<string> CertificatesWithoutCaKey);
}
