using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Iam;

/// <param name="Provider">ARN of the account's provider.</param>
/// <param name="Context">Condition keys that the role's trust may name.</param>
internal sealed record WebCaller(string Provider, string Subject, string Audience, IReadOnlyDictionary<string, string> Context);

/// <summary>
/// Tokens of OpenID Connect providers, checked as STS does: provider, audience, expiry, signature. AWS fetches a provider's public keys
/// from its address. This one asks nobody on the internet: <c>PUT /_quorum/oidc-keys?issuer=…</c> with the provider's JWKS tells it the
/// keys.
/// </summary>
internal sealed class WebIdentity(World world)
{
    private const string GitHub = "https://token.actions.githubusercontent.com", Https = "https://";
    private const int TokenParts = 3;

    /// <summary>What AWS lets a trust policy ask of GitHub's tokens besides audience and subject.</summary>
    private static readonly string[] GitHubClaims =
    [
        "actor", "actor_id", "enterprise_id", "environment", "job_workflow_ref", "ref", "repository", "repository_id", "workflow",
    ];

    private readonly ConcurrentDictionary<string, JsonArray> _keys = new(StringComparer.Ordinal);

    public void Map(WebApplication app) => app.MapOwn("PUT", "oidc-keys", async context =>
    {
        var document = await JsonNode.ParseAsync(context.Request.Body);
        var keys = _keys[$"{context.Request.Query["issuer"]}"] = document!["keys"]!.AsArray();
        return new { keys = keys.Count };
    });

    /// <exception cref="AwsException">What AWS answers.</exception>
    public WebCaller Check(string token)
    {
        var parts = token.Split('.');
        if (parts.Length != TokenParts || Read(parts[0]) is not { } header || Read(parts[1]) is not { } claims)
            throw Invalid("The ID Token provided is not a valid JWT. (You may see this error if you sent an Access Token)");
        var issuer = $"{claims["iss"]}";
        if (!world.Get<RoleStore>().Providers.TryGetValue(issuer, out var audiences))
            throw Invalid($"No OpenIDConnect provider found in your account for {issuer}");
        var audience = $"{claims["azp"] ?? claims["aud"]}";
        if (!audiences.Contains(audience)) throw Invalid("Incorrect token audience");
        var expires = DateTimeOffset.FromUnixTimeSeconds((long?)claims["exp"] ?? 0);
        if (expires <= world.UtcNow)
            throw new AwsException(
                "ExpiredTokenException",
                $"Token expired: current date/time {world.UtcNow:s} must be before the expiration date/time {expires:s}");
        if (!_keys.TryGetValue(issuer, out var keys))
            throw Invalid("Couldn't retrieve verification key from your identity provider, please reference AssumeRoleWithWebIdentity "
                + "documentation for requirements");
        if (!keys.Any(key => $"{key!["kid"]}" == $"{header["kid"]}" && Signed(parts, key)))
            throw Invalid("The token's signature is not valid");

        var host = issuer[Https.Length..];
        var context = new[] { "sub", "amr" }.Concat(issuer == GitHub ? GitHubClaims : [])
            .Where(name => claims[name] is not null)
            .ToDictionary(name => $"{host}:{name}", name => $"{claims[name]}");
        context[$"{host}:aud"] = audience;
        return new($"arn:aws:iam::{World.Account}:oidc-provider/{host}", $"{claims["sub"]}", audience, context);
    }

    private static bool Signed(string[] parts, JsonNode key)
    {
        using var rsa = RSA.Create(new RSAParameters { Modulus = Bytes($"{key["n"]}"), Exponent = Bytes($"{key["e"]}") });
        return rsa.VerifyData(
            Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}"), Bytes(parts[2]), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
    }

    private static JsonObject? Read(string part)
    {
        try
        {
            return JsonNode.Parse(Bytes(part)) as JsonObject;
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            return null;
        }
    }

    private static byte[] Bytes(string part) => System.Buffers.Text.Base64Url.DecodeFromChars(part);

    private static AwsException Invalid(string message) => new("InvalidIdentityToken", message);
}
