using System.Globalization;
using Quorum.Cluster.Expiry;
using Quorum.Cluster.Security;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <param name="Ends">The end of the node's own certificate.</param>
/// <param name="Https">The life of the team's certificate on its port 9200; null when it has none.</param>
internal sealed record SlotCertificates(string Slot, DateTimeOffset Ends, CertificateLife? Https)
{
    public DateTimeOffset? Started { get; init; }

    /// <summary>The second roll of a rotation has not reached it.</summary>
    public bool HasFormerGeneration { get; init; }
}

/// <summary>Says when the cluster's certificates end, and what that asks of a deployment. It changes nothing.</summary>
/// <param name="Slots">The slots that have a service.</param>
internal sealed record CertificateLives(
    DateTimeOffset Now, TlsState State, Signing Signed, CertificateLife Ca, IReadOnlyList<SlotCertificates> Slots)
{
    /// <summary>Everything is renewed in the last third of its life.</summary>
    public const int Parts = 3;

    /// <summary>Younger certificates are not signed again, so that frequent rolls do not write to SSM each time.</summary>
    private static readonly TimeSpan Fresh = CertificateAuthority.NodeValidity / 12;

    /// <summary>Why the life of the team's certificate is not known; null when it is, or when there is none.</summary>
    public string? WhyHttpsIsUnread { get; init; }

    /// <summary>The dates of the former generation, to which a slot can go back. It is null outside a rotation's second roll.</summary>
    public Signing? FormerSigned { get; init; }

    public int Generation => State.Certificates;

    public int FormerGeneration => Generation - 1;

    /// <summary>Until then every node, and every revision that a roll may start, has a valid certificate.</summary>
    public DateTimeOffset FirstEnd => new[] { NodesEnd, Https?.Ends, FormerSigned?.Ends }.Min()!.Value;

    public DateTimeOffset NodesEnd => Slots.Select(slot => slot.Ends).Append(Signed.Ends).Min();

    public DateTimeOffset NodesDueFrom => NodesEnd - (CertificateAuthority.NodeValidity / Parts);

    public DateTimeOffset CaDueFrom => DueFrom(Ca.Ends);

    public CertificateLife? Https => Slots.Select(slot => slot.Https).OfType<CertificateLife>().MinBy(life => life.Ends);

    public bool AreNodesDue => Slots.Count > 0 && NodesDueFrom <= Now;

    public bool IsCaDue => CaDueFrom <= Now;

    /// <summary>The certificates in SSM are old enough to be signed again before a roll.</summary>
    public bool AreStale => Signed.Ends < Now + CertificateAuthority.NodeValidity - Fresh;

    public bool HasHttpsExpired => Https?.Ends <= Now;

    /// <summary>The slots that no client accepts, or that no other node does.</summary>
    public IReadOnlyList<string> ExpiredSlots =>
        [.. Slots.Where(slot => slot.Ends <= Now || slot.Https?.Ends <= Now).Select(slot => slot.Slot)];

    /// <summary>Says what has expired, and when. It is null when nothing has.</summary>
    public string? Expired
    {
        get
        {
            if (ExpiredSlots is []) return null;

            (string What, DateTimeOffset? Ends)[] all =
                [("the nodes' certificates", NodesEnd), ("the CA", Ca.Ends), ("your HTTPS certificate", Https?.Ends)];
            var expired = all.Where(each => each.Ends <= Now);
            return string.Join("; ", expired.Select(each => $"{each.What} expired on {Ending.Day(each.Ends!.Value)}"));
        }
    }

    /// <summary>The value of <see cref="TlsState.Renewal"/> with which a deployment would roll.</summary>
    public string? NextRenewal => AreNodesDue ? Label(AreStale ? Now : Signed.At) : State.Renewal;

    public static DateTimeOffset DueFrom(DateTimeOffset caEnds) => caEnds - (CertificateAuthority.CaValidity / Parts);

    /// <summary>Returns the state that says that these certificates are now in SSM.</summary>
    public TlsState With(CertificateLife stored, int generation)
    {
        var isFormer = generation == FormerGeneration;
        var starts = Slots.Where(slot => slot.HasFormerGeneration == isFormer).Select(slot => slot.Started).ToList();
        return isFormer
            ? State with { FormerSigned = FormerSigned!.Then(stored, starts) }
            : State with { Signed = Signed.Then(stored, starts) };
    }

    /// <summary>Returns the lines of a plan.</summary>
    /// <param name="rolls">The deployment restarts a slot.</param>
    public IEnumerable<string> Planned(bool rolls)
    {
        if (IsCaDue)
            yield return $"extend the CA, which ends on {Ending.Day(Ca.Ends)}; that restarts no node, only a Kibana";

        if (AreNodesDue)
            yield return $"renew the nodes' certificates, which end on {Ending.Day(NodesEnd)}; the CA stays";
        else if (rolls && AreStale)
            yield return "the slots that restart take fresh certificates of the same CA along";
    }

    /// <returns>Null when nothing has expired.</returns>
    public StageException? Refusal()
    {
        if (Expired is not { } expired) return null;

        var why = $"No slot was touched, because {expired}. A roll needs nodes that answer and can join.";
        return new(why, CertificateEndings.WayOut(this));
    }

    private static string Label(DateTimeOffset time) => time.UtcDateTime.ToString("s", CultureInfo.InvariantCulture);
}
