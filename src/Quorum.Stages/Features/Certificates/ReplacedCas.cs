using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Cluster.Security;

namespace Quorum.Features.Certificates;

/// <summary>Recognises a Quorum CA that a rotation has replaced. A node keeps trusting such a CA until it restarts.</summary>
internal sealed class ReplacedCas
{
    private readonly List<string> _currentSubjectPrefixes = [];

    /// <param name="trustedCasPem">The text of <see cref="SecretNames.TrustedCas"/>.</param>
    public ReplacedCas(string trustedCasPem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(trustedCasPem);
        foreach (var certificate in certificates)
        {
            using (certificate)
            {
                var name = certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
                _currentSubjectPrefixes.Add($"CN={name},");
            }
        }
    }

    /// <param name="subject">The subject of a CA certificate that a node trusts. The CA may be Quorum's or the team's own.</param>
    public bool Contains(string subject) =>
        subject.EndsWith("O=Quorum", StringComparison.Ordinal)
        && !_currentSubjectPrefixes.Exists(name => subject.StartsWith(name, StringComparison.Ordinal));
}
