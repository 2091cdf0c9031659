using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>
/// Renews the certificates by overwriting their SSM parameters. A node therefore loads the renewed certificate at its next start, whichever
/// task definition revision it runs. The caller must hold the cluster's lock.
/// </summary>
internal sealed class CertificateRenewal(
    CertificateReader reader, ClusterMaterial material, SecretStore store, SecretNames names, IClock clock)
{
    private const string Subject = "certificates";

    /// <summary>
    /// How far the expiry date that Quorum assumes for a node certificate may differ from the real date. Until the first renewal, Quorum
    /// only estimates that date from the CA's dates.
    /// </summary>
    private static readonly TimeSpan ExpiryTolerance = TimeSpan.FromDays(1);

    private readonly CaExtension _caExtension = new(store, names, clock);

    public required IProgress<StageProgress> Progress { get; init; }

    /// <summary>Called when the published CAs change, so that this run's clients reload them.</summary>
    public required Action CasChanged { get; init; }

    /// <summary>
    /// Corrects the expiry dates in the SSM parameter <c>tls/state</c> to match the stored certificates. The dates can be wrong if a
    /// renewal was interrupted, if that parameter was lost, or if somebody stored a certificate manually.
    /// </summary>
    public async Task<CertificateDates?> CorrectDatesAsync(CancellationToken cancellation)
    {
        if (await reader.ReadAsync(cancellation) is not { } dates) return null;

        dates = await CorrectAsync(dates, dates.Generation, dates.Signing, cancellation);
        return dates.FormerSigning is { } previous ? await CorrectAsync(dates, dates.FormerGeneration, previous, cancellation) : dates;
    }

    /// <exception cref="StageException">A certificate has expired, so no roll can succeed.</exception>
    public async Task RequireNoneExpiredAsync(CancellationToken cancellation)
    {
        var dates = await CorrectDatesAsync(cancellation);
        if (dates?.RefusalIfExpired() is { } refusal) throw refusal;
    }

    /// <summary>Renews the certificates in SSM that expire soon. The deployment's roll then delivers them to the nodes.</summary>
    /// <param name="clientsRestarted">True if the user confirms that all applications have loaded the renewed CA certificate. This clears
    /// the warning about the old CA certificate.</param>
    public async Task<RenewalResult> RenewWhatIsDueAsync(bool clientsRestarted, CancellationToken cancellation)
    {
        if (await reader.ReadAsync(cancellation) is not { } dates) return RenewalResult.Nothing;

        if (clientsRestarted && dates.State.FormerCaEnds is not null)
            dates = await SaveAsync(dates, dates.State with { FormerCaEnds = null }, cancellation);

        if (!dates.IsCaDue && !dates.AreNodesDue) return RenewalResult.Nothing;
        if (!await material.HasCaKeyAsync(dates.State, cancellation)) return RenewalResult.Nothing with { LacksCaKey = true };

        List<string> renewalSummaries = [];
        if (dates.IsCaDue)
        {
            dates = await ExtendCaAsync(dates, cancellation);
            renewalSummaries.Add($"the CA is now valid until {ExpiringItem.FormatDate(dates.Ca.Ends)}");
        }

        if (dates.AreNodesDue)
        {
            if (dates.MayRenewEarly) dates = await SignAsync(dates, cancellation);
            await SaveAsync(dates, dates.State with { Renewal = dates.NextRenewalLabel }, cancellation);
            renewalSummaries.Add($"the nodes' certificates are now valid until {ExpiringItem.FormatDate(dates.Signing.Ends)}");
        }

        return new(renewalSummaries);
    }

    /// <summary>Renews the certificates early, because a roll restarts the nodes anyway. If this fails, the roll still continues.</summary>
    /// <returns>Null for a cluster without TLS, and after a failure.</returns>
    public async Task<CertificateDates?> RenewEarlyAsync(CancellationToken cancellation)
    {
        try
        {
            if (await reader.ReadAsync(cancellation) is not { } dates) return null;
            if (dates.MayRenewEarly && await material.HasCaKeyAsync(dates.State, cancellation))
                dates = await SignAsync(dates, cancellation);

            return await ReissuePreviousAsync(dates, cancellation);
        }
        catch (StageException failure)
        {
            Progress.Report(new(Subject, "not renewed", Detail: failure.Message));
            return null;
        }
    }

    /// <summary>Reissues the expired certificates in SSM. The task definitions stay the same, so an interrupted roll can resume.</summary>
    public async Task<CertificateDates> ReissueExpiredAsync(CertificateDates dates, CancellationToken cancellation) =>
        await ReissuePreviousAsync(await ReissueCurrentAsync(dates, cancellation), cancellation);

    private async Task<CertificateDates> CorrectAsync(
        CertificateDates dates, int generation, SigningDates recorded, CancellationToken cancellation)
    {
        var stored = await material.ReadValidityAsync(generation, cancellation);
        if (stored is null || (stored.Ends - recorded.Ends).Duration() < ExpiryTolerance) return dates;

        return await SaveAsync(dates, dates.StateWithDatesOf(stored, generation), cancellation);
    }

    /// <summary>
    /// Renews the node certificates that are currently in use, and stores them in SSM. Normally the existing CA signs the renewed
    /// certificates. If that CA's key is lost and the certificates have expired, the cluster switches to another CA at once.
    /// </summary>
    private async Task<CertificateDates> ReissueCurrentAsync(CertificateDates dates, CancellationToken cancellation)
    {
        if (!dates.MayRenewEarly && !dates.IsCaDue) return dates;

        var hasKey = await material.HasCaKeyAsync(dates.State, cancellation);
        if (!hasKey && dates.Signing.Ends > dates.Now) return dates;

        var hasNextCa = dates.State.Step == RotationStep.Trust && await store.ReadAsync(names.NextCa, cancellation) is not null;
        if (!hasKey && !hasNextCa)
        {
            await _caExtension.ReplaceAsync(cancellation);
            CasChanged();
        }
        else if (dates.IsCaDue)
        {
            dates = await ExtendCaAsync(dates, cancellation);
        }

        return hasKey || !hasNextCa
            ? await SignAsync(dates, cancellation)
            : await ReissueWithNextCaAsync(dates, dates.Generation, cancellation);
    }

    /// <summary>
    /// Reissues the old node certificates if they expire in the middle of a CA rotation. They are still needed by slots that have not
    /// switched to the new certificates yet, and by slots that are rolled back.
    /// </summary>
    private async Task<CertificateDates> ReissuePreviousAsync(CertificateDates dates, CancellationToken cancellation) =>
        dates.FormerSigning?.Ends <= dates.Now ? await ReissueWithNextCaAsync(dates, dates.FormerGeneration, cancellation) : dates;

    private async Task<CertificateDates> ReissueWithNextCaAsync(CertificateDates dates, int generation, CancellationToken cancellation)
    {
        if (await material.ReplaceAsync(generation, cancellation) is not { } stored) return dates;

        Progress.Report(
            new(Subject, "replaced", Detail: $"signed by the rotation's new CA, valid until {ExpiringItem.FormatDate(stored.Ends)}"));
        return await SaveAsync(dates, dates.StateWithDatesOf(stored, generation), cancellation);
    }

    private async Task<CertificateDates> ExtendCaAsync(CertificateDates dates, CancellationToken cancellation)
    {
        // Record the old expiry date first, because it cannot be recovered once the CA is extended.
        dates = await SaveAsync(dates, dates.State with { FormerCaEnds = dates.Ca.Ends }, cancellation);
        await _caExtension.ExtendAsync(cancellation);
        CasChanged();

        dates = (await reader.ReadAsync(cancellation))!;
        Progress.Report(new("CA", "extended", Detail: $"until {ExpiringItem.FormatDate(dates.Ca.Ends)}, with the same key"));
        return dates;
    }

    private async Task<CertificateDates> SignAsync(CertificateDates dates, CancellationToken cancellation)
    {
        var stored = await material.SignAgainAsync(dates.State, cancellation);
        Progress.Report(new(Subject, "renewed", Detail: $"valid until {ExpiringItem.FormatDate(stored.Ends)}"));
        return await SaveAsync(dates, dates.StateWithDatesOf(stored, dates.Generation), cancellation);
    }

    private async Task<CertificateDates> SaveAsync(CertificateDates dates, TlsState state, CancellationToken cancellation)
    {
        if (state == dates.State) return dates;

        await store.WriteAsync(names.TlsState, state.ToText(), overwrite: true, cancellation);
        return (await reader.ReadAsync(cancellation))!;
    }
}
