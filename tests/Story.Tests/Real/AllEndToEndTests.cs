using System.Globalization;
using Quorum.Stories.BadDays;
using Quorum.Stories.Busy;
using Quorum.Stories.Declarations;
using Quorum.Stories.Deploy;
using Quorum.Stories.Logins;
using Quorum.Stories.Real.Moving;
using Quorum.Stories.Real.Outsiders;
using Quorum.Stories.Real.Parity;
using Quorum.Stories.Real.Roles;
using Quorum.Stories.Real.Seeds;
using Quorum.Stories.Real.Verdicts;
using Quorum.Stories.Restore;
using Quorum.Stories.Roll;
using Quorum.Stories.Snapshots;

namespace Quorum.Stories.Real;

/// <summary>Every end-to-end test with its cluster, in execution order.</summary>
internal static class AllEndToEndTests
{
    /// <summary>The tests that fit into <c>.ci/run</c>, on one cluster. All other tests run in the scheduled tier.</summary>
    public static readonly string[] OfCi =
    [
        "first-deployment-small", "small-deploy", "shell-connection", "cluster-folder",
        "role-smoke", "role-application", "role-deploy", "parity-share", "restore-short",
    ];

    private const string SeedPrefix = "restore-seed-";

    /// <summary>
    /// The names passed to <c>TestContainers</c>. They select the seeds, and the order and Elasticsearch version of the failure scenarios.
    /// </summary>
    private static readonly string[] Named = Environment.GetEnvironmentVariable("QUORUM_NAMED_TRIALS")?.Split('+') ?? [];

    public static List<EndToEndTest> InOrder { get; } =
    [
        .. On(Nodes(6), [.. RollTests.SixNodes, .. DrillTests.All, .. FailureTests.All]),
        .. On(Nodes(6, "8.16.6"), RollTests.Upgrade8),
        .. On(Nodes(6, "7.17.29"), RollTests.Upgrade7),
        .. On(Nodes(3), MajorVersionTests.Upgrade),
        .. On(Nodes(3, Lab.NextMajor), [MajorVersionTests.FirstDay]),
        .. On(Nodes(3), MoveTests.Into8),
        .. On(Nodes(3, Lab.NextMajor), MoveTests.Into9),
        .. On(Nodes(6).With(("InfraOptions", "loadBalancer=true")), BalancerTests.All),
        .. On(Nodes(3), CertificateEndToEnd.All),
        .. On(Nodes(3).With(("BaseImage", LifecycleEndToEnd.Image)), LifecycleEndToEnd.All),
        .. On(Nodes(3).With(("BaseImage", LifecycleEndToEnd.Image)), TeamSettingsTests.Trials),
        .. On(Nodes(3).With(("InfraOptions", BackedUpCluster.Options)), LostRegionTests.Trials),
        // The .NET client that is available to us supports only Elasticsearch 9.x.
        .. On(Nodes(3, Lab.NextMajor), RotationEndToEnd.All),
        .. On(Nodes(3).With(("InfraOptions", "loadBalancer=true")),
        [
            new("outsiders-cluster", "three nodes behind a load balancer form one cluster", RollTests.FirstAsync),
            MetricsEndToEnd.Trial,
            EndToEndTest.Of<OwnPasswordTests>("own-password", "a password that a person has changed stays changed",
                story => story.Password_ThatAPersonChanged_OutlivesDeploysAndARestore(isDeclared: true)),
            .. ShipperEndToEnd.All,
        ]),
        .. On(Nodes(3).With(RecoveryRateEndToEnd.Hardware), [RecoveryRateEndToEnd.Trial]),
        .. On(Nodes(6), [UserMistakeTests.Slips]),
        .. On(Nodes(6), [ReshapeTests.Shrink]),
        .. On(Nodes(3), [ReshapeTests.ChangeMasters]),
        .. On(Nodes(3),
        [
            new("first-deployment-small", "three nodes form one cluster; a second Deploy changes nothing", RollTests.FirstAsync),
            RollTests.Small,
            BusyClusterTests.Trial,
            LongMoveTests.RecoveryCase,
            LongMoveTests.ProofCase,
            RollTests.CarelessWithoutLogins,
            ShellConnectionTests.Trial,
            TunnelTests.Roll,
            ClusterFolderTests.Applied,
            VerdictTests.SameAsTheNode,
            MappingPageEndToEnd.Trial,
            ApplicationTests.Samples,
            .. ApiKeyTests.Trials,
            .. RoleTests.All,
            // The parity tests compare the first 100 hits of all indices, so they must run before the restore tests add many documents.
            ParityTests.Share,
            ParityTests.SameResponses,
            RestoreTests.Short,
            .. RestoreTests.Trials,
            RestoreSeed.TrialOf("restore-seeds", 1, 2),
        ]),
        .. On(Nodes(3, Lab.NextMajor), [.. RoleTests.OnNextMajor, RestoreSeed.TrialOf("restore-seeds-9", 4)]),
        .. FailureScenario.All.Where(day => day.OnRealNodes).Select(Day)
            .OrderBy(day => day.Cluster, StringComparer.Ordinal)
            .ThenBy(day => Array.IndexOf(Named, day.Name)),
        .. Named.Where(name => name.StartsWith(SeedPrefix, StringComparison.Ordinal)).Select(Seed),
    ];

    public static EndToEndTest Find(string name) => InOrder.Single(trial => trial.Name == name);

    // The upgrades start from 7.17 and 8.16 patches that were released after 8.17.2, because no other images are available.
    // The only image of 9.x has a known problem, in a feature that no test uses.
    private static Shape Nodes(int count, string version = Lab.UsualVersion) => Shape.Empty.With(
        ("SlotsPerZone", $"{count / 3}"),
        ("ElasticsearchVersion", version),
        ("AllowVersions", "released-earlier+time-series-divergence-9.5"));

    /// <param name="trials">The tests to run. The first test deploys the cluster.</param>
    private static IEnumerable<EndToEndTest> On(Shape shape, IReadOnlyList<EndToEndTest> trials)
    {
        var first = trials[0] with { Cluster = trials[0].Name, Shape = shape };
        var others = trials.Skip(1).Select(trial => trial with { Cluster = first.Name, Shape = shape, Needs = trial.Needs ?? first.Name });
        return others.Prepend(first);
    }

    private static EndToEndTest Day(FailureScenario day)
    {
        var promise = $"{day.Story}: the printed commands lead to a green cluster";
        return Settled(day.Shape, new($"day-{day.Name}", promise, async lab => new(await day.RunAsync(lab))));
    }

    private static EndToEndTest Seed(string name)
    {
        var seed = int.Parse(name[SeedPrefix.Length..], CultureInfo.InvariantCulture);
        return Settled(Shape.Settled, RestoreSeed.TrialOf(name, seed)) with { KeepsStreams = true };
    }

    private static EndToEndTest Settled(Shape shape, EndToEndTest trial)
    {
        var ofVersion = Named.Contains("on-9.5")
            ? shape.With(("ElasticsearchVersion", Lab.NextMajor), ("AllowVersions", "time-series-divergence-9.5"))
            : shape.With(("ElasticsearchVersion", Lab.UsualVersion));
        return trial with { Cluster = shape.Key, Shape = ofVersion, BeginsSettled = true };
    }
}
