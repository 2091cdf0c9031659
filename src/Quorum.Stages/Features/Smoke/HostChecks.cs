using System.Globalization;
using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using static Quorum.Base.Running.Finding;
using Finding = Quorum.Base.Running.Finding;

namespace Quorum.Features.Smoke;

/// <summary>Smoke checks for the nodes' hosts, certificates and snapshots, and for Elasticsearch's health report.</summary>
internal static class HostChecks
{
    /// <summary>The lowest <c>vm.max_map_count</c> that Elasticsearch's bootstrap check accepts. Quorum sets 1048576.</summary>
    private const int RequiredMapCount = 262_144;

    /// <summary>The allowed clock difference between nodes. All clocks are read with one request, at nearly the same moment.</summary>
    private static readonly TimeSpan MaxSkewBetweenNodes = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The allowed clock difference between this machine and the nodes. It leaves time for a slow request through SSM Run Command, but
    /// stays below the 5 minutes at which AWS rejects request signatures.
    /// </summary>
    private static readonly TimeSpan MaxSkewToLocalClock = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan MinCertificateValidity = TimeSpan.FromDays(30);

    public static SmokeCheck[] All =>
    [
        new("memory-locked",
            "bootstrap.memory_lock needs an unlimited memlock ulimit, which Quorum normally sets. "
                + "Check that the slot's ECS task definition has memlock -1:-1 under ulimits",
            (seen, _) => seen.Nodes.Judge(MemoryLocked)) { Settles = seen => seen.Nodes.Error is not null },
        new("max-map-count",
            $"The list of nodes could not be read, so vm.max_map_count was not checked. To find the cause, run {Advice.Status}",
            (seen, _) => seen.Nodes.Judge(MaxMapCount)) { Settles = seen => seen.Nodes.Error is not null },
        new("clock-skew",
            "Run `chronyc tracking` on the affected instance through Session Manager: its time source should be 169.254.169.123. "
                + "If all nodes agree with each other, correct this machine's clock instead",
            (seen, _) => seen.Stats.Judge(stats => ClockSkew(stats, seen.At))),
        new("tls-expiry",
            $"If https.crt is listed, first store your new certificate in the SSM parameter that httpsCertificate specifies. "
                + $"To renew the nodes' certificates in one roll, run {Advice.Deploy}; see {Advice.Docs("expired-certificate")}",
            (seen, expected) => expected.Tls
                ? Expiry(seen)
                : Skip("the cluster is reached by plain HTTP")) { Settles = seen => seen.Certificates.Error is not null },
        new("snapshot-age",
            $"To register the repository and take a verified snapshot now, run {Advice.Snapshot}; {SnapshotErrorsRemedy}",
            (seen, expected) => seen.Repositories.Judge(repositories => repositories.Count == 0
                ? Fail("no snapshot repository is registered")
                : seen.Snapshots.Judge(_ => SnapshotsInTime(SnapshotAge.Of(seen, expected.Snapshots)))))
        {
            Settles = seen => seen.Repositories.Error is not null || seen.Snapshots.Error is not null || seen.RepositoryErrors.Count > 0,
        },
        new("health-report",
            $"To see the complete report, run {Advice.To("Curl", "/_health_report")}",
            (seen, _) => seen.HealthReport.Judge(report => Of(
                [.. FailingIndicators(report, seen).Select(pair => Describe(pair.Key, pair.Value))],
                $"{report.Indicators.Count} indicators, none yellow or red"
                    + $"{(UnhealthyIndicators(report).Any() ? " except because of new shards" : "")}")))
        {
            // Do not retry this check for a full disk, a failing ILM or SLM policy, or a damaged repository. Waiting cannot fix those.
            Settles = seen => seen.HealthReport.Value is not { } report
                || UnhealthyIndicators(report).Any(pair => pair.Key is not ("disk" or "slm" or "ilm" or "repository_integrity")),
            BetterRemedy = (seen, expected) => seen.HealthReport.Value is { } report && FailingIndicators(report, seen) is [_, ..] failing
                ? string.Join("; ", failing.Select(pair => RemedyFor(pair.Key, pair.Value, seen, expected.ClusterName)).Distinct())
                : null,
        },
    ];

