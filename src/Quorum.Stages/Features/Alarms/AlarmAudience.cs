using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Alarms;

namespace Quorum.Features.Alarms;

/// <summary>Who gets the messages of a topic, and who should.</summary>
/// <param name="Wanted">The addresses of <c>alarmEmails</c>. A team's own topic has none.</param>
internal sealed record AlarmAudience(IReadOnlyList<string> Wanted, IReadOnlyList<Subscriber> Subscribers)
{
    public static Remedy Remedy =>
        $"Open the link in the mail from AWS Notifications ({Advice.Docs("alarms")}). An address that is not "
        + $"subscribed gets a new one from {Advice.ProvisionInfra}";

    public IReadOnlyList<string> Reached => [.. Subscribers.Where(each => each.IsConfirmed).Select(each => each.Name)];

    public IReadOnlyList<string> Problems =>
        [.. Wanted.Except(Reached, StringComparer.OrdinalIgnoreCase).Select(WhyNotReached)];

    public static async Task<AlarmAudience> ReadAsync(
        AwsClients aws, InfraConfig config, string topic, CancellationToken cancellation)
    {
        var wanted = topic == AlarmTopic.Arn(config) ? config.AlarmEmails : [];
        return new(wanted, await TopicSubscribers.ReadAsync(aws, topic, cancellation));
    }

    private string WhyNotReached(string address) =>
        Subscribers.Any(each => each.Name.Equals(address, StringComparison.OrdinalIgnoreCase))
            ? $"{address} has not confirmed its subscription"
            : $"{address} is not subscribed";
}
