using Quorum.Cluster.Expiry;
using Quorum.Cluster.Security;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>
/// Keeps the certificates in SSM young. Each is signed again for the key that it has, under the name that it has. So
/// every revision starts with the newest one, and no client needs another CA. Only the holder of the lock uses this.
/// </summary>
internal sealed class CertificateRenewal(
    CertificateReader reader, ClusterMaterial material, SecretStore store, SecretNames names, IClock clock)
{
    private const string Subject = "certificates";

    /// <summary>The dates of a cluster that was never renewed are worked out from its CA, and are not exact.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromDays(1);

    private readonly CaExtension _extension = new(store, names, clock);

    public required IProgress<StageProgress> Progress { get; init; }

    /// <summary>Is called when other CAs are published, so that this run's clients read them again.</summary>
    public required Action CasChanged { get; init; }

    /// <summary>
    /// Holds the noted dates against the certificates in SSM, and corrects them. They differ after an interrupted
    /// signing, after a lost <c>tls/state</c>, and when a person has stored a certificate.
    /// </summary>
    public async Task<CertificateLives?> CorrectDatesAsync(CancellationToken cancellation)
    {
        if (await reader.ReadAsync(cancellation) is not { } lives) return null;

        lives = await CorrectAsync(lives, lives.Generation, lives.Signed, cancellation);
        return lives.FormerSigned is { } former ? await CorrectAsync(lives, lives.FormerGeneration, former, cancellation) : lives;
    }

    /// <exception cref="StageException">Something has expired, so no roll can work.</exception>
    public async Task RequireNoneExpiredAsync(CancellationToken cancellation)
    {
        var lives = await CorrectDatesAsync(cancellation);
        if (lives?.Refusal() is { } refusal) throw refusal;
    }

    /// <summary>Renews what is due, before the goal of a deployment is made. The roll then brings it to the nodes.</summary>
    /// <param name="clientsRestarted">No application has a copy of the CA from before its last extension.</param>
    public async Task<Renewed> RenewWhatIsDueAsync(bool clientsRestarted, CancellationToken cancellation)
    {
        if (await reader.ReadAsync(cancellation) is not { } lives) return Renewed.Nothing;

        if (clientsRestarted && lives.State.FormerCaEnds is not null)
            lives = await SaveAsync(lives, lives.State with { FormerCaEnds = null }, cancellation);

        if (!lives.IsCaDue && !lives.AreNodesDue) return Renewed.Nothing;
        if (!await material.HasCaKeyAsync(lives.State, cancellation)) return Renewed.Nothing with { LacksCaKey = true };

        List<string> done = [];
        if (lives.IsCaDue)
        {
            lives = await ExtendAsync(lives, cancellation);
            done.Add($"the CA now lasts until {Ending.Day(lives.Ca.Ends)}");
        }

        if (lives.AreNodesDue)
        {
            if (lives.AreStale) lives = await SignAsync(lives, cancellation);
            await SaveAsync(lives, lives.State with { Renewal = lives.NextRenewal }, cancellation);
            done.Add($"the nodes' certificates now last until {Ending.Day(lives.Signed.Ends)}");
        }

        return new(done);
    }

    /// <summary>Signs fresh certificates for a roll that happens anyway. The roll does not depend on it.</summary>
    /// <returns>Null for a cluster without TLS, and after a failure.</returns>
    public async Task<CertificateLives?> FreshenAsync(CancellationToken cancellation)
    {
        try
        {
            if (await reader.ReadAsync(cancellation) is not { } lives) return null;
            if (lives.AreStale && await material.HasCaKeyAsync(lives.State, cancellation)) lives = await SignAsync(lives, cancellation);

            return await RestoreFormerAsync(lives, cancellation);
        }
        catch (StageException failure)
        {
            Progress.Report(new(Subject, "not signed again", Detail: failure.Message));
            return null;
        }
    }

    /// <summary>Makes all that is in SSM valid again. Every slot keeps its revision, so an interrupted roll can go on.</summary>
    public async Task<CertificateLives> RestoreAsync(CertificateLives lives, CancellationToken cancellation) =>
        await RestoreFormerAsync(await RestorePresentAsync(lives, cancellation), cancellation);

    private async Task<CertificateLives> CorrectAsync(CertificateLives lives, int generation, Signing noted, CancellationToken cancellation)
    {
        var stored = await material.LifeAsync(generation, cancellation);
        if (stored is null || (stored.Ends - noted.Ends).Duration() < Tolerance) return lives;

        return await SaveAsync(lives, lives.With(stored, generation), cancellation);
    }

    /// <summary>
    /// Without the CA's key, another CA takes over at once, because a rotation needs nodes that answer. That is the CA of a
    /// rotation that has begun, since applications may have loaded it.
    /// </summary>
    private async Task<CertificateLives> RestorePresentAsync(CertificateLives lives, CancellationToken cancellation)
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

    /// <summary>The second roll of a rotation still needs the former generation: for the slots that wait, and as its way back.</summary>
    private async Task<CertificateLives> RestoreFormerAsync(CertificateLives lives, CancellationToken cancellation) =>
        lives.FormerSigned?.Ends <= lives.Now ? await ReplaceAsync(lives, lives.FormerGeneration, cancellation) : lives;

    private async Task<CertificateLives> ReplaceAsync(CertificateLives lives, int generation, CancellationToken cancellation)
    {
        if (await material.ReplaceAsync(generation, cancellation) is not { } stored) return lives;

        Progress.Report(new(Subject, "replaced", Detail: $"by the new CA of the rotation, until {Ending.Day(stored.Ends)}"));
        return await SaveAsync(lives, lives.With(stored, generation), cancellation);
    }

    private async Task<CertificateLives> ExtendAsync(CertificateLives lives, CancellationToken cancellation)
    {
        // The date is noted first, because nothing tells it once the CA is extended.
        lives = await SaveAsync(lives, lives.State with { FormerCaEnds = lives.Ca.Ends }, cancellation);
        await _extension.ExtendAsync(cancellation);
        CasChanged();

        lives = (await reader.ReadAsync(cancellation))!;
        Progress.Report(new("CA", "extended", Detail: $"until {Ending.Day(lives.Ca.Ends)}, with the same key"));
        return lives;
    }

    private async Task<CertificateLives> SignAsync(CertificateLives lives, CancellationToken cancellation)
    {
        var stored = await material.SignAgainAsync(lives.State, cancellation);
        Progress.Report(new(Subject, "signed again", Detail: $"until {Ending.Day(stored.Ends)}"));
        return await SaveAsync(lives, lives.With(stored, lives.Generation), cancellation);
    }

    private async Task<CertificateLives> SaveAsync(CertificateLives lives, TlsState state, CancellationToken cancellation)
    {
        if (state == lives.State) return lives;

        await store.WriteAsync(names.TlsState, state.ToText(), overwrite: true, cancellation);
        return (await reader.ReadAsync(cancellation))!;
    }
}
