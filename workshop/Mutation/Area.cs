namespace Mutation;

/// <summary>Decisions that belong together.</summary>
/// <param name="Tests">Quick ones, as <c>program:part of their name</c>: a fault that none notices runs them all.</param>
/// <param name="Files">Parts of the paths of the files that hold them. Texts and wires are not among them.</param>
internal sealed record Area(string Name, string Project, string[] Tests, params string[] Files)
{
    public static readonly Area[] All =
    [
        new("rollout", "Quorum.Rollout", ["Quorum.Tests:.Rollout."],
            "/Rules/", "/Cases/", "/Decider.cs", "/SetChooser.cs", "/RollView", "/RollRecord", "/Planner.cs", "/Forecast.cs", "/SlotSet.cs",
            "/SlotRoles.cs", "/Goal.cs", "/ClusterSnapshot.cs", "/Instances.cs"),
        new("driver", "Quorum.Rollout", ["Quorum.Tests:.RollDriverTests."],
            "/RollDriver.cs", "/RollActions", "/RollLock.cs"),
        new("reshaping", "Quorum.Rollout", ["Quorum.Tests:.Rollout.Reshape"],
            "/Departures.cs", "/InnerRoll.cs", "/Layout.cs", "/Marks.cs", "/Preparation.cs", "/Refusals.cs", "/ReshapeDecider.cs",
            "/ReshapeRules.cs", "/ReshapeView.cs", "/Room.cs", "/Shape.cs", "/Tidying.cs"),
        new("versions", "Quorum.Rollout", ["Quorum.Tests:.VersionAndLockTests."], "/Versions/", "/ElasticsearchVersion.cs"),
        new("drift-guard", "Quorum.Stages", ["Infra.Tests:.GuardTests.Check", "Infra.Tests:.GuardTests.Require"], "/DriftGuard.cs"),
        new("registry", "Quorum.Stages",
            ["Quorum.Tests:.ScanGateTests.", "Quorum.Tests:.LifecyclePolicyTests.", "Quorum.Tests:.ImageRetentionTests."],
            "/ScanGate.cs", "/ImageRetention.cs", "/LifecyclePolicy.cs"),
        new("secrets", "Quorum.Stages",
            ["Quorum.Tests:.RotationTests.Ensure", "Quorum.Tests:.RotationTests.MissingName", "Quorum.Tests:.CertificateAuthorityTests.",
                "Quorum.Tests:.SecurityChoiceTests."],
            "/SecurityChoice.cs", "/CertificateAuthority.cs", "/ClusterMaterial.cs", "/TlsState.cs", "/SecretNames.cs"),
        new("images", "Quorum.Stages", ["Quorum.Tests:.ContentTagTests.", "Quorum.Tests:.VersionAndLockTests.", "Quorum.Tests:.Docker"],
            "/ContentTag.cs", "/BaseLock.cs", "/DockerfileLint.cs", "/DockerIgnore.cs", "/BuildContext.cs"),
        new("smoke", "Quorum.Stages", ["Quorum.Tests:.SmokeCheckTests."], "/Smoke/Checks/"),
        new("restore", "Quorum.Stages", ["Quorum.Tests:.RestorePlanTests.", "Quorum.Tests:.IndexRestoreTests.", "Quorum.Tests:.Mend"],
            "/RestorePlan.cs", "/RestoreSelection.cs", "/DamagedIndex.cs", "/LostShards.cs", "/MendPlanner.cs", "/IndexRestore.cs"),
        new("wipe", "Quorum.Stages", ["Quorum.Tests:.WipeDecisionTests."], "/WipeDecision.cs"),
        new("diagnosis", "Quorum.Stages", ["Quorum.Tests:.DiagnosisTests."], "/Smoke/Diagnosis/", "/JoinTrouble.cs"),
        new("upgrade", "Quorum.Stages", ["Quorum.Tests:.UpgradeObstaclesTests."], "/UpgradeObstacles.cs"),
    ];

    public bool Has(string file) => !file.EndsWith("/Words.cs", StringComparison.Ordinal)
        && Files.Any(part => file.Contains(part, StringComparison.Ordinal));
}
