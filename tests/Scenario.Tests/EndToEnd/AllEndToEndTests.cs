using System.Globalization;
using Quorum.Scenarios.Busy;
using Quorum.Scenarios.EndToEnd.Moving;
using Quorum.Scenarios.EndToEnd.Outsiders;
using Quorum.Scenarios.EndToEnd.Parity;
using Quorum.Scenarios.EndToEnd.Roles;
using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Scenarios.EndToEnd.Verdicts;
using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Features.Declarations;
using Quorum.Scenarios.Features.Logins;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Features.Verification;
using Quorum.Scenarios.Leftovers;
using Quorum.Scenarios.Operations.Restore;
using Quorum.Scenarios.Operations.Roll;
using Quorum.Scenarios.Pipeline;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Every end-to-end test with its cluster, in execution order.</summary>
internal static class AllEndToEndTests
{
    /// <summary>The tests that fit into <c>.ci/run</c>, on one cluster. All other tests run in the scheduled tier.</summary>
    public static readonly string[] CiTests =
    [
        "first-deployment-small", "small-deploy", "shell-connection", "cluster-folder",
        "role-smoke", "role-application", "role-deploy", "parity-share", "restore-short",
    ];

    private const string SeedPrefix = "restore-seed-";

    /// <summary>
    /// The names passed to <c>TestContainers</c>. They select the seeds, and the order and Elasticsearch version of the failure scenarios.
    /// </summary>
    private static readonly string[] RequestedNames = Environment.GetEnvironmentVariable("QUORUM_NAMED_TRIALS")?.Split('+') ?? [];

    public static List<EndToEndTest> InOrder { get; } =
    [
        .. OnCluster(ShapeWithNodes(6), [.. RollTests.SixNodes, .. DrillTests.All, .. FailureTests.All]),
        .. OnCluster(ShapeWithNodes(6, "8.16.6"), RollTests.UpgradeWithin8),
        .. OnCluster(ShapeWithNodes(6, "7.17.29"), RollTests.UpgradeFrom7),
        .. OnCluster(ShapeWithNodes(3), MajorVersionTests.Upgrade),
        .. OnCluster(ShapeWithNodes(3, Lab.NextMajor), [MajorVersionTests.FirstDeployment]),
        .. OnCluster(ShapeWithNodes(3), MoveTests.From7To8),
        .. OnCluster(ShapeWithNodes(3, Lab.NextMajor), MoveTests.Into9),
        .. OnCluster(ShapeWithNodes(6).With(("InfraOptions", "loadBalancer=true")), BalancerTests.All),
        .. OnCluster(ShapeWithNodes(3), CertificateEndToEnd.All),
        .. OnCluster(ShapeWithNodes(3).With(("BaseImage", LifecycleEndToEnd.Image)), LifecycleEndToEnd.All),
        .. OnCluster(ShapeWithNodes(3).With(("BaseImage", LifecycleEndToEnd.Image)), TeamSettingsTests.EndToEndCases),
        .. OnCluster(ShapeWithNodes(3), LeftoverSettingTests.EndToEndCases),
        .. OnCluster(ShapeWithNodes(3).With(("InfraOptions", BackedUpCluster.Options)), LostRegionTests.EndToEndCases),
        // The .NET client that is available to us supports only Elasticsearch 9.x.
        .. OnCluster(ShapeWithNodes(3, Lab.NextMajor), RotationEndToEnd.All),
        .. OnCluster(ShapeWithNodes(3).With(("InfraOptions", "loadBalancer=true")),
        [
            new("outsiders-cluster", "three nodes behind a load balancer form one cluster", RollTests.FirstDeployAsync),
            MetricsEndToEnd.EndToEndCase,
            EndToEndTest.Of<OwnPasswordTests>("own-password", "a password that a person has changed stays changed",
                scenario => scenario.Password_ThatAPersonChanged_OutlivesDeploysAndARestore(isDeclared: true)),
            RestoredUserTests.EndToEndCase,
            RevertedAccessTests.EndToEndCase,
            .. ShipperEndToEnd.All,
        ]),
        .. OnCluster(ShapeWithNodes(3).With(RecoveryRateEndToEnd.Hardware), [RecoveryRateEndToEnd.EndToEndCase]),
        .. OnCluster(ShapeWithNodes(3), [DeclaredIndexEndToEnd.Named("declared-index-8.19")]),
        .. OnCluster(ShapeWithNodes(3, Lab.NextMajor), [DeclaredIndexEndToEnd.Named("declared-index-9.5")]),
        .. OnCluster(ShapeWithNodes(3, "7.17.29"), [DeclaredIndexEndToEnd.Named("declared-index-7.17")]),
        .. OnCluster(ShapeWithNodes(6), [UserMistakeTests.UserMistakes]),
        .. OnCluster(ShapeWithNodes(6), [ReshapeTests.Shrink]),
        .. OnCluster(ShapeWithNodes(3), [ReshapeTests.ChangeMasters]),
        .. OnCluster(ShapeWithNodes(3),
        [
            new("first-deployment-small", "three nodes form one cluster; a second Deploy changes nothing", RollTests.FirstDeployAsync),
            RollTests.SmallDeploy,
            BusyClusterTests.EndToEndCase,
            LongMoveTests.RecoveryCase,
            LongMoveTests.WriteProofCase,
            RollTests.NaiveLoopWithoutSecurityIndex,
            ShellConnectionTests.EndToEndCase,
            TunnelTests.Roll,
            MigrationEndToEnd.EndToEndCase,
            ClusterFolderTests.EndToEndCase,
            VerdictTests.EndToEndCase,
            ApplicationTests.Samples,
            .. ApiKeyTests.EndToEndCases,
            AnonymousAccessTests.EndToEndCase,
            .. RoleTests.All,
            // The parity tests compare the first 100 hits of all indices, so they must run before the restore tests add many documents.
            ParityTests.SampledRoutes,
            ParityTests.SameResponses,
            RestoreTests.ShortTest,
            .. RestoreTests.EndToEndCases,
            RestoreSeed.CreateTest("restore-seeds", 1, 2),
        ]),
        .. OnCluster(ShapeWithNodes(3, Lab.NextMajor), [.. RoleTests.OnNextMajor, RestoreSeed.CreateTest("restore-seeds-9", 4)]),
        .. FailureScenario.All.Where(scenario => scenario.OnRealNodes).Select(FromFailureScenario)
            .OrderBy(test => test.Cluster, StringComparer.Ordinal)
            .ThenBy(test => Array.IndexOf(RequestedNames, test.Name)),
        .. RequestedNames.Where(name => name.StartsWith(SeedPrefix, StringComparison.Ordinal)).Select(FromSeed),
    ];

