using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <param name="Password">Registered for redaction when the handler is made.</param>
internal sealed record ClusterCredentials(string User, string Password)
{
    /// <summary>Without the password, so that no log can show it.</summary>
    public override string ToString() => $"{User}:{Redaction.Mark}";
}

/// <summary>Calls the nodes' REST interface directly, from this machine's network.</summary>
internal static class DirectAccess
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A node's address may move to another instance, so connections are renewed.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(2);

    /// <param name="caPem">CA that signed the nodes' certificates, PEM; null trusts the system's CAs.</param>
    /// <param name="credentials">Null when the cluster has no security.</param>
    /// <param name="connectsAnew">Each request has a connection of its own, as a new client's.</param>
    /// <exception cref="StageException"><paramref name="caPem"/> is not a certificate.</exception>
    public static HttpMessageHandler Create(
        string? caPem, ClusterCredentials? credentials, Redaction redaction, bool connectsAnew = false) =>
        Create(null, caPem, credentials, redaction, connectsAnew);

    /// <param name="connect">Another way to the nodes than this machine's network: a tunnel, or the embedded AWS.</param>
    /// <param name="connectTimeout">For a way that is slower than a network.</param>
    internal static HttpMessageHandler Create(
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect, string? caPem, ClusterCredentials? credentials,
        Redaction redaction, bool connectsAnew, TimeSpan? connectTimeout = null)
    {
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = connectTimeout ?? ConnectTimeout,
            PooledConnectionLifetime = connectsAnew ? TimeSpan.Zero : ConnectionLifetime,
            ConnectCallback = connect,
            AllowAutoRedirect = false,
            UseCookies = false,
            // A proxy from the environment is for the internet, not for the cluster.
            UseProxy = false,
        };
        if (caPem is not null) handler.SslOptions.RemoteCertificateValidationCallback = TrustOnly(Read(caPem));
        var named = new UnresolvedNames { InnerHandler = new Compression { InnerHandler = HttpTransport.CreateHandler(handler, caPem) } };
        var once = new SendsWritesOnce { InnerHandler = named };
        return credentials is null ? once : new CredentialsHandler(credentials, redaction) { InnerHandler = once };
    }

    private static X509Certificate2Collection Read(string caPem)
    {
        var roots = new X509Certificate2Collection();
        try
        {
            roots.ImportFromPem(caPem);
        }
        catch (System.Security.Cryptography.CryptographicException e)
        {
            throw Bad(e);
        }
        return roots.Count > 0 ? roots : throw Bad(null);

        static StageException Bad(Exception? e) =>
            new(
                "The cluster's CA is not a PEM certificate.",
                $"delete the SSM parameter /quorum/<cluster>/ca-certificate, then create it again with {Advice.ProvisionInfra}",
                e);
    }

    // The callback throws, because .NET gives no reason when it returns false.
    internal static RemoteCertificateValidationCallback TrustOnly(X509Certificate2Collection roots) => (stream, certificate, chain, _) =>
    {
        if (certificate is null) throw new AuthenticationException("TLS: the node has sent no certificate");

        using var own = X509CertificateLoader.LoadCertificate(certificate.GetRawCertData());
        // The system's own verdict is not used, because macOS reports any violation of Apple's TLS policy as a name mismatch.
        var hasTheName = own.MatchesHostname(((SslStream)stream).TargetHostName);
        var why = CertificateCheck.WhyRefused(own, chain?.ChainPolicy.ExtraStore ?? [], roots, hasTheName);
        return why is null ? true : throw new AuthenticationException(why);
    };
}
