using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Alarms;
using Quorum.Features.Certificates;
using Quorum.Features.Logins;
using Quorum.Infra.Alarms;

namespace Quorum.Features.Status;

/// <summary>
/// Lists everything that expires, such as certificates and API keys, and reports what could not be checked. It changes nothing, and needs
/// only the permissions of the nightly workflow's IAM role.
/// </summary>
internal sealed class ExpiryReader(ProvisionedCluster cluster)
{
    private readonly StageContext _context = cluster.Context;

    /// <summary>False if the cluster is known to be unreachable. Items that must be read from the cluster are then omitted.</summary>
    public bool QueriesCluster { get; init; } = true;

    public async Task<ExpiryList> ReadAsync(CancellationToken cancellation)
    {
        var dates = cluster.Certificates.ReadAsync(cancellation);
        var parts = await Task.WhenAll(
            TryAsync("the certificates", async () => await dates is { } knownDates ? [.. CertificateExpiries.Of(knownDates)] : []),
            TryAsync("the API keys", () => ApiKeyExpiriesAsync(cancellation)),
            TryAsync("EC2's scheduled events", () => ScheduledEventsAsync(cancellation)),
            TryAsync("the alarm email subscriptions", () => EmailSubscriptionsAsync(cancellation)),
            TryAsync("the Elasticsearch version's end of support", () => EndOfSupportAsync(cancellation)));

        var all = parts.SelectMany(part => part.Found).OrderBy(expiry => expiry.At);
        var readErrors = parts.Select(part => part.ReadError).OfType<string>();
        if (dates.IsCompletedSuccessfully && (await dates)?.HttpsReadError is { } why)
            readErrors =
                readErrors.Append($"the expiry date of your HTTPS certificate (option httpsCertificate) could not be checked: {why}");

        return new(_context.Clock.Now, [.. all], [.. readErrors]) { TrustedBranch = cluster.Infra.TrustedBranch };
    }

    private static async Task<(IReadOnlyList<ExpiringItem> Found, string? ReadError)> TryAsync(
        string subject, Func<Task<IReadOnlyList<ExpiringItem>>> read)
    {
        try
        {
            return (await read(), null);
        }
        catch (Exception failure) when (failure.IsRemoteFailure)
        {
            return ([], $"{subject} could not be checked: {failure.Message}");
        }
    }

    private async Task<IReadOnlyList<ExpiringItem>> ApiKeyExpiriesAsync(CancellationToken cancellation)
    {
        if (!QueriesCluster || await cluster.LoginAsync(ClusterUse.Smoke, cancellation) is null) return [];

        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        var keys = await KeyExpiries.ReadAsync(client, _context.Clock.Now, cancellation);

        // Deploy cannot renew API keys if it reaches the cluster through SSM RunCommand, because a new key would remain in the command
        // history.
        return client.UsesRunCommand ? [.. keys.Select(key => key with { ByDeploy = false })] : keys;
    }

    private async Task<IReadOnlyList<ExpiringItem>> ScheduledEventsAsync(CancellationToken cancellation)
    {
        var events = await ScheduledEvents.ReadAsync(_context.Aws.Ec2, cluster.Infra.ClusterName, cancellation);
        return [.. events.Select(InstanceExpiry.Of)];
    }

    /// <summary>
    /// Checks the SNS subscriptions of the alarm email addresses. It takes the addresses from the deployed stack and not from the profile,
    /// because a new address is subscribed only when it is deployed.
    /// </summary>
    private async Task<IReadOnlyList<ExpiringItem>> EmailSubscriptionsAsync(CancellationToken cancellation)
    {
        if (cluster.Infra.AlarmEmails is not { } addresses) return [];

        var topic = AlarmTopic.Arn(_context.Settings.Infra);
        var subscribers = await TopicSubscribers.ReadAsync(_context.Aws, topic, cancellation);
        var mailFolder = _context.Settings.Cloud == CloudKind.Local ? $".nuke/temp/local/{_context.Settings.Profile}/mail" : null;
        return new AlarmRecipients(addresses.Split(','), subscribers) { MailFolder = mailFolder }.Warnings;
    }

    /// <summary>Returns the end-of-support date of the oldest Elasticsearch version that is deployed on any slot.</summary>
    private async Task<IReadOnlyList<ExpiringItem>> EndOfSupportAsync(CancellationToken cancellation)
    {
        var services = await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, cancellation);
        var oldest = services.Slots.Select(slot => slot.Version).Where(version => version.IsKnown).DefaultIfEmpty().Min();
        return VersionExpiry.Of(oldest, _context.Settings.KnownVersions) is { } support ? [support] : [];
    }
}
