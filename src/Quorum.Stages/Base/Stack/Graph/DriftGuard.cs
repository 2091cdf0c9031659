using Pulumi.Automation;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Base.Stack.Graph;

/// <summary>One step of a plan.</summary>
internal sealed record PlannedStep(string Urn, string Type, OperationType Operation)
{
    /// <summary>Logical name: the last part of the URN.</summary>
    public string Name => Urn[(Urn.LastIndexOf("::", StringComparison.Ordinal) + 2)..];
}

/// <summary>Sees a plan before the drift guard does, whatever a person has allowed, and throws to stop it.</summary>
internal delegate Task PlanCheck(IReadOnlyCollection<PlannedStep> plan, CancellationToken cancellation);

/// <param name="Why">What would be lost.</param>
internal sealed record GuardFinding(PlannedStep Step, string Why)
{
    public override string ToString() => $"{Step.Operation} {Step.Type} {Step.Name}: {Why}";
}

/// <summary>
/// Stops a plan that would replace or delete something irreplaceable, or something that only a roll may touch, unless it is named.
/// </summary>
internal static class DriftGuard
{
    internal const string DeployRole = "role-deploy";

    private const string VolumeType = "aws:ebs/volume:Volume", VolumeSuffix = "-data";

    /// <summary>By type, or where only one of a type matters by logical name.</summary>
    private static readonly IReadOnlyDictionary<string, string> Guarded = new Dictionary<string, string>
    {
        [VolumeType] = "the slot's data would be lost",
        ["aws:autoscaling/group:Group"] = "the slot's instance and its node would be terminated without the safety checks of a roll",
        ["aws:ec2/instance:Instance"] = "the instance would be terminated although it may be in use",
        ["aws:ecs/cluster:Cluster"] = "every task would be stopped at once",
        ["aws:s3/bucket:Bucket"] = "all snapshots would be lost",
        ["aws:kms/key:Key"] = "everything encrypted with this key would be unreadable",
        ["aws:kms/alias:Alias"] = "anything that uses this alias, which may include Pulumi's state, would no longer find the key",
        ["aws:route53/zone:Zone"] = "the nodes would no longer find each other",
        ["aws:iam/openIdConnectProvider:OpenIdConnectProvider"] = "no workflow could log in to this account any more",
        ["aws:ec2/vpc:Vpc"] = "every node would lose its network",
        ["sg-slots"] = "every node uses this security group; if you changed the VPC, all nodes would move at the same time",
        [DeployRole] = "no workflow could deploy any more",
    };

    /// <summary>It holds nothing, and any slot stands in for it. Before it was a group it was a single instance.</summary>
    private static readonly string[] Bastion = ["bastion", "bastion-group"];

    /// <exception cref="StageException">The plan would destroy a guarded resource that is not named.</exception>
    public static void Require(IEnumerable<PlannedStep> plan, IReadOnlyCollection<string> allowed)
    {
        var findings = Check(plan, allowed);
        if (findings.Count == 0) return;
        throw new StageException(
            "The stack update was refused. It would destroy resources that hold data or are "
                + $"in use:{Environment.NewLine}{string.Join(Environment.NewLine, findings.Select(finding => $"  {finding}"))}",
            $"if you mean it: {Advice.Rerun.With("--allow", string.Join('+', findings.Select(finding => finding.Step.Name).Distinct()))}");
    }

    /// <summary>The deploy role lacks the rights for these changes; it would find out in the middle of the update.</summary>
    /// <exception cref="StageException">The plan changes what only a person may change.</exception>
    public static void RequireNothingByHand(IEnumerable<PlannedStep> plan, string profile)
    {
        var changes = ByHand(plan);
        if (changes.Count == 0) return;
        throw new StageException(
            "The stack update was refused. The deploy role may not change permissions, keys or snapshot storage, "
                + $"so an administrator must apply these changes:{Environment.NewLine}"
                + string.Join(Environment.NewLine, changes.Select(step => $"  {step.Operation} {step.Type} {step.Name}")),
            $"Log in as an administrator of the account and run {Advice.ProvisionInfra.With("--profile", profile)}; then run the "
                + "deployment again");
    }

    /// <summary>Returns one step for each resource that only a person may change.</summary>
    internal static List<PlannedStep> ByHand(IEnumerable<PlannedStep> plan) =>
    [
        .. plan.Where(step => step.Operation is not (OperationType.Same or OperationType.Read or OperationType.Refresh))
            .Where(step => ProvisioningRights.ByHand.Contains(step.Type))
            .DistinctBy(step => step.Urn),
    ];

    /// <summary>Findings in the order of the plan; empty when the plan may run.</summary>
    /// <param name="allowed">Names that a person gave for this run. Only whole names count.</param>
    public static IReadOnlyList<GuardFinding> Check(IEnumerable<PlannedStep> plan, IReadOnlyCollection<string> allowed)
    {
        // A replacement appears as several steps of one resource.
        var destroyed = plan.Where(step => Destroys(step.Operation) && Why(step) is not null).DistinctBy(step => step.Urn).ToList();
        var names = destroyed.Select(step => step.Name).ToHashSet();
        return
        [
            .. destroyed.Where(step => !allowed.Contains(step.Name) && !GoesWithItsVolume(step.Name))
                .Select(step => new GuardFinding(step, Why(step)!)),
        ];

        // Who gives up a slot's data gives up its instance too: one name is enough for both.
        bool GoesWithItsVolume(string name) =>
            name.EndsWith("-group", StringComparison.Ordinal) && names.Contains($"{name[..^"-group".Length]}{VolumeSuffix}");
    }

    /// <summary>The name by which a person gives up a slot's volume.</summary>
    public static string VolumeOf(string slot) => slot + VolumeSuffix;

    public static string GroupOf(string slot) => $"{slot}-group";

    public static bool ChangesVolumes(IEnumerable<PlannedStep> plan) => plan.Any(step =>
        step is { Type: VolumeType, Operation: not (OperationType.Same or OperationType.Read or OperationType.Refresh) });

    /// <summary>Slots whose volume the plan deletes or replaces.</summary>
    public static IReadOnlyList<string> SlotsLosingData(IEnumerable<PlannedStep> plan) =>
    [
        .. plan.Where(step => step.Type == VolumeType && Destroys(step.Operation))
            .Where(step => step.Name.EndsWith(VolumeSuffix, StringComparison.Ordinal))
            .Select(step => step.Name[..^VolumeSuffix.Length]).Distinct().Order(StringComparer.Ordinal),
    ];

    private static string? Why(PlannedStep step) =>
        Bastion.Contains(step.Name) ? null : Guarded.GetValueOrDefault(step.Type) ?? Guarded.GetValueOrDefault(step.Name);

    internal static bool Destroys(OperationType operation) => operation is
        OperationType.Delete or OperationType.Replace or OperationType.CreateReplacement or OperationType.DeleteReplaced or
        OperationType.DiscardReplaced or OperationType.ReadDiscard or OperationType.RemovePendingReplace or
        // An unknown operation may be harmful.
        OperationType.Unknown;
}
