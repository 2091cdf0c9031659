using Quorum.Clients.Aws;
using Quorum.Cluster.Slots;
using Quorum.Deploy.Planning;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;
using Quorum.Settings;
using Quorum.Stack;
using Quorum.Stack.Balancer;
using Quorum.Stack.Engines;
using Quorum.Stack.Graph;
using Quorum.Status;
using Quorum.Verification;

namespace Quorum.Deploy.Guards;

/// <summary>Gives the guards' judgements the facts of two plans, for <c>Plan --since</c>.</summary>
/// <param name="final">The settings of the stack's last update.</param>
internal sealed class PlannedChange(QuorumSettings settings, EarlierCluster before, KeptPlan now, StackPlan stack, QuorumSettings final)
{
    public StageException? MissingPin { get; init; }

    public QuorumSettings Settings => settings;

    public VersionStep VersionStep => new(settings, before.Running);

    public bool HadTls => before.Plan.Security == "on";

    /// <summary>A pull request is not to blame for a pin that its base lacks too, as that of a new repository does.</summary>
    public Problem? Pins() => MissingPin is not null && (now.Unpinned == before.Plan.Unpinned || now.Tag == before.Plan.Tag)
        ? Problem.Warning($"As before this change, Deploy is refused: {MissingPin}")
        : Problem.Of(MissingPin);

    public Problem? OtherStack() => Together(
        Problem.Of(() => before.Place.RequireSameCluster(before.Owner)),
        settings.Cloud == CloudKind.Aws ? Problem.Of(() => before.Place.RequireSameHome(before.Home)) : null);

    /// <summary>In another stack every resource differs, and saying so would hide the cause.</summary>
    public Problem? UnsafeUpdate() => Together(
        OtherStack() is null ? Problem.Of(RequireSafe) : null,
        before.Present is { } present ? Problem.Of(() => SlotKeeping.Keep(settings.Infra, present, new())) : null);

    public Problem? ImpossibleRoll() => Together(Problem.Of(NeverStarts()), Problem.Of(VersionWithShape()));

    /// <summary>Nobody can add an option to the check of a pull request.</summary>
    public Problem WithConsentInTheProfile(Problem refusal)
    {
        if (refusal.Cause is { } cause && BalancerGuard.HasStopped(cause)) return refusal;

        var profile = ParameterFile.NameOf(settings.Profile);
        Remedy inTheProfile = $"a pull request gives such names in {profile}: as allow= in InfraOptions, or as AllowVersions";
        return new(refusal.What, refusal.Remedy.Then(inTheProfile));
    }

    private static Problem? Together(params Problem?[] refusals) => Problem.Of(Problem.Refusal(refusals));

    /// <summary>A step that is allowed by name passes the guard of the version, but the roll's rule may still refuse it.</summary>
    private StageException? NeverStarts()
    {
        if (before.Running is not [var running] || VersionGuards.Judge(VersionStep) is not null) return null;

        var wanted = settings.ElasticsearchVersion;
        var findings = settings.KnownVersions.AgainstStep(ElasticsearchVersion.Parse(running), ElasticsearchVersion.Parse(wanted))
            .Where(problem => problem.NeverStarts)
            .Select(problem => new Finding(AllRules.UpgradePath.Name, $"{running} → {wanted}: {problem.Text}", problem.WayOut))
            .ToList();
        return findings is [] ? null : ShapeChange.Refusal(RollPreview.NoRollTakesIt, findings);
    }

    /// <summary>Asks the guards of ProvisionInfra in its order, so that no flag is advised that would not help.</summary>
    private void RequireSafe()
    {
        var change = new SlotChange(settings.Infra, VolumeSizes(), DriftGuard.SlotsLosingData(stack.Steps));
        change.RequireNoSmallerVolume();

        var voters = before.PresentSlots.Where(slot => slot.MasterEligible).Select(slot => slot.Name).ToList();
        if (voters.Count > 0) change.RequireQuorum(voters, voters.Count);

        UpdateGuards.Require(stack, before.Graph, final);
    }

    private StageException? VersionWithShape()
    {
        var otherRoles =
            from now in before.PresentSlots
            join next in settings.Infra.Slots on now.Name equals next.Name
            where RoleChanges.Differ(Roles.Parse(now.Roles), Roles.Parse(next.Roles))
            select now.Name;
        var reshaped = Words.List(before.Leaving.Concat(otherRoles));
        if (reshaped == "" || before.Running is not [var running] || running == settings.ElasticsearchVersion) return null;

        var finding = Refusals.VersionAndShape(running, settings.ElasticsearchVersion, reshaped);
        return ShapeChange.Refusal(ShapeChange.Unfit, [finding]);
    }

    private Dictionary<string, int> VolumeSizes() => before.Graph.OfType(AwsTypes.Volume)
        .GroupBy(volume => volume.Tag(TaggedInstances.SlotTag) ?? "", volume => volume.Number("size") ?? 0)
        .ToDictionary(slot => slot.Key, slot => slot.Max());
}
