using Quorum.Cluster.Expiry;
using Quorum.Cluster.Security;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Certificates;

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
    private static readonly TimeSpan Tolerance = TimeSpan.FromDays(1);

    private readonly CaExtension _extension = new(store, names, clock);

    public required IProgress<StageProgress> Progress { get; init; }

    /// <summary>Called when the published CAs change, so that this run's clients reload them.</summary>
    public required Action CasChanged { get; init; }

    /// <summary>
    /// Corrects the expiry dates in the SSM parameter <c>tls/state</c> to match the stored certificates. The dates can be wrong if a
    /// renewal was interrupted, if that parameter was lost, or if somebody stored a certificate manually.
    /// </summary>
    public async Task<CertificateDates?> CorrectDatesAsync(CancellationToken cancellation)
    {
        if (await reader.ReadAsync(cancellation) is not { } lives) return null;

        lives = await CorrectAsync(lives, lives.Generation, lives.Signed, cancellation);
        return lives.FormerSigned is { } previous ? await CorrectAsync(lives, lives.FormerGeneration, previous, cancellation) : lives;
    }

    /// <exception cref="StageException">A certificate has expired, so no roll can succeed.</exception>
    public async Task RequireNoneExpiredAsync(CancellationToken cancellation)
    {
        var lives = await CorrectDatesAsync(cancellation);
        if (lives?.Refusal() is { } refusal) throw refusal;
    }

    /// <summary>Renews the certificates in SSM that expire soon. The deployment's roll then delivers them to the nodes.</summary>
    /// <param name="clientsRestarted">True if the user confirms that all applications have loaded the renewed CA certificate. This clears
    /// the warning about the old CA certificate.</param>
    public async Task<RenewalResult> RenewWhatIsDueAsync(bool clientsRestarted, CancellationToken cancellation)
    {
        if (await reader.ReadAsync(cancellation) is not { } lives) return RenewalResult.Nothing;

        if (clientsRestarted && lives.State.FormerCaEnds is not null)
            lives = await SaveAsync(lives, lives.State with { FormerCaEnds = null }, cancellation);

        if (!lives.IsCaDue && !lives.AreNodesDue) return RenewalResult.Nothing;
        if (!await material.HasCaKeyAsync(lives.State, cancellation)) return RenewalResult.Nothing with { LacksCaKey = true };

        List<string> done = [];
        if (lives.IsCaDue)
        {
            lives = await ExtendAsync(lives, cancellation);
            done.Add($"the CA is now valid until {ExpiringItem.Day(lives.Ca.Ends)}");
        }

        if (lives.AreNodesDue)
        {
            if (lives.AreStale) lives = await SignAsync(lives, cancellation);
            await SaveAsync(lives, lives.State with { Renewal = lives.NextRenewal }, cancellation);
            done.Add($"the nodes' certificates are now valid until {ExpiringItem.Day(lives.Signed.Ends)}");
        }

        return new(done);
    }

    /// <summary>Renews the certificates early, because a roll restarts the nodes anyway. If this fails, the roll still continues.</summary>
    /// <returns>Null for a cluster without TLS, and after a failure.</returns>
    public async Task<CertificateDates?> FreshenAsync(CancellationToken cancellation)
    {
        try
        {
            if (await reader.ReadAsync(cancellation) is not { } lives) return null;
            if (lives.AreStale && await material.HasCaKeyAsync(lives.State, cancellation)) lives = await SignAsync(lives, cancellation);

            return await RestorePreviousAsync(lives, cancellation);
        }
        catch (StageException failure)
        {
            Progress.Report(new(Subject, "not renewed", Detail: failure.Message));
            return null;
        }
    }

    /// <summary>Reissues the expired certificates in SSM. The task definitions stay the same, so an interrupted roll can resume.</summary>
    public async Task<CertificateDates> RestoreAsync(CertificateDates lives, CancellationToken cancellation) =>
        await RestorePreviousAsync(await RestorePresentAsync(lives, cancellation), cancellation);

    private async Task<CertificateDates> CorrectAsync(
        CertificateDates lives, int generation, SigningDates noted, CancellationToken cancellation)
    {
        var stored = await material.LifeAsync(generation, cancellation);
        if (stored is null || (stored.Ends - noted.Ends).Duration() < Tolerance) return lives;

        return await SaveAsync(lives, lives.With(stored, generation), cancellation);
    }

    /// <summary>
    /// Renews the node certificates that are currently in use, and stores them in SSM. Normally the existing CA signs the renewed
    /// certificates. If that CA's key is lost and the certificates have expired, the cluster switches to another CA at once.
    /// </summary>
    private async Task<CertificateDates> RestorePresentAsync(CertificateDates lives, CancellationToken cancellation)
    {
        if (!lives.AreStale && !lives.IsCaDue) return lives;

        var hasKey = await material.HasCaKeyAsync(lives.State, cancellation);
        if (!hasKey && lives.Signed.Ends > lives.Now) return lives;

        var hasNext = lives.State.Step == RotationStep.Trust && await store.ReadAsync(names.NextCa, cancellation) is not null;
        if (!hasKey && !hasNext)
        {
            await _extension.ReplaceAsync(cancellation);
            CasChanged();
        }
        else if (lives.IsCaDue)
        {
            lives = await ExtendAsync(lives, cancellation);
        }

        return hasKey || !hasNext
            ? await SignAsync(lives, cancellation)
            : await ReplaceAsync(lives, lives.Generation, cancellation);
    }

    /// <summary>
    /// Reissues the old node certificates if they expire in the middle of a CA rotation. They are still needed by slots that have not
    /// switched to the new certificates yet, and by slots that are rolled back.
    /// </summary>
    private async Task<CertificateDates> RestorePreviousAsync(CertificateDates lives, CancellationToken cancellation) =>
        lives.FormerSigned?.Ends <= lives.Now ? await ReplaceAsync(lives, lives.FormerGeneration, cancellation) : lives;

    private async Task<CertificateDates> ReplaceAsync(CertificateDates lives, int generation, CancellationToken cancellation)
    {
        if (await material.ReplaceAsync(generation, cancellation) is not { } stored) return lives;

        Progress.Report(new(Subject, "replaced", Detail: $"signed by the rotation's new CA, valid until {ExpiringItem.Day(stored.Ends)}"));
        return await SaveAsync(lives, lives.With(stored, generation), cancellation);
    }

    private async Task<CertificateDates> ExtendAsync(CertificateDates lives, CancellationToken cancellation)
    {
        // Record the old expiry date first, because it cannot be recovered once the CA is extended.
        lives = await SaveAsync(lives, lives.State with { FormerCaEnds = lives.Ca.Ends }, cancellation);
        await _extension.ExtendAsync(cancellation);
        CasChanged();

        lives = (await reader.ReadAsync(cancellation))!;
        Progress.Report(new("CA", "extended", Detail: $"until {ExpiringItem.Day(lives.Ca.Ends)}, with the same key"));
        return lives;
    }

    private async Task<CertificateDates> SignAsync(CertificateDates lives, CancellationToken cancellation)
    {
        var stored = await material.SignAgainAsync(lives.State, cancellation);
        Progress.Report(new(Subject, "renewed", Detail: $"valid until {ExpiringItem.Day(stored.Ends)}"));
        return await SaveAsync(lives, lives.With(stored, lives.Generation), cancellation);
    }

    private async Task<CertificateDates> SaveAsync(CertificateDates lives, TlsState state, CancellationToken cancellation)
    {
        if (state == lives.State) return lives;

        await store.WriteAsync(names.TlsState, state.ToText(), overwrite: true, cancellation);
        return (await reader.ReadAsync(cancellation))!;
    }
}
