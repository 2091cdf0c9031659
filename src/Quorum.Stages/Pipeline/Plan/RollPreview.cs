using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Certificates;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Operations.Rollback;
using Quorum.Rollout.Planning;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;

namespace Quorum.Pipeline.Plan;

/// <summary>What RollService would do, step by step, or why the steps are not known yet.</summary>
/// <param name="Refusal">Why the cluster cannot be changed to the declared slots.</param>
internal sealed record RollPreview(string Text, bool HasSteps, ProvisionedCluster? Cluster, StageException? Refusal = null)
{
    public const string ImpossibleVersionChange = "A roll cannot make this version change, even with --allow-versions";

    /// <summary>A placeholder for the image digest, which is known only after the push. The roll's order does not depend on it.</summary>
    private const string UnknownDigest = "sha256:0000000000000000000000000000000000000000000000000000000000000000";

    /// <summary>
    /// A placeholder for the DNS name of a load balancer that does not exist yet. The name does not affect the preview, because it does not
    /// appear in any task definition.
    /// </summary>
    private const string PlaceholderDnsName = "planned.invalid";

    private const string RenewalReason = "to renew the certificates";

    private const int MaxSlotsNamed = 4;

    /// <summary>The lines for the short plan: the order of the restarts and their duration, without the reason for each step.</summary>
    public IReadOnlyList<string> Outline { get => field ?? PlanOutline.LinesOf(Text); private init; }

    public bool IsPredicted { get; private init; } = true;

    /// <summary>The running slots that get a new task.</summary>
    public IReadOnlyList<SlotNote> Restarts { get; private init; } = [];

    /// <summary>
    /// A warning that Deploy would not update the nodes, because the checkout still contains changes that were rolled back. Null if Deploy
    /// may update the nodes.
    /// </summary>
    public string? RollbackWarning { get; private init; }

    /// <summary>
    /// Notes about outdated instances and skipped safety rules, which the plan prints even if no slot restarts. Some entries may be empty
    /// strings.
    /// </summary>
    public IReadOnlyList<string> Notes { get; private init; } = [];

    /// <summary>What people have changed by hand: disabling settings, and edits of the slots' services.</summary>
    public IReadOnlyList<string> ManualChanges { get; private init; } = [];

    /// <summary>The safety rule that would halt the roll before any node is stopped.</summary>
    public Rollout.Finding? HaltReason { get; init; }

    /// <summary>The first safety rule that is not satisfied yet, and would make the roll wait.</summary>
    public Rollout.Finding? WaitReason { get; private init; }

    /// <summary>Previews the roll. Only read permissions are needed: the preview queries Elasticsearch as the smoke test's user.</summary>
    /// <param name="cluster">The cluster, or null to look it up.</param>
    public static async Task<RollPreview> CreateAsync(
        StageContext context, ProvisionedCluster? cluster, PlannedImage plannedImage, CancellationToken cancellation)
    {
        var (tag, digest) = await plannedImage.FindInRegistryAsync(cancellation);
        var repository = await new EcrRepository(context.Aws.Ecr, context.Settings).FindAsync(cancellation);
        var image = new PushedImage(repository?.RepositoryUri ?? context.Settings.RepositoryName, tag, digest ?? UnknownDigest)
        {
            HeapMiB = plannedImage.Source.HeapMiB,
        };
        try
        {
            cluster ??= await context.FindClusterAsync(cancellation);
            var preview = await PreviewClusterAsync(context, cluster, image, cancellation);
            return await preview.WithSpotRestartsAsync(context, cluster, cancellation);
        }
        catch (StageException failure) when (failure is not WrongStackException)
        {
            return new($"the steps cannot be predicted: {failure.Message}{Environment.NewLine}", true, cluster) { IsPredicted = false };
        }
    }

    private async Task<RollPreview> WithSpotRestartsAsync(StageContext context, ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var onSpot = await AwsFailures.Explain(
            "Quorum could not check for Spot instances, which a roll would replace",
            "autoscaling:DescribeAutoScalingGroups, ec2:DescribeInstances",
            () => cluster.Spot.FindAsync(cancellation));
        var slotsToReplace = await new NewInstanceTypes(context, cluster).SlotsWithUnchangedTypeAsync(onSpot, cancellation);
        if (slotsToReplace.Count == 0) return this;

        var names = slotsToReplace.ConvertAll(slot => slot.Name);
        var precedingText = HasSteps || RollbackWarning is not null ? Text : "";
        var spotLine = $"restart {Words.List(names)} on new instances, {SpotRoll.Reason}";
        return this with
        {
            Text = $"{precedingText}{spotLine}\n",
            Outline = [.. Outline, spotLine],
            HasSteps = true,
            Refusal = Refusal ?? await DuplicateVolumeRefusalAsync(context, names, cancellation),
            Restarts = [.. Restarts, .. SlotNote.ForEachSlot(names, SpotRoll.Reason)],
        };
    }

