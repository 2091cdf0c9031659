using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Images.Config;
using Quorum.Features.Status;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>
/// Runs the safety checks for <c>Plan --since</c>. They compare the current plan with an earlier plan, and do not query AWS.
/// </summary>
/// <param name="finalSettings">The cluster's settings without the slots that the deployment removes.</param>
internal sealed class PlannedChange(
    QuorumSettings settings, EarlierCluster before, KeptPlan currentPlan, StackPlan stack, QuorumSettings finalSettings)
{
    public StageException? MissingPinError { get; init; }

    public IReadOnlyList<EffectiveSetting> ImageRetentions { get; init; } = [];

    public QuorumSettings Settings => settings;

    public VersionStep VersionStep => new(settings, before.RunningVersions);

    public bool HadTls => before.Plan.Security == "on";

    /// <summary>
    /// Refuses a base image that is not pinned to a digest. Only warns if the image is also unpinned on the pull request's target branch,
    /// as in a new repository.
    /// </summary>
    public Problem? CheckPins() =>
        MissingPinError is not null && (currentPlan.Unpinned == before.Plan.Unpinned || currentPlan.Tag == before.Plan.Tag)
            ? Problem.Warning($"Deploy would be refused, for a reason that existed before this change: {MissingPinError}")
            : Problem.Of(MissingPinError);

    public Problem? CheckNodeRetentions() => before.Plan.Manifest is { } earlier
        ? NodeRetentionGuard.CheckSince(Manifest.FromStored(earlier), Manifest.FromStored(currentPlan.Manifest!), ImageRetentions)
        : null;

    public Problem? CheckSameStack() => Combine(
        Problem.Of(before.Identity.RefusalOfOtherCluster(before.Owner)),
        settings.Cloud == CloudKind.Aws ? Problem.Of(before.Identity.RefusalOfOtherLocation(before.StateLocation)) : null);

    /// <summary>
    /// Refuses a Pulumi update that would harm the cluster, for example by shrinking a volume. The update is predicted by comparing the
    /// checkout with the saved plan that was passed to <c>--since</c>.
    /// </summary>
    public Problem? CheckUpdateIsSafe()
    {
        var refusal = Combine(
            CheckSameStack() is null ? Problem.OfRefused(RequireSafe) : null,
            before.Outputs is { } present ? Problem.OfRefused(() => SlotKeeping.Keep(settings.Infra, present, new())) : null);
        return refusal is not null && refusal.Remedy.HasOption("--allow") ? WithProfileOverrideHint(refusal) : refusal;
    }

    public Problem? CheckRollIsPossible() => Combine(Problem.Of(UnstartableVersionError()), Problem.Of(UpgradeWithReshapeError()));

    /// <summary>
    /// Adds advice to a failed safety check: in a pull request, override the check by editing the profile. The pull request's author cannot
    /// pass <c>--allow</c> to the CI job.
    /// </summary>
    public Problem WithProfileOverrideHint(Problem refusal)
    {
        if (refusal.Cause is BalancerReplacementException) return refusal;

        var profile = ParameterFile.NameOf(settings.Profile);
        Remedy profileHint = $"if the advice above names a flag, put it in {profile}, because a pull request cannot pass flags: "
            + $"for --allow NAME, add \"allow\": [\"NAME\"] to InfraOptions; for --allow-versions, set AllowVersions";
        return new(refusal.What, refusal.Remedy.Then(profileHint));
    }

    private static Problem? Combine(params Problem?[] refusals) => Problem.Of(Problem.ToException(refusals));

    /// <summary>
    /// Refuses an Elasticsearch version change after which the nodes could not start. The AllowVersions parameter cannot override this
    /// check.
    /// </summary>
    private StageException? UnstartableVersionError()
    {
        if (before.RunningVersions is not [var running] || VersionGuards.Evaluate(VersionStep) is not null) return null;

        var wanted = settings.ElasticsearchVersion;
        var findings = settings.KnownVersions.AgainstStep(ElasticsearchVersion.Parse(running), ElasticsearchVersion.Parse(wanted))
            .Where(problem => problem.NeverStarts)
            .Select(problem => new Finding(AllRules.UpgradePath.Name, $"{running} → {wanted}: {problem.Text}", problem.WayOut))
            .ToList();
        return findings is [] ? null : ShapeChange.Refusal(RollPreview.ImpossibleVersionChange, findings);
    }

    /// <summary>
    /// Runs the same checks as ProvisionInfra, in the same order. Otherwise the plan could advise overriding one check although an earlier
    /// check would still refuse the deployment.
    /// </summary>
    private void RequireSafe()
    {
        var change = new SlotChange(settings.Infra, VolumeSizes(), DriftGuard.SlotsLosingData(stack.Steps));
        change.RequireNoSmallerVolume();

        var voters = before.PresentSlots.Where(slot => slot.MasterEligible).Select(slot => slot.Name).ToList();
        if (voters.Count > 0) change.RequireQuorum(voters, voters.Count);

        UpdateGuards.Require(stack, before.Graph, finalSettings);
    }

    private StageException? UpgradeWithReshapeError()
    {
        var slotsWithNewRoles =
            from current in before.PresentSlots
            join next in settings.Infra.Slots on current.Name equals next.Name
            where RoleChanges.Differ(Roles.Parse(current.Roles), Roles.Parse(next.Roles))
            select current.Name;
        var reshapedSlots = Words.List(before.LeavingSlots.Concat(slotsWithNewRoles));
        if (reshapedSlots == "" || before.RunningVersions is not [var running] || running == settings.ElasticsearchVersion) return null;

        var finding = Refusals.UpgradeDuringReshaping(running, settings.ElasticsearchVersion, reshapedSlots);
        return ShapeChange.Refusal(ShapeChange.RefusalMessage, [finding]);
    }

    private Dictionary<string, int> VolumeSizes() => before.Graph.OfType(AwsTypes.Volume)
        .GroupBy(volume => volume.Tag(TaggedInstances.SlotTag) ?? "", volume => volume.Number("size") ?? 0)
        .ToDictionary(slot => slot.Key, slot => slot.Max());
}
