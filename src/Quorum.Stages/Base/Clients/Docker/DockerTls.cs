using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Docker.DotNet;
using Docker.DotNet.Handler.Abstractions;
using Microsoft.Net.Http.Client;

namespace Quorum.Base.Clients.Docker;

/// <summary>
/// Connects to a Docker engine over TLS. Docker.DotNet's TLS package is not used, because it does not verify the engine's host name. This
/// file is also compiled into the embedded AWS.
/// </summary>
/// <param name="folder">The folder with the optional files <c>ca.pem</c>, <c>cert.pem</c> and <c>key.pem</c>.</param>
/// <param name="verifiesCertificate">False if Docker is configured to accept any certificate.</param>
internal sealed class DockerTls(string folder, bool verifiesCertificate) : IAuthProvider
{
    private readonly string _caFile = Path.Combine(folder, "ca.pem"), _certificateFile = Path.Combine(folder, "cert.pem");
    private readonly X509Certificate2Collection _authorities = [];

    public bool TlsEnabled => true;

    public HttpMessageHandler ConfigureHandler(HttpMessageHandler handler)
    {
        var transport = (ManagedHandler)handler;
        transport.ServerCertificateValidationCallback = Verify;
        try
        {
            if (File.Exists(_caFile)) _authorities.ImportFromPemFile(_caFile);
            if (File.Exists(_certificateFile)) transport.ClientCertificates.Add(ReadClientCertificate());
            return transport;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new DockerConfigurationException($"The TLS files in {folder} cannot be read: {error.Message}", error);
        }
    }

    /// <summary>
    /// Reads the client certificate and converts it to PKCS #12, because Windows cannot use a key loaded directly from PEM for TLS.
    /// </summary>
    private X509Certificate2 ReadClientCertificate()
    {
        using var certificateWithKey = X509Certificate2.CreateFromPemFile(_certificateFile, Path.Combine(folder, "key.pem"));
        return X509CertificateLoader.LoadPkcs12(certificateWithKey.Export(X509ContentType.Pkcs12), password: null);
    }

    /// <summary>Verifies the Docker engine's certificate. Throws instead of returning false, so that the user sees the reason.</summary>
    private bool Verify(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (!verifiesCertificate) return true;
        if (certificate is not X509Certificate2 serverCertificate || chain is null) return false;
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            throw new AuthenticationException("its certificate is not valid for this host name");

        if (File.Exists(_caFile)) chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(_authorities);
        return chain.Build(serverCertificate)
            ? true
            : throw new AuthenticationException($"its certificate is expired or not trusted by {_caFile}");
    }
}
