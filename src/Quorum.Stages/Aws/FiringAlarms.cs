using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Amazon;
using Amazon.Runtime;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Aws;

/// <summary>
/// What CloudWatch's alarms of the cluster say now. One call does without the SDK's package, which a feed may lack.
/// </summary>
internal static class FiringAlarms
{
    private const string Service = "monitoring", Target = "GraniteServiceVersion20100801.DescribeAlarms";

    /// <summary>As many as CloudWatch tells at once. Nobody reads more.</summary>
    private const int Most = 100;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <returns>The first line of each, which names the page that helps; empty when none fires.</returns>
    public static Task<IReadOnlyList<string>> ReadAsync(QuorumSettings settings, CancellationToken cancellation) =>
        AwsFailures.Classify<IReadOnlyList<string>>("cloudwatch:DescribeAlarms", async () =>
    {
        using var http = settings.Cloud == CloudKind.Local
            ? new LocalAccessKey(settings.LocalKeyFile).Client(settings.Region, Service)
            : new HttpClient(new SigningHandler(new UserCredentials(), settings.Region, Service)
            {
                InnerHandler = new SocketsHttpHandler(),
            });
        http.Timeout = Limit;
        var asked = new JsonObject { ["AlarmNamePrefix"] = $"{settings.ClusterName}/", ["StateValue"] = "ALARM", ["MaxRecords"] = Most };
        using var request = new HttpRequestMessage(HttpMethod.Post, Endpoint(settings))
        {
            Content = new StringContent(asked.ToJsonString(), new MediaTypeHeaderValue("application/x-amz-json-1.0")),
        };
        request.Headers.Add("X-Amz-Target", Target);
        using var answer = await http.SendAsync(request, cancellation);
        var text = await answer.Content.ReadAsStringAsync(cancellation);
        // From a proxy, say.
        if (!text.StartsWith('{')) throw new AmazonClientException($"HTTP {(int)answer.StatusCode} without an answer of CloudWatch's");
        var json = JsonNode.Parse(text)!;
        return answer.IsSuccessStatusCode
            ? [.. json["MetricAlarms"]!.AsArray().Select(alarm => Say(alarm!)).Distinct().Order(StringComparer.Ordinal)]
            : throw new AmazonServiceException($"{json["message"] ?? json["Message"]}")
            {
                ErrorCode = $"{json["__type"]}".Split('#')[^1],
                StatusCode = answer.StatusCode,
            };
    }, cancellation);

    // Who is silent raises all of its alarms, and nothing of what they say is known then.
    private static string Say(JsonNode alarm) =>
        $"{alarm["StateReason"]}".Contains("no datapoints were received", StringComparison.Ordinal)
            ? $"{$"{alarm["AlarmName"]}".Split('/')[^2]} is silent: {Advice.Docs("alarms")}"
            : $"{alarm["AlarmDescription"]}".Split('\n')[0];

    private static string Endpoint(QuorumSettings settings)
    {
        if (settings.Cloud == CloudKind.Local) return settings.LocalEndpoint;
        var region = RegionEndpoint.GetBySystemName(settings.Region);
        return Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL")
            ?? $"https://{Service}.{region.SystemName}.{region.PartitionDnsSuffix}";
    }
}