    public static EndToEndTest Find(string name) => InOrder.Single(test => test.Name == name);

    // The upgrades start from 7.17 and 8.16 patches that were released after 8.17.2, because no other images are available.
    // The only image of 9.x has a known problem, in a feature that no test uses.
    private static Shape ShapeWithNodes(int count, string version = Lab.DefaultVersion) => Shape.Empty.With(
        ("SlotsPerZone", $"{count / 3}"),
        ("ElasticsearchVersion", version),
        ("AllowVersions", "released-earlier+time-series-divergence-9.5"));

    /// <param name="tests">The tests to run. The first test deploys the cluster.</param>
    private static IEnumerable<EndToEndTest> OnCluster(Shape shape, IReadOnlyList<EndToEndTest> tests)
    {
        var first = tests[0] with { Cluster = tests[0].Name, Shape = shape };
        var others = tests.Skip(1)
            .Select(test => test with { Cluster = first.Name, Shape = shape, Prerequisite = test.Prerequisite ?? first.Name });
        return others.Prepend(first);
    }

    private static EndToEndTest FromFailureScenario(FailureScenario scenario)
    {
        var description = $"{scenario.Description}: the printed commands lead to a green cluster";
        return OnSettledCluster(scenario.Shape, new($"day-{scenario.Name}", description, async lab => new(await scenario.RunAsync(lab))));
    }

    private static EndToEndTest FromSeed(string name)
    {
        var seed = int.Parse(name[SeedPrefix.Length..], CultureInfo.InvariantCulture);
        return OnSettledCluster(Shape.WithBooks, RestoreSeed.CreateTest(name, seed)) with { KeepsStreams = true };
    }

    private static EndToEndTest OnSettledCluster(Shape shape, EndToEndTest test)
    {
        var versionedShape = RequestedNames.Contains("on-9.5")
            ? shape.With(("ElasticsearchVersion", Lab.NextMajor), ("AllowVersions", "time-series-divergence-9.5"))
            : shape.With(("ElasticsearchVersion", Lab.DefaultVersion));
        return test with { Cluster = shape.Key, Shape = versionedShape, ResetsCluster = true };
    }
}
