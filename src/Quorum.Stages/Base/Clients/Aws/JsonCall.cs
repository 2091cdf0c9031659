using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Amazon.Runtime;

namespace Quorum.Base.Clients.Aws;

/// <param name="Name">The service's name as it appears in error messages.</param>
internal sealed record JsonService(string Name, string TargetPrefix, string JsonVersion);

/// <summary>Calls AWS's JSON APIs directly, to avoid depending on SDK packages that a NuGet feed may lack.</summary>
internal static class JsonCall
{
    public static async Task<JsonNode> PostAsync(
        HttpClient http, JsonService service, string operation, JsonObject body, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "")
        {
            Content = new StringContent(body.ToJsonString(), new MediaTypeHeaderValue($"application/x-amz-json-{service.JsonVersion}")),
        };
        request.Headers.Add("X-Amz-Target", $"{service.TargetPrefix}.{operation}");

        using var response = await http.SendAsync(request, cancellation);
        var text = await response.Content.ReadAsStringAsync(cancellation);

        // An operation without a result has no body.
        if (response.IsSuccessStatusCode && operation == "SetAlarmState") return new JsonObject();

        // The response may not come from AWS. A proxy, for example, returns its own error page.
        if (!text.StartsWith('{'))
            throw new AmazonClientException($"received HTTP {(int)response.StatusCode}, but the response is not from {service.Name}");

        var json = JsonNode.Parse(text)!;
        if (response.IsSuccessStatusCode) return json;

        throw new AmazonServiceException($"{json["message"] ?? json["Message"]}")
        {
            ErrorCode = $"{json["__type"]}".Split('#')[^1],
            StatusCode = response.StatusCode,
        };
    }
}
