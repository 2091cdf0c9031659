namespace Quorum.Cluster.Security;

/// <summary>
/// The last time that the slots' certificates were signed. A node reads its certificate when it starts, so these dates
/// tell what each node has. That needs neither an answer of the cluster nor the right to read a slot's secrets.
/// </summary>
/// <param name="Ends">The end of the certificates in SSM.</param>
/// <param name="FormerEnds">The earliest end among the nodes that started before the signing.</param>
internal sealed record Signing(DateTimeOffset At, DateTimeOffset Ends, DateTimeOffset FormerEnds)
{
    public static readonly TimeSpan NodeValidity = TimeSpan.FromDays(365);

    /// <summary>Certificates start to be valid this long ago, for instances whose clock is a little behind.</summary>
    public static readonly TimeSpan Skew = TimeSpan.FromHours(1);

    /// <summary>The signing before this one, as long as a node may have its certificates.</summary>
    public Signing? Former { get; init; }

    public static Signing Of(CertificateLife stored) =>
        new(stored.Begins + Skew, stored.Ends, stored.Ends);

    /// <summary>Until the first renewal nothing is noted, because the certificates were made together with their CA.</summary>
    public static Signing Along(CertificateLife ca)
    {
        var ends = ca.Begins + Skew + NodeValidity;
        return Of(ca with { Ends = ends });
    }

    /// <param name="started">Null for a node that has yet to start.</param>
    public DateTimeOffset EndsFor(DateTimeOffset? started) => started < At ? Former?.EndsFor(started) ?? FormerEnds : Ends;

    /// <summary>Returns the signing that has stored these certificates in the place of this one's.</summary>
    /// <param name="starts">When the nodes of this generation have started.</param>
    public Signing Then(CertificateLife stored, IReadOnlyList<DateTimeOffset?> starts)
    {
        var formerEnds = starts.Select(EndsFor).Append(stored.Ends).Min();
        return (Of(stored) with { FormerEnds = formerEnds, Former = this }).Since(starts.Min());
    }

    private Signing Since(DateTimeOffset? firstStart) => this with { Former = firstStart < At ? Former?.Since(firstStart) : null };
}