    private static async Task<RollPreview> PreviewRollbackAsync(
        RollbackInEffect rollback, StageContext context, ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var expiries = await cluster.Certificates.ReadAsync(cancellation);
        var renewsCertificates = expiries is { AreNodesDue: true };
        var present = cluster.Infra.Slots.Select(slot => slot.Name).ToHashSet();
        var resizedSlots = await new NewInstanceTypes(context, cluster).FindSlotsToResizeAsync(cancellation);
        var slotsToRollBack = await rollback.RemainingSlotsAsync(cancellation);
        var secrets = await new RunningRevisions(cluster).ChangedSecretsAsync(cancellation);
        var keystoreReason = $"for the changed keystore: {Words.List(secrets.SelectMany(names => names).Distinct())}";

        var lines = string.Concat(
            (expiries?.PlanLines(restartsSlots: renewsCertificates) ?? []).Prepend(rollback.Warning).Select(line => $"{line}\n"));
        foreach (var resizeLine in NewInstanceTypes.Describe(resizedSlots)) lines += $"{resizeLine}\n";
        if (secrets.Count > 0) lines += $"restart {Words.List(secrets.Select(slot => slot.Key))} {keystoreReason}\n";

        var hasSteps = rollback.IsUnfinished || renewsCertificates || resizedSlots.Count > 0
            || secrets.Count > 0 || expiries is { IsCaDue: true };
        var refusal = rollback.Refusal ?? await DuplicateVolumeRefusalAsync(context, resizedSlots.Select(slot => slot.Name), cancellation);
        return new(lines, hasSteps, cluster, refusal)
        {
            Restarts =
            [
                .. SlotNote.ForEachSlot(resizedSlots.Select(slot => slot.Name), SlotNote.NewInstance),
                .. SlotNote.ForEachSlot(slotsToRollBack, "to finish the rollback"),
                .. SlotNote.ForEachSlot(renewsCertificates ? present : [], RenewalReason),
                .. SlotNote.ForEachSlot(secrets.Select(slot => slot.Key), keystoreReason),
            ],
            RollbackWarning = rollback.Warning,
        };
    }

