using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Images;

namespace Quorum.Features.Images;

/// <summary>Reads a registry as anybody may: with the anonymous token that its login challenge offers.</summary>
internal sealed partial class PublicRegistry(HttpClient http, string host)
{
    /// <summary>Splits repository and tag as Docker does: without a host they are Docker Hub's.</summary>
    public static (string Host, string Name, string Tag) Split(string reference)
    {
        var colon = reference.LastIndexOf(':');
        if (colon <= reference.LastIndexOf('/') || reference.Contains('@'))
            throw new StageException($"{reference} is not repository:tag.", "Give BaseImage a tag and no digest.");
        var (path, tag) = (reference[..colon], reference[(colon + 1)..]);
        return path.Split('/', 2) is [var host, var name] && (host.Contains('.') || host.Contains(':') || host == "localhost")
            ? (host, name, tag)
            : ("registry-1.docker.io", path.Contains('/') ? path : $"library/{path}", tag);
    }

    private readonly string _scheme =
        host.StartsWith("127.", StringComparison.Ordinal) || host.StartsWith("localhost", StringComparison.Ordinal) ? "http" : "https";

    /// <param name="path">Below <c>/v2/</c>.</param>
    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, CancellationToken cancellation)
    {
        var answer = await SendAsync(method, path, null, cancellation);
        if (answer.StatusCode != HttpStatusCode.Unauthorized
            || answer.Headers.WwwAuthenticate.FirstOrDefault(header => header.Scheme == "Bearer") is not { Parameter: { } challenge })
            return answer;
        answer.Dispose();
        return await SendAsync(method, path, await TokenAsync(challenge, cancellation), cancellation);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, string? token, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, new Uri($"{_scheme}://{host}/v2/{path}"));
        foreach (var type in MediaTypes.Manifests) request.Headers.Accept.ParseAdd(type);
        if (token is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return await http.SendAsync(request, cancellation);
    }

    // The challenge names the server that issues anonymous tokens: realm, service and scope.
    private async Task<string> TokenAsync(string challenge, CancellationToken cancellation)
    {
        var parts = Part().Matches(challenge).ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);
        if (!parts.Remove("realm", out var realm) || !Uri.TryCreate(realm, UriKind.Absolute, out var address) || address.Scheme != _scheme)
            throw new StageException(
                $"The registry's login challenge cannot be used: {challenge}", "Write the digest into base.lock.json by hand.");
        var query = string.Join('&', parts.Select(part => $"{part.Key}={Uri.EscapeDataString(part.Value)}"));
        using var answer = await http.GetAsync(new UriBuilder(address) { Query = query }.Uri, cancellation);
        answer.EnsureSuccessStatusCode();
        var body = JsonNode.Parse(await answer.Content.ReadAsStringAsync(cancellation));
        return (body?["token"] ?? body?["access_token"])?.GetValue<string>()
            ?? throw new StageException($"{address.Host} gave no token.", "Run PinBaseImage again later.");
    }

    [GeneratedRegex("""(\w+)="([^"]*)"(?:,|$)""")]
    private static partial Regex Part();
}