    private static string SnapshotErrorsRemedy => $"to see any errors of the scheduled snapshots, run {Advice.To("Curl", "/_slm/policy")}";

    private static List<KeyValuePair<string, HealthIndicator>> FailingIndicators(HealthReport report, SmokeObservation seen) =>
        [.. UnhealthyIndicators(report).Where(pair => !IsOnlyForNewShards(pair, seen)).OrderBy(pair => pair.Key, StringComparer.Ordinal)];

    private static string Describe(string name, HealthIndicator indicator)
    {
        var causes = (indicator.Diagnosis ?? []).Select(diagnosis => $" (cause: {diagnosis.Cause?.ReplaceLineEndings(" ")})");
        return $"{name} {indicator.Status.ToString().ToLowerInvariant()}: {indicator.Symptom}{string.Concat(causes)}";
    }

    private static string RemedyFor(string name, HealthIndicator indicator, SmokeObservation seen, string cluster) => name switch
    {
        "ilm" when seen.Settings.Value?.Given(LifecycleHold.FormerModeSetting) is not null && IsStopped(indicator) =>
            $"a restore has stopped ILM, and starting it may delete indices; to see what to do, run {Advice.Status}",
        "slm" or "ilm" when IsStopped(indicator) =>
            $"unless {name} was stopped on purpose, start it: {Superuser.Curl("POST", $"/_{name}/start").With("--confirm", cluster)}",
        "slm" => string.Join("; ", [SnapshotErrorsRemedy, .. RunPolicySteps(indicator, cluster)]),
        "shards_availability" or "disk" => $"to see the affected shards or disks and how to fix them, run {Advice.Status}",
        "master_is_stable" => $"to see why the master keeps changing or cannot be elected, run {Advice.Logs}",
        "shards_capacity" => $"delete indices that you no longer need, or add data nodes: {Advice.Docs("reshape")}",
        _ => $"to see what is affected and what Elasticsearch advises, run {Advice.To("Curl", $"/_health_report/{name}")}",
    };

    private static bool IsStopped(HealthIndicator indicator) =>
        indicator.Symptom?.Contains("not running", StringComparison.Ordinal) == true;

    /// <summary>Only a policy's own success resets its count of failures, so a manual snapshot does not help.</summary>
    private static IEnumerable<string> RunPolicySteps(HealthIndicator indicator, string cluster) =>
        from diagnosis in indicator.Diagnosis ?? []
        from policy in diagnosis.AffectedResources?.SlmPolicies ?? []
        let request = Superuser.Curl("POST", $"/_slm/policy/{Uri.EscapeDataString(policy)}/_execute").With("--confirm", cluster)
        select $"when the cause is fixed, run the policy {policy} now: {request}";

    private static Finding MemoryLocked(IReadOnlyList<NodeInfo> nodes)
    {
        var lockingNodes = nodes.Where(node => node.Settings.GetValueOrDefault("bootstrap.memory_lock") == "true").ToList();
        return lockingNodes.Count == 0
            ? Skip("bootstrap.memory_lock is not needed, because the EC2 instances disable swap when they boot")
            : Of(
                [
                    .. lockingNodes
                        .Where(node => node.Mlockall != true)
                        .Select(node => $"{node.Name} sets memory_lock but could not lock memory")
                ],
                $"locked on {Words.Count(lockingNodes.Count, "node")}");
    }

    // Elasticsearch does not report vm.max_map_count, but a node refuses to start if the value is too low. A running node therefore proves
    // that the value is high enough, unless it skips the bootstrap checks (for example, when it listens only on loopback).
    private static Finding MaxMapCount(IReadOnlyList<NodeInfo> nodes)
    {
        var unverifiableNode = nodes.FirstOrDefault(node =>
            node.Settings.GetValueOrDefault("discovery.type") == "single-node"
            || !IPAddress.TryParse(node.Ip, out var ip)
            || IPAddress.IsLoopback(ip));
        return unverifiableNode is null
            ? Pass($"at least {RequiredMapCount} on every node: Elasticsearch's bootstrap check passed")
            : Skip($"cannot be verified on {unverifiableNode.Name}: Elasticsearch skips its bootstrap checks "
                + "when a node listens only on loopback or uses single-node discovery");
    }

