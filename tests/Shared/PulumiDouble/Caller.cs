using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Quorum.Base.Clients.Aws;

namespace Quorum.PulumiDouble;

/// <summary>The embedded AWS that <c>AWS_ENDPOINT_URL</c> names, asked with the keys of the environment or its profile.</summary>
internal static class Caller
{
    public const string Account = "000000000000";

    public static string Region => Variable("AWS_REGION");

    public static string Endpoint => Variable("AWS_ENDPOINT_URL").TrimEnd('/');

    /// <exception cref="CliException">The caller may not.</exception>
    public static async Task RequireAsync(string action, string resource, JsonObject? context = null)
    {
        var asked = new JsonObject { ["action"] = action, ["resource"] = resource, ["context"] = context };
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{Endpoint}/") { Content = new StringContent(asked.ToJsonString()) };
        request.Headers.Add("X-Amz-Target", "QuorumRights.Check");
        using var http = LocalAccessKey.Client(Credentials(), Region, "rights");
        await SendAsync(http, request);
    }

    private static AWSCredentials Credentials()
    {
        var hasKey = Environment.GetEnvironmentVariable("AWS_ACCESS_KEY_ID") is { Length: > 0 };
        if (!hasKey && new CredentialProfileStoreChain().TryGetAWSCredentials(Variable("AWS_PROFILE"), out var ofProfile)) return ofProfile;

        var (key, secret) = (Variable("AWS_ACCESS_KEY_ID"), Variable("AWS_SECRET_ACCESS_KEY"));
        return Environment.GetEnvironmentVariable("AWS_SESSION_TOKEN") is { Length: > 0 } token
            ? new SessionAWSCredentials(key, secret, token)
            : new BasicAWSCredentials(key, secret);
    }

    private static async Task SendAsync(HttpClient http, HttpRequestMessage request)
    {
        using var answer = await http.SendAsync(request);
        if (!answer.IsSuccessStatusCode) throw new CliException(await answer.Content.ReadAsStringAsync());
    }

    private static string Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : throw new CliException($"{name} is not set");
}
