using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Cluster.Expiry;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Alarms;

namespace Quorum.Alarms;

/// <summary>Who gets the messages of a topic, and who should.</summary>
/// <param name="Wanted">The addresses of <c>alarmEmails</c>. A team's own topic has none.</param>
internal sealed record AlarmAudience(IReadOnlyList<string> Wanted, IReadOnlyList<Subscriber> Subscribers)
{
    public static Remedy Remedy =>
        $"Open the link in the mail from AWS Notifications ({Advice.Docs("alarms")}). An address that is not "
        + $"subscribed gets a new one from {Advice.ProvisionInfra}";

    public IReadOnlyList<string> Reached => [.. Subscribers.Where(each => each.IsConfirmed).Select(each => each.Name)];

    public IReadOnlyList<string> Problems => [.. NotReached.Select(WhyNotReached)];

    /// <summary>Every mail has a link that ends its subscription, and AWS tells nobody else when it is opened.</summary>
    public IReadOnlyList<Ending> Endings => [.. NotReached.Select(EndingOf)];

    private IEnumerable<string> NotReached => Wanted.Except(Reached, StringComparer.OrdinalIgnoreCase);

    public static async Task<AlarmAudience> ReadAsync(
        AwsClients aws, InfraConfig config, string topic, CancellationToken cancellation)
    {
        var wanted = topic == AlarmTopic.Arn(config) ? config.AlarmEmails : [];
        return new(wanted, await TopicSubscribers.ReadAsync(aws, topic, cancellation));
    }

    private bool IsListed(string address) =>
        Subscribers.Any(each => each.Name.Equals(address, StringComparison.OrdinalIgnoreCase));

    private Ending EndingOf(string address)
    {
        const string confirm = "open the link in the mail from AWS Notifications";
        Remedy subscribe = $"{Advice.ProvisionInfra}, then {confirm}; or take the address out of alarmEmails";
        var renewal = IsListed(address) ? confirm : subscribe;
        return new("alarm-mail", "the alarms' mail", At: null, renewal) { Why = WhyNotReached(address) };
    }

    private string WhyNotReached(string address) =>
        IsListed(address)
            ? $"{address} has not confirmed its subscription"
            : $"{address} is not subscribed";
}