    private static async Task<RollPreview> PreviewClusterAsync(
        StageContext context, ProvisionedCluster cluster, PushedImage image, CancellationToken cancellation)
    {
        if (await NextDeployment.ReadAsync(context, image.Tag, cancellation) is { IsHeldBack: true } next)
            return await PreviewRollbackAsync(new(next, cluster), context, cluster, cancellation);

        var expiries = await cluster.Certificates.ReadAsync(cancellation);
        var (steps, refusal) = await new ShapeChange(context, cluster).PlanAsync(cancellation);

        var roll = await PlanRestartsAsync(context, cluster, image, steps, expiries?.NextRenewalLabel, cancellation);
        var slotsToResize = await new NewInstanceTypes(context, cluster).FindSlotsToResizeAsync(cancellation);
        var getsCertificate = await SwitchesCertificateAsync(context, cancellation);
        string[] certificateChange = getsCertificate
            ? ["switch port 9200 to the new certificate (if its CA is new to your applications, Deploy first asks you to restart them)"]
            : [];
        List<string> changes =
        [
            .. certificateChange,
            .. VolumeGrowthLines(context, cluster.Infra),
            .. steps.Select(step => Describe(context, cluster.Infra, step)),
            .. NewInstanceTypes.Describe(slotsToResize),
        ];

        var text = Describe(roll, changes);
        List<string> certificateLines = [.. expiries?.PlanLines(restartsSlots: roll is { NothingToDo: false }) ?? []];
        foreach (var line in certificateLines) text += $"{line}\n";
        var oldInstancesNote = slotsToResize.Count == 0 ? await cluster.Site.DescribeOldInstancesAsync(cancellation) : "";
        if (oldInstancesNote.Length > 0) text += $"{oldInstancesNote}\n";

        if (roll?.Refusal is { } rollRefusal)
            refusal ??= ShapeChange.Refusal("Nothing was changed, because the new settings would force shards off a slot", [rollRefusal]);
        refusal ??= UpgradePathRefusal(context, roll);
        refusal ??= await DuplicateVolumeRefusalAsync(context, slotsToResize.Select(slot => slot.Name), cancellation);

        var hasSteps = changes.Count > 0 || roll is { NothingToDo: false } || expiries is { IsCaDue: true };
        var why = image.Digest == UnknownDigest ? SlotNote.NewImage : SlotNote.NewDefinition;
        if (expiries is { AreNodesDue: true } && why == SlotNote.NewDefinition) why = RenewalReason;

        if (roll is { NothingToDo: false } && await cluster.Site.ChangedSecureSettingsAsync(cancellation) is { Count: > 0 } changedKeys)
        {
            var keystoreReason = $"for the changed keystore: {Words.List(changedKeys)}";
            why = why == SlotNote.NewDefinition ? keystoreReason : $"{why}, and {keystoreReason}";
        }

        var rolled = roll?.Steps
            .Where(step => step.TakesDown || step.What == PlannedAction.Repair)
            .SelectMany(step => step.Slots) ?? [];
        var edits = await ServiceEdit.FindAsync(cluster, cancellation);
        var edited = rolled.Intersect(edits.Where(edit => edit.IsUndoneByARestart).Select(edit => edit.Slot));
        var withNewRoles = steps.Where(step => step.Kind == ReshapeKind.ChangeRoles).SelectMany(step => step.Slots);
        var staying = StayingSlots(context, cluster.Infra, reshaped: []).Select(slot => slot.Name);
        List<SlotNote> restarts =
        [
            .. SlotNote.ForEachSlot(withNewRoles, SlotNote.NewRoles),
            .. SlotNote.ForEachSlot(slotsToResize.Select(slot => slot.Name), SlotNote.NewInstance),
            .. SlotNote.ForEachSlot(rolled, why),
            .. SlotNote.ForEachSlot(edited, "to undo a manual change"),
            .. SlotNote.ForEachSlot(getsCertificate ? staying : [], SlotNote.NewCertificate),
        ];

        // Do not predict that the roll will halt if the deployment also changes slots or grows volumes. New slots and larger volumes are
        // ready before the first restart, and may fix the problem, such as a full disk.
        var keepsShape = steps.Count == 0 && !VolumeGrowthLines(context, cluster.Infra).Any();
        return new(text, hasSteps, cluster, refusal)
        {
            Restarts = restarts,
            ManualChanges = [.. roll?.Leftovers ?? [], .. edits.Select(edit => $"{edit}")],
            Outline = [.. OrderAndTime(roll), .. changes.Select(change => $"step: {change}"), .. certificateLines],
            Notes = [oldInstancesNote, roll?.SkippedRules ?? ""],
            HaltReason = keepsShape ? roll?.Halt : null,
            WaitReason = roll?.Steps.FirstOrDefault(step => step.TakesDown)?.Blocked,
        };
    }

    private static Task<StageException?> DuplicateVolumeRefusalAsync(
        StageContext context, IEnumerable<string> slots, CancellationToken token) =>
        new DuplicateVolumes(context.Aws.Ec2, context.Settings, token).RefusalAsync([.. slots]);

    /// <summary>
    /// Refuses an Elasticsearch version change that a rolling restart cannot make. The AllowVersions parameter cannot override this check.
    /// </summary>
    private static StageException? UpgradePathRefusal(StageContext context, RollPlan? roll)
    {
        if (roll is null || context.Settings.AllowVersions.Count == 0) return null;

        var finding = roll.Steps.Select(step => step.Blocked).FirstOrDefault(rule => rule?.Name == AllRules.UpgradePath.Name);
        return finding is null ? null : ShapeChange.Refusal(ImpossibleVersionChange, [finding]);
    }

    /// <summary>
    /// Returns whether the cluster starts or stops using the team's own HTTPS certificate. A change from one such certificate to another is
    /// not detected, because a plan has no permission to read the certificate.
    /// </summary>
    private static async Task<bool> SwitchesCertificateAsync(StageContext context, CancellationToken cancellation)
    {
        var wantsOwnCertificate = context.Settings.Infra.HttpsCertificate.Length > 0;
        var tls = await context.Store.ReadTlsAsync(cancellation);
        return tls is not null && wantsOwnCertificate != (tls.Https is not null);
    }

    private static IEnumerable<string> OrderAndTime(RollPlan? roll)
    {
        if (roll is not { NothingToDo: false }) yield break;

        var sets = roll.Steps.Select(step => $"{(step.TakesDown ? "" : step.What)} {Words.List(step.Slots, MaxSlotsNamed)}".Trim());
        yield return $"order: {string.Join("; then ", sets)}";
        if (roll.Forecast is not { } forecast) yield break;

        var basis = forecast.Source == ForecastSource.Assumed ? "a default estimate" : "measured in an earlier roll";
        yield return $"time: {forecast.Short} for these restarts ({basis})";
    }

    private static string Describe(RollPlan? roll, List<string> changes)
    {
        if (changes.Count == 0) return $"{roll}";

        var restarts = roll is { NothingToDo: false } ? $"{roll}" : "";
        var numbered = changes.Select((change, index) => $"{index + 1,3}. {change}\n");
        return $"{restarts}changes to the slots, in order:\n{string.Concat(numbered)}";
    }

