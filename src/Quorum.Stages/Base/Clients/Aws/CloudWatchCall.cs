using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws;

/// <summary>Sends a request to CloudWatch without the SDK's package, which a NuGet feed may lack.</summary>
internal static class CloudWatchCall
{
    private const string Service = "monitoring";
    private const string TargetPrefix = "GraniteServiceVersion20100801";

    /// <summary>Sends one request. It throws the same exceptions as <see cref="AwsFailures.Classify"/>.</summary>
    public static async Task<JsonNode> SendAsync(
        QuorumSettings settings, IClock clock, string operation, JsonObject request, CancellationToken cancellation)
    {
        using var aws = new AwsClients(settings, clock);
        return await SendAsync(aws.SigningClient, operation, request, cancellation);
    }

    /// <summary>Sends one request with the credentials of a run's clients.</summary>
    public static Task<JsonNode> SendAsync(
        Func<string, HttpClient> createSignedClient, string operation, JsonObject request, CancellationToken cancellation) =>
        AwsFailures.Classify(
            $"cloudwatch:{operation}", () => PostAsync(createSignedClient, operation, request, cancellation), cancellation);

    private static async Task<JsonNode> PostAsync(
        Func<string, HttpClient> createSignedClient, string operation, JsonObject request, CancellationToken cancellation)
    {
        using var http = createSignedClient(Service);
        return await JsonCall.PostAsync(http, new("CloudWatch", TargetPrefix, "1.0"), operation, request, cancellation);
    }
}
