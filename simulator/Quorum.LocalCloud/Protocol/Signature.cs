using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Quorum.LocalCloud.Protocol;

/// <summary>A request's signature, AWS's version 4.</summary>
/// <param name="SignedHeaders">In lower case, sorted.</param>
internal sealed record Signature(string AccessKeyId, string Date, string Region, string Service, string[] SignedHeaders, string Value)
{
    private const string Algorithm = "AWS4-HMAC-SHA256", Terminator = "aws4_request", TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const int Forbidden = 403, ScopeParts = 5;

    /// <summary>AWS takes a signature for so long, and as early.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromMinutes(5);

    /// <exception cref="AwsException">There is none, or it has another form.</exception>
    public static Signature Of(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (header.Length == 0) throw new AwsException("MissingAuthenticationTokenException", "Missing Authentication Token", Forbidden);
        var parts = header
            .Replace(Algorithm, "", StringComparison.Ordinal)
            .Split(',', StringSplitOptions.TrimEntries)
            .Select(part => part.Split('=', 2))
            .Where(part => part.Length == 2)
            .ToDictionary(part => part[0], part => part[1]);
        var scope = parts.GetValueOrDefault("Credential", "").Split('/');
        var headers = parts.GetValueOrDefault("SignedHeaders", "").Split(';');
        return header.StartsWith(Algorithm, StringComparison.Ordinal) && scope.Length == ScopeParts && headers.Contains("host")
            ? new(scope[0], scope[1], scope[2], scope[3], headers, parts.GetValueOrDefault("Signature", ""))
            : throw new AwsException(
                "IncompleteSignature",
                $"Authorization must be '{Algorithm} Credential=id/date/region/service/{Terminator}, SignedHeaders=host;…, Signature=…'.");
    }

    /// <summary>Refuses a request that the owner of <paramref name="secret"/> did not sign, and one of long ago.</summary>
    public void Require(HttpRequest request, byte[] body, string secret, DateTimeOffset now)
    {
        var time = request.Headers["X-Amz-Date"].ToString();
        var text = $"{Algorithm}\n{time}\n{Date}/{Region}/{Service}/{Terminator}\n{Hash(Encoding.UTF8.GetBytes(Canonical(request, body)))}";
        var key = new[] { Date, Region, Service, Terminator, text }.Aggregate(Encoding.UTF8.GetBytes("AWS4" + secret), Sign);
        var expected = Encoding.ASCII.GetBytes(Convert.ToHexStringLower(key));
        if (!CryptographicOperations.FixedTimeEquals(expected, Encoding.ASCII.GetBytes(Value)))
            throw Wrong(
                "The request signature we calculated does not match the signature you provided. Check your AWS Secret Access Key and "
                    + "signing method.");
        var signed = DateTimeOffset.ParseExact(time, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        if ((now - signed).Duration() > Validity)
            throw Wrong($"Signature expired: {time} is not within {Validity.TotalMinutes} minutes of now");
    }

    private static AwsException Wrong(string why) => new("InvalidSignatureException", why, Forbidden);

    private static byte[] Sign(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));

    private static string Hash(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private string Canonical(HttpRequest request, byte[] body)
    {
        var target = request.HttpContext.Features.Get<IHttpRequestFeature>()!.RawTarget.Split('?', 2);
        // Every service but S3 encodes the path a second time.
        var path = Service == "s3" ? target[0] : string.Join('/', target[0].Split('/').Select(Uri.EscapeDataString));
        var query = target.Length == 1 ? [] : target[1].Split('&').Select(pair => pair.Contains('=') ? pair : pair + "=");
        var headers = SignedHeaders.Select(name => $"{name}:{string.Join(',', request.Headers[name].Select(Trimmed))}\n");
        return string.Join(
            '\n',
            request.Method,
            path,
            string.Join('&', query.Order(StringComparer.Ordinal)),
            string.Concat(headers),
            string.Join(';', SignedHeaders),
            Hash(body));
    }

    private static string Trimmed(string? value) =>
        string.Join(' ', (value ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
