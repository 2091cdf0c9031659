using System.Xml.Linq;
using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Base.Clients.Aws;

/// <param name="Name">The email address. Other subscriptions show only their protocol, because a webhook URL is a secret.</param>
internal sealed record Subscriber(string Name, bool IsConfirmed);

/// <summary>Reads who is subscribed to an SNS topic.</summary>
internal static class TopicSubscribers
{
    private const string Operation = "ListSubscriptionsByTopic";

    /// <summary>Lists all subscribers of the topic. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
    public static Task<List<Subscriber>> ReadAsync(AwsClients aws, string topic, CancellationToken cancellation) =>
        AwsFailures.Classify($"sns:{Operation}", () => QueryAsync(aws, topic, cancellation), cancellation);

    private static async Task<List<Subscriber>> QueryAsync(AwsClients aws, string topic, CancellationToken cancellation)
    {
        using var http = aws.SigningClient(QueryApi.Sns.Service);
        var pages = await QueryApi.Sns.PagesAsync(http, Operation, [new("TopicArn", topic)], $"{Operation}Result", cancellation);
        return [.. pages.SelectMany(page => Find(page, "Subscriptions")?.Elements() ?? []).Select(Read).OfType<Subscriber>()];
    }

    /// <returns>Null for a deleted subscription, which SNS continues to list for a while.</returns>
    private static Subscriber? Read(XElement subscription)
    {
        var arn = Find(subscription, "SubscriptionArn")?.Value ?? "";
        if (arn == "Deleted") return null;

        var protocol = Find(subscription, "Protocol")?.Value;
        var address = protocol == "email" ? Find(subscription, "Endpoint")?.Value : null;
        return new(address ?? $"a subscriber with protocol {protocol}", arn.StartsWith("arn:", StringComparison.Ordinal));
    }
}