    /// <summary>Plans the roll of the slots that stay and keep their roles. Returns null when there are none.</summary>
    private static async Task<RollPlan?> PlanRestartsAsync(
        StageContext context, ProvisionedCluster cluster, PushedImage image, IReadOnlyList<ReshapeStep> steps,
        string? renewal, CancellationToken cancellation)
    {
        var reshaped = steps
            .Where(step => step.Kind is not (ReshapeKind.EndDrain or ReshapeKind.ClearVotingExclusions))
            .SelectMany(step => step.Slots)
            .ToHashSet();
        var staying = StayingSlots(context, cluster.Infra, reshaped);
        if (staying.Count == 0) return null;

        // Every task definition lists the zones of all slots. To get that list right, also include the slots that are being removed or are
        // changing roles.
        var reshapedSlots = cluster.Infra.Slots
            .Where(slot => reshaped.Contains(slot.Name))
            .Select(slot => slot with { Leaving = true });
        var balancer = cluster.Infra.LoadBalancerDnsName ?? PlaceholderDnsName;
        var infra = cluster.Infra with
        {
            Slots = [.. staying, .. reshapedSlots],
            MastersInParameters = true,
            Snapshots = context.Settings.Infra.Snapshots,
            LoadBalancerDnsName = context.Settings.Infra.LoadBalancer ? balancer : null,
        };
        var site = new ProvisionedCluster(context, infra).Site;
        var goal = await site.GoalAsync(image, context.Settings.ElasticsearchVersion, register: false, cancellation, renewal);

        var slotsToStop = steps
            .Where(step => step.Kind is ReshapeKind.Stop or ReshapeKind.ChangeRoles)
            .SelectMany(step => step.Slots)
            .ToList();
        var members = goal.Slots.Concat(cluster.PresentGoal.Slots.Where(slot => slotsToStop.Contains(slot.Name)));
        var completeGoal = DeclaredAttributes.Add(new(goal.ClusterName, members), context);
        var observed = await cluster.ObserveAsync(completeGoal, ClusterUse.Smoke, cancellation);

        // A roll halts if it finds unexpected allocation or voting exclusions. Deploy ignores the exclusions that Quorum itself has set,
        // for example to drain a node, so the preview must ignore them too.
        var withoutOwnExclusions = observed with
        {
            Cluster = new RemovalMarks(observed.Cluster, completeGoal).ClusterWithoutMarks(slotsToStop)
        };
        return Planner.PlanRoll(withoutOwnExclusions, completeGoal, RollPolicies.For(context.Settings));
    }

    /// <summary>Returns the existing slots that are neither removed nor given new roles, with their new settings applied.</summary>
    private static List<SlotOutputs> StayingSlots(StageContext context, InfraOutputs present, HashSet<string> reshaped)
    {
        var staying =
            from current in present.Slots
            join next in context.Settings.Infra.Slots on current.Name equals next.Name
            where !reshaped.Contains(current.Name)
            select current with
            {
                Leaving = false,
                Roles = next.Roles,
                InstanceType = next.InstanceType,
                VolumeThroughput = next.VolumeThroughput,
                HeapMiB = next.HeapMiB,
                Attributes = next.Attributes,
            };
        return [.. staying];
    }

    private static IEnumerable<string> VolumeGrowthLines(StageContext context, InfraOutputs present) =>
        from current in present.Slots
        join next in context.Settings.Infra.Slots on current.Name equals next.Name
        where current.VolumeSize > 0 && next.VolumeSize > current.VolumeSize
        group current.Name by next.VolumeSize into slots
        select $"grow the volumes of {string.Join(", ", slots)} to {slots.Key} GiB, without a restart";

    private static string Describe(StageContext context, InfraOutputs present, ReshapeStep step)
    {
        if (step.Estimate is var (seconds, rate))
        {
            var slots = present.Slots.Where(slot => step.Slots.Contains(slot.Name));
            var slowest = slots.Select(slot => new SlotBandwidth(slot.InstanceType, slot.VolumeThroughput))
                .MinBy(slot => slot.MiBPerSecond)!;
            return $"{step.Text}; {slowest.FasterDrainAdvice(seconds, rate)}";
        }

        if (step.Kind != ReshapeKind.Remove) return step.Text;

        var deleted = step.Slots.Select(DriftGuard.VolumeOf).Where(context.Settings.Consent.Allows).ToList();
        var volumes = deleted.Count > 0 ? $"delete {Words.List(deleted)}" : "keep the volumes";
        return $"{step.Text}; {volumes}";
    }
}
