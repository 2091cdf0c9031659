using System.Globalization;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.Runtime.Internal.Auth;

namespace Quorum.Base.Clients.Aws;

/// <summary>Signs what no SDK client sends, with AWS's version 4.</summary>
internal sealed class SigningHandler(AWSCredentials key, string region, string service) : DelegatingHandler
{
    private const string Date = "X-Amz-Date", Token = "X-Amz-Security-Token", AmazonsOwn = "x-amz-";

    private static readonly string[] WrongTimeErrors = ["Signature expired", "Signature not yet current", "RequestExpired"];

    /// <summary>Signs the request again with AWS's time if this machine's clock is wrong, as the SDK does for its own calls.</summary>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
#pragma warning disable RS0030 // The SDK signs with the machine's time, and a server checks both kinds of request alike.
        var response = await SendSignedAsync(request, DateTime.UtcNow, cancellationToken);
#pragma warning restore RS0030
        if (response.IsSuccessStatusCode || response.Headers.Date is not { } awsTime) return response;

        var error = await response.Content.ReadAsStringAsync(cancellationToken);
        if (!WrongTimeErrors.Any(error.Contains)) return response;

        response.Dispose();
        return await SendSignedAsync(request, awsTime.UtcDateTime, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendSignedAsync(HttpRequestMessage request, DateTime now, CancellationToken cancellationToken)
    {
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        var (uri, credentials) = (request.RequestUri!, await key.GetCredentialsAsync());

        // A call that is repeated is signed anew.
        foreach (var header in (string[])[Date, Token, "Authorization"]) request.Headers.Remove(header);
        request.Headers.Add(Date, now.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture));
        if (credentials.UseToken) request.Headers.Add(Token, credentials.Token);
        // AWS wants all of its own headers signed.
        var headers = request.Headers.Select(header => (Name: header.Key.ToLowerInvariant(), Value: string.Join(',', header.Value)))
            .Where(header => header.Name.StartsWith(AmazonsOwn, StringComparison.Ordinal))
            .Append((Name: "host", Value: request.Headers.Host ?? uri.Authority))
            .OrderBy(header => header.Name, StringComparer.Ordinal)
            .ToList();
        var signed = string.Join(';', headers.Select(header => header.Name));
        var canonical = string.Join(
            '\n',
            request.Method.Method,
            uri.AbsolutePath,
            string.Join('&', uri.Query.TrimStart('?').Split('&').Order(StringComparer.Ordinal)),
            string.Concat(headers.Select(header => $"{header.Name}:{header.Value}\n")),
            signed,
            Convert.ToHexStringLower(SHA256.HashData(body)));
        var signature = AWS4Signer.ComputeSignature(credentials, region, now, service, signed, canonical);
        request.Headers.TryAddWithoutValidation("Authorization", signature.ForAuthorizationHeader);
        return await base.SendAsync(request, cancellationToken);
    }
}
