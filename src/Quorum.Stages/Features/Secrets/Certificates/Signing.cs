using Quorum.Secrets;

namespace Quorum.Features.Secrets.Certificates;

/// <summary>
/// The last time that the slots' certificates were signed. A node reads its certificate when it starts, so these dates
/// tell what each node has. That needs neither an answer of the cluster nor the right to read a slot's secrets.
/// </summary>
/// <param name="Ends">The end of the certificates in SSM.</param>
/// <param name="FormerEnds">The earliest end among the nodes that started before the signing.</param>
internal sealed record Signing(DateTimeOffset At, DateTimeOffset Ends, DateTimeOffset FormerEnds)
{
    public static Signing Of(CertificateLife stored) =>
        new(stored.Begins + CertificateAuthority.Skew, stored.Ends, stored.Ends);

    /// <summary>Until the first renewal nothing is noted, because the certificates were made together with their CA.</summary>
    public static Signing Along(CertificateLife ca)
    {
        var ends = ca.Begins + CertificateAuthority.Skew + CertificateAuthority.NodeValidity;
        return Of(ca with { Ends = ends });
    }

    /// <param name="started">Null for a node that has yet to start.</param>
    public DateTimeOffset EndsFor(DateTimeOffset? started) => started < At ? FormerEnds : Ends;
}
