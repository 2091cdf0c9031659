using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Quorum.Settings;

namespace Quorum.Aws;

/// <summary>One request to CloudWatch. Our two calls do without the SDK's package, which a feed may lack.</summary>
internal static class CloudWatchCall
{
    private const string Service = "monitoring", Target = "GraniteServiceVersion20100801";

    /// <summary>Fails as <see cref="AwsFailures.Classify"/> does.</summary>
    public static Task<JsonNode> SendAsync(QuorumSettings settings, string operation, JsonObject asked, CancellationToken cancellation) =>
        AwsFailures.Classify($"cloudwatch:{operation}", async () =>
    {
        using var aws = new AwsClients(settings);
        using var http = aws.Signed(Service);
        using var request = new HttpRequestMessage(HttpMethod.Post, "")
        {
            Content = new StringContent(asked.ToJsonString(), new MediaTypeHeaderValue("application/x-amz-json-1.0")),
        };
        request.Headers.Add("X-Amz-Target", $"{Target}.{operation}");
        using var answer = await http.SendAsync(request, cancellation);
        var text = await answer.Content.ReadAsStringAsync(cancellation);
        // From a proxy, say.
        if (!text.StartsWith('{')) throw new AmazonClientException($"HTTP {(int)answer.StatusCode} without an answer of CloudWatch's");
        var json = JsonNode.Parse(text)!;
        return answer.IsSuccessStatusCode
            ? json
            : throw new AmazonServiceException($"{json["message"] ?? json["Message"]}")
            {
                ErrorCode = $"{json["__type"]}".Split('#')[^1],
                StatusCode = answer.StatusCode,
            };
    }, cancellation);
}
