using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Quorum.Aws;
using Quorum.Settings;

namespace Quorum.Clients.Aws;

/// <summary>Sends a request to CloudWatch without the SDK's package, which a NuGet feed may lack.</summary>
internal static class CloudWatchCall
{
    private const string Service = "monitoring";
    private const string Target = "GraniteServiceVersion20100801";

    /// <summary>Sends one request. It fails as <see cref="AwsFailures.Classify"/> does.</summary>
    public static async Task<JsonNode> SendAsync(
        QuorumSettings settings, string operation, JsonObject asked, CancellationToken cancellation)
    {
        using var aws = new AwsClients(settings);
        return await SendAsync(aws, operation, asked, cancellation);
    }

    /// <summary>Sends one request with the credentials of these clients.</summary>
    public static Task<JsonNode> SendAsync(
        AwsClients aws, string operation, JsonObject asked, CancellationToken cancellation) =>
        AwsFailures.Classify(
            $"cloudwatch:{operation}", () => PostAsync(aws, operation, asked, cancellation), cancellation);

    private static async Task<JsonNode> PostAsync(
        AwsClients aws, string operation, JsonObject asked, CancellationToken cancellation)
    {
        using var http = aws.Signed(Service);
        using var request = new HttpRequestMessage(HttpMethod.Post, "")
        {
            Content = new StringContent(asked.ToJsonString(), new MediaTypeHeaderValue("application/x-amz-json-1.0")),
        };
        request.Headers.Add("X-Amz-Target", $"{Target}.{operation}");

        using var answer = await http.SendAsync(request, cancellation);
        var text = await answer.Content.ReadAsStringAsync(cancellation);

        // An operation without a result has no body.
        if (answer.IsSuccessStatusCode && operation == "SetAlarmState") return new JsonObject();

        // A proxy, for example, answers with a page of its own.
        if (!text.StartsWith('{'))
            throw new AmazonClientException($"HTTP {(int)answer.StatusCode} without an answer of CloudWatch's");

        var json = JsonNode.Parse(text)!;
        if (answer.IsSuccessStatusCode) return json;

        throw new AmazonServiceException($"{json["message"] ?? json["Message"]}")
        {
            ErrorCode = $"{json["__type"]}".Split('#')[^1],
            StatusCode = answer.StatusCode,
        };
    }
}
