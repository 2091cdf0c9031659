using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Kibana;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Certificates;

/// <summary>
/// Recovers a cluster whose certificates have expired. It issues valid certificates and restarts all affected slots together, because a
/// node that restarted alone could not join the others. The cluster does not need to be reachable.
/// </summary>
internal sealed record RenewCertificatesCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override bool StopsNodes => true;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await LostParameterAdvice.RequireSlotParametersAsync(run.Context, run.Cancellation);

        var renewal = cluster.Renewal(run.Progress);
        var before = await renewal.CorrectDatesAsync(run.Cancellation) ?? throw NoCertificatesError();
        var expired = await FindExpiredSlotsAsync(cluster, before, run.Cancellation);
        if (expired.IsEmpty && run.Work.Resumed is null) return NothingExpired(before);

        var casBefore = await ReadPublishedCasAsync(cluster, run.Cancellation);
        var source = run.Settings.Infra.HttpsCertificate;
        if (before.HasHttpsExpired)
            await cluster.Secrets.Https.ApplyAsync(source, clientsRestarted: false, run.Cancellation, hasExpired: true);

        var currentDates = await cluster.Certificates.ReadAsync(run.Cancellation) ?? before;
        var renewedDates = await renewal.ReissueExpiredAsync(currentDates, run.Cancellation);

        var slots = new SlotStartStop(run, cluster);
        var revisions = renewedDates.HasHttpsExpired
            ? await cluster.Site.WithPresentCertificatesAsync(renewedDates.State, run.Cancellation)
            : null;
        await slots.StopAsync(expired);
        var slotsToStart = expired | await slots.FindStoppedAsync();
        await slots.StartAsync(slotsToStart, revisions);

        var restarted = slotsToStart.IsEmpty ? "no slot had to restart" : $"restarted {cluster.PresentGoal.Names(slotsToStart)}";
        var outcome = StageOutcome.Changed(Name, $"{restarted}; {ValidUntil(renewedDates.Signing.Ends)}");
        cluster.ForgetLogins();
        outcome = await new SynonymReload(cluster).AddToAsync(outcome, run.Cancellation);

        var clientsMayLackCa = run.Work.Resumed is not null || casBefore != await ReadPublishedCasAsync(cluster, run.Cancellation);

        // The certificates may have been signed by an unfinished rotation's new CA, which the applications may not trust yet.
        var material = cluster.Secrets.Material;
        clientsMayLackCa |= renewedDates.State.Step == RotationStep.Trust
            && !await material.HasCaKeyAsync(renewedDates.State, run.Cancellation);
        return (clientsMayLackCa ? WithCaChangeWarning(outcome, cluster) : outcome).Advising(Advice.Status);
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var dates = await cluster.Certificates.ReadAsync(run.Cancellation) ?? throw NoCertificatesError();
        var expired = await FindExpiredSlotsAsync(cluster, dates, run.Cancellation);
        if (expired.IsEmpty) return NothingExpired(dates);

        var names = cluster.PresentGoal.Names(expired);
        return StageOutcome.Planned(Name, $"would issue valid certificates, and restart {names} at the same time");
    }

    private static string ValidUntil(DateTimeOffset expires) =>
        $"the nodes' certificates are valid until {ExpiringItem.FormatDate(expires)}";

    private static StageException NoCertificatesError() =>
        new("This cluster has no certificates to renew.", $"create the cluster first with {Advice.Deploy}");

    private static async Task<SlotSet> FindExpiredSlotsAsync(
        ProvisionedCluster cluster, CertificateDates dates, CancellationToken cancellation)
    {
        var names = dates.ExpiredSlots;

        // Also test a real connection. If somebody replaced a certificate in SSM manually, a running node may still use the expired one.
        if (names is [] && await IsRefusedAsExpiredAsync(cluster, cancellation))
            names = [.. dates.Slots.Select(slot => slot.Slot)];

        var goal = cluster.PresentGoal;
        return goal.All.Where(slot => names.Contains(goal.Slots[slot].Name));
    }

    private static async Task<bool> IsRefusedAsExpiredAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        try
        {
            return await cluster.WhyAwayAsync(cancellation) is { } why && CertificateCheck.ReportsExpiry(why);
        }
        catch (ElasticsearchException)
        {
            // If the node rejected the login, the TLS handshake succeeded, so its certificate is valid.
            return false;
        }
    }

    private static Task<string?> ReadPublishedCasAsync(ProvisionedCluster cluster, CancellationToken cancellation) =>
        cluster.Secrets.Store.ReadAsync(cluster.Secrets.Names.TrustedCas, cancellation);

    private static StageOutcome WithCaChangeWarning(StageOutcome outcome, ProvisionedCluster cluster)
    {
        outcome = outcome.Warn("the CA certificate may have changed: restart the applications that use this cluster, "
            + "so that they reload the CA from the SSM parameter ca-certificate");
        return cluster.Kibana is null ? outcome : outcome.Advising($"to restart Kibana with the new CA, run {Advice.Deploy}");
    }

    private StageOutcome NothingExpired(CertificateDates dates)
    {
        var outcome = StageOutcome.Unchanged(Name, $"nothing has expired, so nothing was renewed; {ValidUntil(dates.NodesExpiry)}");
        return outcome.Advising(
            $"routine renewal is due from {ExpiringItem.FormatDate(dates.NodesDueFrom)}, and needs no outage: "
                + $"on or after that day, run {Advice.Deploy}");
    }
}
