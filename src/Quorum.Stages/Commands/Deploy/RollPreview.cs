using Amazon.ECR.Model;
using Quorum.Cluster;
using Quorum.Features.Stacks;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Registry;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;
using Quorum.Secrets;

namespace Quorum.Commands.Deploy;

/// <summary>What RollService would do, step by step, or why that cannot be told yet.</summary>
/// <param name="Refusal">Why the cluster cannot take the declared shape.</param>
internal sealed record RollPreview(string Text, bool Rolls, ProvisionedCluster? Cluster, StageException? Refusal = null)
{
    /// <summary>Stands for a digest that is known only after the push. A roll's order does not depend on it.</summary>
    private const string UnknownDigest = "sha256:0000000000000000000000000000000000000000000000000000000000000000";

    /// <summary>
    /// Makes the preview. It only reads, as the smoke user, so that read-only rights are enough for a plan.
    /// </summary>
    public static async Task<RollPreview> MakeAsync(
        StageContext context, PlannedImage build, CancellationToken cancellation)
    {
        var (tag, digest) = await build.LookAsync(cancellation);
        var image = new PushedImage(await RepositoryUriAsync(context, cancellation), tag, digest ?? UnknownDigest);
        ProvisionedCluster? cluster = null;
        try
        {
            cluster = await context.ReadClusterAsync(cancellation);
            return await OfClusterAsync(context, cluster, image, cancellation);
        }
        catch (StageException unknown) when (unknown is not WrongStackException)
        {
            return new($"not known yet: {unknown.Message}{Environment.NewLine}", true, cluster);
        }
    }

    private static async Task<RollPreview> OfClusterAsync(
        StageContext context, ProvisionedCluster cluster, PushedImage image, CancellationToken cancellation)
    {
        var (steps, refusal) = await new ShapeChange(context, cluster).PlanAsync(cancellation);
        var roll = await RestartsAsync(context, cluster, image, steps, cancellation);
        var types = await new NewInstanceTypes(context, cluster).FindAsync(cancellation);
        List<string> changes =
        [
            .. LargerVolumes(context, cluster.Infra),
            .. steps.Select(step => Describe(context, step)),
            .. types.Select(NewInstanceTypes.Describe),
        ];

        var text = Describe(roll, changes);
        if (types.Count == 0)
        {
            var oldInstances = await cluster.Site.OnOldInstancesAsync(cancellation);
            if (oldInstances.Length > 0) text += $"{oldInstances}\n";
        }

        if (roll?.Refusal is { } unfit)
            refusal ??= ShapeChange.Refusal("Nothing was changed, because a slot could not keep its shards", [unfit]);

        var rolls = changes.Count > 0 || roll is { NothingToDo: false };
        return new(text, rolls, cluster, refusal);
    }

    private static string Describe(RollPlan? roll, List<string> changes)
    {
        if (changes.Count == 0) return $"{roll}";

        var restarts = roll is { NothingToDo: false } ? $"{roll}" : "";
        var numbered = changes.Select((change, index) => $"{index + 1,3}. {change}\n");
        return $"{restarts}to the declared slots:\n{string.Concat(numbered)}";
    }

    /// <summary>Plans the roll of the slots that stay and keep their roles. Returns null when there are none.</summary>
    private static async Task<RollPlan?> RestartsAsync(
        StageContext context, ProvisionedCluster cluster, PushedImage image, IReadOnlyList<ReshapeStep> steps,
        CancellationToken cancellation)
    {
        var reshaped = steps
            .Where(step => step.Kind is not (ReshapeKind.EndDrain or ReshapeKind.ClearVotingExclusions))
            .SelectMany(step => step.Slots)
            .ToHashSet();
        var staying = StayingSlots(context, cluster.Infra, reshaped);
        if (staying.Count == 0) return null;

        // Reshaped slots count for the zones that a revision names, but get no revision themselves.
        var others = cluster.Infra.Slots
            .Where(slot => reshaped.Contains(slot.Name))
            .Select(slot => slot with { Leaving = true });
        var infra = cluster.Infra with { Slots = [.. staying, .. others], MastersInParameters = true };
        var site = new ProvisionedCluster(context, infra).Site;
        var goal = await site.GoalAsync(image, context.Settings.ElasticsearchVersion, register: false, cancellation);

        var running = steps
            .Where(step => step.Kind is ReshapeKind.Stop or ReshapeKind.ChangeRoles)
            .SelectMany(step => step.Slots)
            .ToList();
        var members = goal.Slots.Concat(cluster.PresentGoal.Slots.Where(slot => running.Contains(slot.Name)));
        var whole = DeclaredAttributes.Add(new(goal.ClusterName, members), context.Settings);
        var seen = await cluster.ObserveAsync(whole, ClusterUse.Smoke, cancellation);

        // As in a deployment, the marks of a reshaping do not stand in the roll's way.
        var unmarked = seen with { Cluster = new Marks(seen.Cluster, whole).Hidden(running) };
        return Planner.PlanRoll(unmarked, whole, RollPolicies.For(context.Settings));
    }

    /// <summary>Returns the slots that are not reshaped, as the settings declare them.</summary>
    private static List<SlotOutputs> StayingSlots(StageContext context, InfraOutputs present, HashSet<string> reshaped)
    {
        var staying =
            from now in present.Slots
            join next in context.Settings.Infra.Slots on now.Name equals next.Name
            where !reshaped.Contains(now.Name)
            select now with
            {
                Leaving = false,
                Roles = next.Roles,
                InstanceType = next.InstanceType,
                HeapMiB = next.HeapMiB,
                Attributes = next.Attributes,
            };
        return [.. staying];
    }

    private static IEnumerable<string> LargerVolumes(StageContext context, InfraOutputs present) =>
        from now in present.Slots
        join next in context.Settings.Infra.Slots on now.Name equals next.Name
        where now.VolumeSize > 0 && next.VolumeSize > now.VolumeSize
        group now.Name by next.VolumeSize into slots
        select $"grow the volumes of {string.Join(", ", slots)} to {slots.Key} GiB, without a restart";

    private static string Describe(StageContext context, ReshapeStep step)
    {
        if (step.Kind != ReshapeKind.Remove) return step.Text;

        var deleted = step.Slots.Select(DriftGuard.VolumeOf).Intersect(context.Settings.Provision.Allow).ToList();
        var volumes = deleted.Count > 0 ? $"delete {Words.List(deleted)}" : "keep the volumes";
        return $"{step.Text}; {volumes}";
    }

    private static async Task<string> RepositoryUriAsync(StageContext context, CancellationToken cancellation)
    {
        var name = context.Settings.RepositoryName;
        try
        {
            var answer = await context.Aws.Ecr.DescribeRepositoriesAsync(
                new DescribeRepositoriesRequest { RepositoryNames = [name] },
                cancellation);
            return answer.Repositories[0].RepositoryUri;
        }
        catch (RepositoryNotFoundException)
        {
            return name;
        }
    }
}