    private static Finding ClockSkew(IReadOnlyList<NodeStats> stats, DateTimeOffset now)
    {
        var clocks = stats.Where(node => node.Clock is not null).Select(node => (node.Name, Clock: node.Clock!.Value))
            .OrderBy(node => node.Clock)
            .ToList();
        if (clocks.Count == 0) return Skip("no node reported its time");
        var medianTime = clocks[clocks.Count / 2].Clock;
        var problems = clocks.Where(node => (node.Clock - medianTime).Duration() > MaxSkewBetweenNodes)
            .Select(node => $"the clock of {node.Name} is {DescribeSkew(node.Clock - medianTime)} the others")
            .ToList();
        if ((medianTime - now).Duration() > MaxSkewToLocalClock)
            problems.Add($"the clocks of the nodes are {DescribeSkew(medianTime - now)} this machine");
        var spreadSeconds = (clocks[^1].Clock - clocks[0].Clock).TotalSeconds;
        return Of(
            problems,
            string.Create(CultureInfo.InvariantCulture, $"the clocks of {clocks.Count} nodes agree within {spreadSeconds:0.#} s"));

        static string DescribeSkew(TimeSpan skew) => $"{skew.Duration().TotalSeconds:0} s {(skew > TimeSpan.Zero ? "ahead of" : "behind")}";
    }

    private static Finding Expiry(IReadOnlyList<CertificateInfo> certificates, DateTimeOffset now)
    {
        if (certificates.Count == 0) return Fail("no node reported a certificate");
        return Of(
            [
                .. certificates.Where(certificate => certificate.Expiry - now < MinValidityOf(certificate))
                    .Select(certificate =>
                        $"{certificate.Path} {(certificate.Expiry < now ? "expired" : "expires")} {certificate.Expiry:yyyy-MM-dd}"),
            ],
            $"{Words.Count(certificates.Count, "certificate")}, "
                + $"the first expires {certificates.Min(certificate => certificate.Expiry):yyyy-MM-dd}");
    }

    /// <summary>
    /// Returns how long a certificate must remain valid to pass the check. An HTTPS certificate that the team supplies fails only once it
    /// has expired, because it may be short-lived by design. ExpiryReader provides the advance warning for that certificate.
    /// </summary>
    private static TimeSpan MinValidityOf(CertificateInfo certificate) =>
        certificate.Path.EndsWith("https.crt", StringComparison.Ordinal) ? TimeSpan.Zero : MinCertificateValidity;

    private static Finding SnapshotsInTime(List<SnapshotAge> ages) =>
        Of([.. ages.Where(age => !age.IsInTime).Select(age => age.Text)], string.Join("; ", ages.Select(age => age.Text)));

    // A health indicator with the status "unknown" is not a failure. It has nothing to check, e.g. when no snapshot repository exists.
    private static IEnumerable<KeyValuePair<string, HealthIndicator>> UnhealthyIndicators(HealthReport report) =>
        report.Indicators.Where(pair => pair.Value.Status is HealthStatus.Yellow or HealthStatus.Red);

    private static bool IsOnlyForNewShards(KeyValuePair<string, HealthIndicator> indicator, SmokeObservation seen) =>
        indicator is { Key: "shards_availability", Value.Status: HealthStatus.Yellow }
        && DataChecks.OnlyNewShards(seen.Shards.Value ?? []).Count > 0;

    // Skip the certificate check if an unreachable node prevents listing the certificates. Advice to renew them would be misleading, and
    // the one-cluster-uuid check already reports that node.
    private static Finding Expiry(SmokeObservation seen)
    {
        var isAnyNodeDown = seen.Roots.Values.Any(root => root.Error is not null);
        return seen.Certificates.Error is not null && isAnyNodeDown
            ? Skip("the certificates cannot be listed, because not every node responds")
            : seen.Certificates.Judge(certificates => Expiry(certificates, seen.At));
    }
}
