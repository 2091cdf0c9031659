using Quorum.Alarms;
using Quorum.Certificates;
using Quorum.Clients.Aws;
using Quorum.Cluster.Expiry;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Alarms;
using Quorum.Logins;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Status;

/// <summary>
/// Reads the list of all that ends, with the rights of the nightly's role. It changes nothing, and a part that cannot
/// be read is named in the list.
/// </summary>
internal sealed class EndingsReader(ProvisionedCluster cluster)
{
    private readonly StageContext _context = cluster.Context;

    /// <summary>False when the cluster is known not to answer. What only it knows is then left out.</summary>
    public bool AsksCluster { get; init; } = true;

    public async Task<EndingList> ReadAsync(CancellationToken cancellation)
    {
        var lives = cluster.Certificates.ReadAsync(cancellation);
        var parts = await Task.WhenAll(
            TryAsync("the certificates", async () => await lives is { } known ? [.. CertificateEndings.Of(known)] : []),
            TryAsync("the API keys", () => KeysAsync(cancellation)),
            TryAsync("EC2's scheduled events", () => InstancesAsync(cancellation)),
            TryAsync("the alarms' mail", () => MailAsync(cancellation)),
            TryAsync("the version's support", () => VersionAsync(cancellation)));

        var all = parts.SelectMany(part => part.Found).OrderBy(ending => ending.At);
        var unread = parts.Select(part => part.Unread).OfType<string>();
        if (lives.IsCompletedSuccessfully && (await lives)?.WhyHttpsIsUnread is { } why)
            unread = unread.Append($"your HTTPS certificate could not be checked: {why}");

        return new(_context.Clock.Now, [.. all], [.. unread]);
    }

    private static async Task<(IReadOnlyList<Ending> Found, string? Unread)> TryAsync(
        string what, Func<Task<IReadOnlyList<Ending>>> read)
    {
        try
        {
            return (await read(), null);
        }
        catch (Exception failure)
            when (failure is StageException or ElasticsearchException or TransientPortException or RefusedPortException)
        {
            return ([], $"{what} could not be checked: {failure.Message}");
        }
    }

    private async Task<IReadOnlyList<Ending>> KeysAsync(CancellationToken cancellation)
    {
        if (!AsksCluster || await cluster.LoginAsync(ClusterUse.Smoke, cancellation) is null) return [];

        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        var keys = await KeyEndings.ReadAsync(client, _context.Clock.Now, cancellation);

        // A deployment makes no key by RunCommand, which would keep it in its history.
        return client.ByCommands ? [.. keys.Select(key => key with { ByDeploy = false })] : keys;
    }

    private async Task<IReadOnlyList<Ending>> InstancesAsync(CancellationToken cancellation)
    {
        var events = await ScheduledEvents.ReadAsync(_context.Aws.Ec2, cluster.Infra.ClusterName, cancellation);
        return [.. events.Select(InstanceEnding.Of)];
    }

    /// <summary>The addresses are the stack's, because one that the checkout has added was never subscribed.</summary>
    private async Task<IReadOnlyList<Ending>> MailAsync(CancellationToken cancellation)
    {
        if (cluster.Infra.AlarmEmails is not { } addresses) return [];

        var topic = AlarmTopic.Arn(_context.Settings.Infra);
        var subscribers = await TopicSubscribers.ReadAsync(_context.Aws, topic, cancellation);
        return new AlarmAudience(addresses.Split(','), subscribers).Endings;
    }

    /// <summary>The version is read from ECS, because the checkout may name one that is not deployed yet.</summary>
    private async Task<IReadOnlyList<Ending>> VersionAsync(CancellationToken cancellation)
    {
        var services = await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, cancellation);
        var oldest = services.Slots.Select(slot => slot.Version).Where(version => version.IsKnown).DefaultIfEmpty().Min();
        return VersionEnding.Of(oldest, _context.Settings.KnownVersions) is { } support ? [support] : [];
    }
}
