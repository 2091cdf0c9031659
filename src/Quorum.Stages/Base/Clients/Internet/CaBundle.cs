using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Internet;

/// <summary>
/// Trusts the CAs in <c>AWS_CA_BUNDLE</c> in addition to the system's CAs, and explains why a certificate is rejected. This is needed
/// behind a corporate proxy that intercepts TLS. The AWS CLI and Pulumi read the variable, but the SDK for .NET does not.
/// </summary>
internal sealed class CaBundle : DelegatingHandler
{
    public const string Variable = "AWS_CA_BUNDLE";

    // Errors are recognized by these phrases, because a halted roll or a failed reading keeps only the text of its cause.
    private const string UntrustedPhrase = "has a certificate that this machine does not trust";
    private const string WrongHostMessage = "the server's certificate is for another host";
    private const string ExpiredMessage = "the server's certificate or its CA has expired or is not valid yet";

    private readonly string? _file;

    public CaBundle(SocketsHttpHandler sockets, string? file) : base(sockets)
    {
        _file = file;
        sockets.SslOptions.RemoteCertificateValidationCallback = ValidateCertificate;
    }

    /// <summary>The path in <c>AWS_CA_BUNDLE</c>, or null if the variable is not set.</summary>
    private static string? ConfiguredFile => RunEnvironment.Get(Variable) is { Length: > 0 } file ? file : null;

    /// <summary>
    /// Creates the innermost HTTP handler for an AWS or registry client. Elasticsearch clients do not use it, because they trust only the
    /// cluster's CA.
    /// </summary>
    public static CaBundle Handler(SocketsHttpHandler? sockets = null) => new(sockets ?? new(), ConfiguredFile);

    public static bool ReportsUntrusted(string? error) => error?.Contains(UntrustedPhrase, StringComparison.Ordinal) == true;

    /// <returns>An exception with advice if the error is about a rejected certificate, and otherwise null.</returns>
    public static StageException? Explain(Exception error)
    {
        if (error.Message.Contains(WrongHostMessage, StringComparison.Ordinal))
            return new(error.Message, $"check this machine's proxy and DNS settings, then run {Advice.Rerun}", error);
        if (error.Message.Contains(ExpiredMessage, StringComparison.Ordinal))
            return new(error.Message, $"correct this machine's clock or have the certificate renewed, then run {Advice.Rerun}", error);
        if (!ReportsUntrusted(error.Message)) return null;

        return new(
            error.Message,
            $"if your company's proxy or registry uses its own CA, set {Variable} to a PEM file that includes the CA's root certificate\n"
                + $"then: {Advice.Rerun}",
            error);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException failed) when (failed.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            // Put the cause of the TLS failure in the message, because .NET's own message only says "see inner exception".
            var message = $"TLS with {request.RequestUri?.Host} failed: {failed.GetBaseException().Message}";
            throw new HttpRequestException(failed.HttpRequestError, message, failed.InnerException);
        }
    }

    private bool ValidateCertificate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors == SslPolicyErrors.None) return true;
        if (certificate is not X509Certificate2 serverCertificate || chain is null) return false;
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            throw new AuthenticationException($"{WrongHostMessage} ({serverCertificate.Subject}).");

        if (_file is not null)
        {
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.CustomTrustStore.AddRange(Read(_file));
            if (chain.Build(serverCertificate)) return true;
        }

        if (chain.ChainStatus.Any(each => each.Status == X509ChainStatusFlags.NotTimeValid))
            throw new AuthenticationException($"{ExpiredMessage}, according to this machine's clock.");

        var bundleHint = _file is null ? $"{Variable} is not set" : $"{Variable} ({_file}) does not contain that issuer's root certificate";
        throw UntrustedError($"The certificate is signed by {serverCertificate.Issuer}, and {bundleHint}.");
    }

    private static X509Certificate2Collection Read(string file)
    {
        var cas = new X509Certificate2Collection();
        try
        {
            cas.ImportFromPemFile(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw UntrustedError($"{Variable} ({file}) cannot be read: {error.Message}");
        }

        return cas.Count > 0 ? cas : throw UntrustedError($"{Variable} ({file}) has no certificate in PEM format.");
    }

    private static AuthenticationException UntrustedError(string why) => new($"the server {UntrustedPhrase}. {why}");
}
