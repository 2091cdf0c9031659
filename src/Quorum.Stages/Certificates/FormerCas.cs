using System.Security.Cryptography.X509Certificates;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>
/// Recognises a CA of Quorum's that a rotation has replaced. A node keeps the CAs of its start until it starts again.
/// </summary>
internal sealed class FormerCas
{
    private readonly List<string> _presentNames = [];

    /// <param name="published">The text of <see cref="SecretNames.TrustedCas"/>.</param>
    public FormerCas(string published)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(published);
        foreach (var certificate in certificates)
        {
            using (certificate)
            {
                var name = certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
                _presentNames.Add($"CN={name},");
            }
        }
    }

    /// <param name="subject">
    /// The subject of a certificate that a node has without its key. It may also belong to a team's own CA.
    /// </param>
    public bool Include(string subject) =>
        subject.EndsWith("O=Quorum", StringComparison.Ordinal)
        && !_presentNames.Exists(name => subject.StartsWith(name, StringComparison.Ordinal));
}
