using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Expiry;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Alarms;

namespace Quorum.Features.Alarms;

/// <summary>The actual and the expected subscribers of an SNS topic.</summary>
/// <param name="ConfiguredEmails">The addresses in <c>alarmEmails</c>. Empty for a topic that the team manages itself.</param>
internal sealed record AlarmRecipients(IReadOnlyList<string> ConfiguredEmails, IReadOnlyList<Subscriber> Subscribers)
{
    public static Remedy Remedy =>
        $"If a subscription is unconfirmed, open the link in its confirmation mail ({Advice.Docs("alarms")}). "
        + $"If a configured topic is not notified, or a configured address is not subscribed, run {Advice.ProvisionInfra}";

    /// <summary>The folder to which the embedded AWS writes its mails. It is null on AWS.</summary>
    public string? MailFolder { get; init; }

    public IReadOnlyList<string> ConfirmedRecipients => [.. Subscribers.Where(each => each.IsConfirmed).Select(each => each.Name)];

    public IReadOnlyList<string> Problems => [.. UnreachedEmails.Select(WhyNotReached)];

    /// <summary>
    /// A warning for each configured email address that is unsubscribed or unconfirmed, and therefore gets no alarms. These warnings have
    /// no date, but are listed with the expiry warnings.
    /// </summary>
    public IReadOnlyList<ExpiringItem> Warnings => [.. UnreachedEmails.Select(WarningFor)];

    private IEnumerable<string> UnreachedEmails => ConfiguredEmails.Except(ConfirmedRecipients, StringComparer.OrdinalIgnoreCase);

    public static async Task<AlarmRecipients> ReadAsync(
        AwsClients aws, InfraConfig config, string topic, CancellationToken cancellation)
    {
        var configuredEmails = topic == AlarmTopic.Arn(config) ? config.AlarmEmails : [];
        return new(configuredEmails, await TopicSubscribers.ReadAsync(aws, topic, cancellation));
    }

    private bool HasSubscription(string address) =>
        Subscribers.Any(each => each.Name.Equals(address, StringComparison.OrdinalIgnoreCase));

    private ExpiringItem WarningFor(string address)
    {
        var confirmHint = $"open the link in the mail {(MailFolder is null ? "from AWS Notifications" : $"in the folder {MailFolder}")}";
        Remedy subscribeAdvice =
            $"run {Advice.ProvisionInfra}, then {confirmHint}; or remove the address from \"alarmEmails\" in InfraOptions";
        var remedy = HasSubscription(address) ? confirmHint : subscribeAdvice;
        return new("alarm-mail", "the email subscription to the alarms", At: null, remedy) { Why = WhyNotReached(address) };
    }

    private string WhyNotReached(string address) =>
        HasSubscription(address)
            ? $"{address} has not confirmed its subscription"
            : $"{address} is not subscribed";
}
