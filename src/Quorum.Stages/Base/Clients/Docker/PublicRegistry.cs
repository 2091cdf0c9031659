using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Docker;

/// <summary>Reads a registry of base images. It answers a login challenge with the user's login, or else anonymously.</summary>
internal sealed partial class PublicRegistry(HttpClient http, string host, DockerLogins logins)
{
    /// <summary>Splits repository and tag as Docker does: without a host they are Docker Hub's.</summary>
    public static (string Host, string Name, string Tag) Split(string reference)
    {
        var colon = reference.LastIndexOf(':');
        if (colon <= reference.LastIndexOf('/') || reference.Contains('@'))
            throw new StageException($"{reference} is not in the form repository:tag.", "Give BaseImage a tag and no digest.");
        var (path, tag) = (reference[..colon], reference[(colon + 1)..]);
        return path.Split('/', 2) is [var host, var name] && (host.Contains('.') || host.Contains(':') || host == "localhost")
            ? (host, name, tag)
            : ("registry-1.docker.io", path.Contains('/') ? path : $"library/{path}", tag);
    }

    /// <summary>Returns the registry of a reference that may have a tag, a digest, both or neither.</summary>
    public static string HostOf(string reference) => Split($"{reference.Split('@')[0]}:any").Host;

    // A login goes in the clear only to this machine.
    private readonly string _scheme = Uri.TryCreate($"http://{host}", UriKind.Absolute, out var url) && url.IsLoopback ? "http" : "https";

    /// <param name="path">Below <c>/v2/</c>.</param>
    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, CancellationToken cancellation)
    {
        var answer = await SendAsync(method, path, null, cancellation);
        if (answer.StatusCode != HttpStatusCode.Unauthorized) return answer;

        var login = await logins.FindAsync(host, cancellation);
        var challenge = answer.Headers.WwwAuthenticate.FirstOrDefault(header => header.Scheme == "Bearer")?.Parameter;
        var authorization = challenge is null ? login?.Basic : await TokenAsync(challenge, login, cancellation);
        if (authorization is null) return answer;

        answer.Dispose();
        return await SendAsync(method, path, authorization, cancellation);
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, AuthenticationHeaderValue? authorization, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, new Uri($"{_scheme}://{host}/v2/{path}"));
        foreach (var type in MediaTypes.Manifests) request.Headers.Accept.ParseAdd(type);
        request.Headers.Authorization = authorization;
        return await http.SendAsync(request, cancellation);
    }

    /// <summary>The challenge names the server that issues tokens: realm, service and scope.</summary>
    /// <returns>Null when that server refuses the login, or wants one.</returns>
    private async Task<AuthenticationHeaderValue?> TokenAsync(string challenge, DockerLogin? login, CancellationToken cancellation)
    {
        var parts = Part().Matches(challenge).ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);
        if (!parts.Remove("realm", out var realm) || !Uri.TryCreate(realm, UriKind.Absolute, out var address) || address.Scheme != _scheme)
            throw new StageException(
                $"Quorum cannot log in to the registry, because the realm in its login challenge is not an {_scheme} URL: {challenge}",
                "Write the base image's digest into base.lock.json by hand.");
        using var request = TokenRequest(address, parts, login);
        using var answer = await http.SendAsync(request, cancellation);
        if (answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden) return null;

        answer.EnsureSuccessStatusCode();
        var body = JsonNode.Parse(await answer.Content.ReadAsStringAsync(cancellation));
        var token = (body?["token"] ?? body?["access_token"])?.GetValue<string>()
            ?? throw new StageException($"The registry's login server {address.Host} returned no token.", $"Wait, then run {Advice.Rerun}");
        return new("Bearer", token);
    }

    private static HttpRequestMessage TokenRequest(Uri address, Dictionary<string, string> parts, DockerLogin? login)
    {
        if (login?.RefreshToken is { } refreshToken)
        {
            KeyValuePair<string, string>[] form =
                [.. parts, new("grant_type", "refresh_token"), new("refresh_token", refreshToken), new("client_id", "quorum")];
            return new(HttpMethod.Post, address) { Content = new FormUrlEncodedContent(form) };
        }

        var query = string.Join('&', parts.Select(part => $"{part.Key}={Uri.EscapeDataString(part.Value)}"));
        return new(HttpMethod.Get, new UriBuilder(address) { Query = query }.Uri) { Headers = { Authorization = login?.Basic } };
    }

    [GeneratedRegex("""(\w+)="([^"]*)"(?:,|$)""")]
    private static partial Regex Part();
}
