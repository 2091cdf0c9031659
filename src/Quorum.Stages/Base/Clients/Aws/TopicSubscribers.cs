using System.Xml.Linq;
using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Base.Clients.Aws;

/// <param name="Name">The email address. Other subscriptions show only their protocol, because a webhook URL is a secret.</param>
internal sealed record Subscriber(string Name, bool IsConfirmed);

/// <summary>Reads who is subscribed to an SNS topic.</summary>
internal static class TopicSubscribers
{
    private const string Service = "sns", Operation = "ListSubscriptionsByTopic", ApiVersion = "2010-03-31";

    /// <summary>Lists all subscribers of the topic. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
    public static Task<List<Subscriber>> ReadAsync(AwsClients aws, string topic, CancellationToken cancellation) =>
        AwsFailures.Classify($"{Service}:{Operation}", () => QueryAsync(aws, topic, cancellation), cancellation);

    private static async Task<List<Subscriber>> QueryAsync(AwsClients aws, string topic, CancellationToken cancellation)
    {
        using var http = aws.SigningClient(Service);
        var fields = new Dictionary<string, string>
        {
            ["Action"] = Operation,
            ["Version"] = ApiVersion,
            ["TopicArn"] = topic,
        };
        var subscribers = new List<Subscriber>();
        while (true)
        {
            using var form = new FormUrlEncodedContent(fields);
            var page = await PostAsync(http, form, "SNS", $"{Operation}Result", cancellation);
            var listed = Find(page, "Subscriptions")?.Elements() ?? [];
            subscribers.AddRange(listed.Select(Read).OfType<Subscriber>());
            if (Find(page, "NextToken")?.Value is not { Length: > 0 } next) return subscribers;

            fields["NextToken"] = next;
        }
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
