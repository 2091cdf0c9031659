using System.Globalization;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <param name="ExpiresAt">When the node's own certificate expires.</param>
/// <param name="Https">The validity period of the team's HTTPS certificate on port 9200, or null if the node has none.</param>
internal sealed record SlotCertificates(string Slot, DateTimeOffset ExpiresAt, CertificateValidity? Https)
{
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>True if a CA rotation is installing new node certificates, and this slot still has its old certificate.</summary>
    public bool HasFormerGeneration { get; init; }
}

/// <summary>Reports when the cluster's certificates expire and what a deployment must renew. It changes nothing.</summary>
/// <param name="Slots">The slots that have a service.</param>
internal sealed record CertificateDates(
    DateTimeOffset Now, TlsState State, SigningDates Signing, CertificateValidity Ca, IReadOnlyList<SlotCertificates> Slots)
{
    /// <summary>Every certificate is renewed in the last third of its validity period.</summary>
    public const int RenewalWindowDivisor = 3;

    /// <summary>The minimum age at which a roll renews the certificates, so that frequent rolls do not write to SSM each time.</summary>
    private static readonly TimeSpan MinRenewalAge = CertificateAuthority.NodeValidity / 12;

    /// <summary>Why the team's HTTPS certificate could not be read. Null if it was read, or if there is none.</summary>
    public string? HttpsReadError { get; init; }

    /// <summary>
    /// The dates of the old node certificates while a CA rotation installs new ones, and otherwise null. A slot that is rolled back uses
    /// its old certificate again.
    /// </summary>
    public SigningDates? FormerSigning { get; init; }

    public int Generation => State.Certificates;

    public int FormerGeneration => Generation - 1;

    /// <summary>The earliest expiry of any certificate that a node uses now, or could load during a roll or a rollback.</summary>
    public DateTimeOffset FirstExpiry => new[] { NodesExpiry, Https?.Ends, FormerSigning?.Ends }.Min()!.Value;

    public DateTimeOffset NodesExpiry => Slots.Select(slot => slot.ExpiresAt).Append(Signing.Ends).Min();

    public DateTimeOffset NodesDueFrom => NodesExpiry - (CertificateAuthority.NodeValidity / RenewalWindowDivisor);

    public DateTimeOffset CaDueFrom => DueFrom(Ca.Ends);

    public CertificateValidity? Https => Slots.Select(slot => slot.Https).OfType<CertificateValidity>().MinBy(validity => validity.Ends);

    public bool AreNodesDue => Slots.Count > 0 && NodesDueFrom <= Now;

    public bool IsCaDue => CaDueFrom <= Now;

    /// <summary>The certificates in SSM are old enough to be signed again before a roll.</summary>
    public bool MayRenewEarly => Signing.Ends < Now + CertificateAuthority.NodeValidity - MinRenewalAge;

    public bool HasHttpsExpired => Https?.Ends <= Now;

    /// <summary>The slots whose node certificate or HTTPS certificate has expired.</summary>
    public IReadOnlyList<string> ExpiredSlots =>
        [.. Slots.Where(slot => slot.ExpiresAt <= Now || slot.Https?.Ends <= Now).Select(slot => slot.Slot)];

    /// <summary>Describes which certificates have expired and when. Null if none has expired.</summary>
    public string? ExpiredDescription
    {
        get
        {
            if (ExpiredSlots is []) return null;

            (string What, DateTimeOffset? Ends)[] all =
                [("the nodes' certificates", NodesExpiry), ("the CA", Ca.Ends), ("your HTTPS certificate", Https?.Ends)];
            var expired = all.Where(each => each.Ends <= Now);
            return string.Join("; ", expired.Select(each => $"{each.What} expired on {ExpiringItem.FormatDate(each.Ends!.Value)}"));
        }
    }

    /// <summary>
    /// The timestamp that the next deployment puts on the task definitions as a label. It changes when the certificates are due for
    /// renewal, which makes every slot restart and load its new certificate.
    /// </summary>
    public string? NextRenewalLabel => AreNodesDue ? RenewalLabelOf(MayRenewEarly ? Now : Signing.At) : State.Renewal;

    public static DateTimeOffset DueFrom(DateTimeOffset caExpires) => caExpires - (CertificateAuthority.CaValidity / RenewalWindowDivisor);

    /// <summary>Returns new content for the SSM parameter <c>tls/state</c>, with the dates of the given certificates.</summary>
    public TlsState StateWithDatesOf(CertificateValidity stored, int generation)
    {
        var isPrevious = generation == FormerGeneration;
        var taskStartTimes = Slots.Where(slot => slot.HasFormerGeneration == isPrevious).Select(slot => slot.StartedAt).ToList();
        return isPrevious
            ? State with { FormerSigned = FormerSigning!.AfterRenewal(stored, taskStartTimes) }
            : State with { Signed = Signing.AfterRenewal(stored, taskStartTimes) };
    }

    /// <summary>Returns the lines that describe certificate renewals in a plan.</summary>
    /// <param name="restartsSlots">Whether the deployment restarts any slot.</param>
    public IEnumerable<string> PlanLines(bool restartsSlots)
    {
        if (IsCaDue)
            yield return $"extend the CA, which would otherwise expire on {ExpiringItem.FormatDate(Ca.Ends)}; "
                + "no node restarts for this, only Kibana (if the cluster has Kibana)";

        if (AreNodesDue)
            yield return $"renew the nodes' certificates, which expire on {ExpiringItem.FormatDate(NodesExpiry)}; the CA stays the same";
        else if (restartsSlots && MayRenewEarly)
            yield return "the slots that restart also get renewed certificates from the same CA";
    }

    /// <returns>Null when nothing has expired.</returns>
    public StageException? RefusalIfExpired()
    {
        if (ExpiredDescription is not { } expired) return null;

        var why = $"No slot was touched, because {expired}. A roll needs valid certificates to reach the nodes and let them rejoin.";
        return new(why, CertificateExpiries.AdviceAfterExpiry(this));
    }

    private static string RenewalLabelOf(DateTimeOffset time) => time.UtcDateTime.ToString("s", CultureInfo.InvariantCulture);
}
