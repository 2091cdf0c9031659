namespace Quorum.Base.Cluster.Security;

/// <summary>
/// Records when the slots' certificates were last signed, and when they expire. A node loads its certificate only at startup, so its start
/// time shows whether it has the new certificate or an older one. Quorum can therefore tell when each node's certificate expires without
/// reading that certificate.
/// </summary>
/// <param name="Ends">The expiry time of the certificates in SSM.</param>
/// <param name="FormerEnds">The earliest certificate expiry among the nodes that started before the signing.</param>
internal sealed record SigningDates(DateTimeOffset At, DateTimeOffset Ends, DateTimeOffset FormerEnds)
{
    public static readonly TimeSpan NodeValidity = TimeSpan.FromDays(365);

    /// <summary>Certificates are backdated by this much, for instances whose clock is slightly behind.</summary>
    public static readonly TimeSpan ClockSkew = TimeSpan.FromHours(1);

    /// <summary>The dates of the previous certificates, which are kept while a node may still use those certificates.</summary>
    public SigningDates? Former { get; init; }

    public static SigningDates Of(CertificateValidity stored) =>
        new(stored.Begins + ClockSkew, stored.Ends, stored.Ends);

    /// <summary>
    /// Derives the dates of a cluster's first certificates from the CA, which was created at the same time. This is needed because Quorum
    /// records the dates only from the first renewal on.
    /// </summary>
    public static SigningDates FromCa(CertificateValidity ca)
    {
        var expiresAt = ca.Begins + ClockSkew + NodeValidity;
        return Of(ca with { Ends = expiresAt });
    }

    /// <summary>
    /// Returns when a node's certificate expires. A node loads its certificate only at startup, so a node that started before the last
    /// renewal still has an older certificate.
    /// </summary>
    /// <param name="started">The node's start time, or null if it has not started yet.</param>
    public DateTimeOffset ExpiryFor(DateTimeOffset? started) => started < At ? Former?.ExpiryFor(started) ?? FormerEnds : Ends;

    /// <summary>
    /// Returns the signing and expiry dates after a certificate renewal. The result also keeps the old certificates' dates, because each
    /// node uses its old certificate until it restarts.
    /// </summary>
    /// <param name="nodeStartTimes">The nodes' start times, which show which certificate each node has loaded.</param>
    public SigningDates AfterRenewal(CertificateValidity stored, IReadOnlyList<DateTimeOffset?> nodeStartTimes)
    {
        var formerEnds = nodeStartTimes.Select(ExpiryFor).Append(stored.Ends).Min();
        return (Of(stored) with { FormerEnds = formerEnds, Former = this }).WithoutUnusedFormerDates(nodeStartTimes.Min());
    }

    private SigningDates WithoutUnusedFormerDates(DateTimeOffset? firstStart) =>
        this with { Former = firstStart < At ? Former?.WithoutUnusedFormerDates(firstStart) : null };
}
