using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Versions;

namespace Quorum.Operations.Rollback;

/// <summary>Determines the task definition revision that each slot is rolled back to.</summary>
internal sealed class RollbackPlan
{
    private const string RevertAndDeployAdvice =
        "revert the unwanted change in the repository (except an Elasticsearch upgrade), then deploy";

    public required InfraOutputs Infra { get; init; }

    public required NodeChange Change { get; init; }

    /// <summary>The task definition revisions to roll back to, without those that have been deleted.</summary>
    public required IReadOnlyDictionary<string, Revision> PreviousRevisions { get; init; }

    public required IReadOnlyDictionary<string, Revision> CurrentRevisions { get; init; }

    public required IReadOnlyDictionary<string, SlotService> Services { get; init; }

    /// <summary>The types of the instances that are registered for each slot.</summary>
    public required ILookup<string, string> InstanceTypes { get; init; }

    /// <summary>The current version of each secure setting that was not removed.</summary>
    public required IReadOnlyDictionary<string, long> StoredSecrets { get; init; }

    public required TlsState? Tls { get; init; }

    /// <summary>The platforms that the previous image was built for, if the deployment history records them.</summary>
    public required string? PreviousPlatforms { get; init; }

    public required bool AllowsDowngrade { get; init; }

    /// <summary>
    /// The secure settings added by the deployment that is being rolled back. The previous image might not start with them.
    /// </summary>
    public Dictionary<string, long> AddedSecrets => SecretsOf(CurrentRevisions).Concat(Change.Secrets)
        .ExceptBy(SecretsOf(PreviousRevisions).Keys, secret => secret.Key)
        .Where(secret => StoredSecrets.ContainsKey(secret.Key))
        .ToDictionary();

    /// <summary>The previous version of each secure setting that has a newer value now.</summary>
    public Dictionary<string, long> ChangedSecrets =>
        SecretsOf(PreviousRevisions).Where(secret => StoredSecrets.GetValueOrDefault(secret.Key) > secret.Value).ToDictionary();

    public List<string> RemovedSecrets => [.. SecretsOf(PreviousRevisions).Keys.Except(StoredSecrets.Keys)];

    /// <summary>The slots whose instances may be too small for the previous heap.</summary>
    public IEnumerable<string> SlotsWithLimitedHeap =>
        from slot in Infra.Slots
        let previous = PreviousRevisionOf(slot)
        where previous?.WithHeapFor(SmallestTypeOf(slot)) != previous
        select slot.Name;

    /// <returns>The revision for each slot. A slot that must stay on a newer version is left out.</returns>
    /// <exception cref="StageException">A slot cannot be rolled back.</exception>
    public Dictionary<string, Revision> Targets()
    {
        var targets = new Dictionary<string, Revision>();
        foreach (var slot in Infra.Slots)
        {
            if (PreviousRevisionOf(slot) is { } previous && TargetOf(slot, previous) is { } target) targets[slot.Name] = target;
        }

        return targets;
    }

    private static Dictionary<string, long> SecretsOf(IReadOnlyDictionary<string, Revision> revisions) =>
        revisions.Values.SelectMany(revision => revision.Secrets).DistinctBy(secret => secret.Key).ToDictionary();

    /// <summary>
    /// Returns the slot's previous task definition revision. A slot that did not exist before the deployment has none, so its revision is
    /// derived from another slot's previous revision.
    /// </summary>
    private Revision? PreviousRevisionOf(SlotOutputs slot)
    {
        if (PreviousRevisions.TryGetValue(slot.Name, out var previous)) return previous;
        if (Change.Revisions!.TryGetValue(slot.Name, out var arn))
            throw new StageException(
                $"Quorum cannot roll back, because the previous task definition {arn} does not exist any more", RevertAndDeployAdvice);

        var sibling = Infra.Slots.FirstOrDefault(each => each.Group == slot.Group && PreviousRevisions.ContainsKey(each.Name));
        var template = sibling is null ? PreviousRevisions.Values.FirstOrDefault() : PreviousRevisions[sibling.Name];
        if (!CurrentRevisions.TryGetValue(slot.Name, out var current) || template?.Version != current.Version) return null;

        return current.WithImageOf(template!, isSameGroup: sibling is not null).WithSecrets(template!.Secrets, Infra);
    }

    private string SmallestTypeOf(SlotOutputs slot) => TaskDefinitionSpec.Smallest([slot.InstanceType, .. InstanceTypes[slot.Name]]);

    private Revision? TargetOf(SlotOutputs slot, Revision previous)
    {
        var current = CurrentRevisions.GetValueOrDefault(slot.Name, previous);
        var type = SmallestTypeOf(slot);
        var secrets = StoredSecrets.IntersectBy(previous.Secrets.Keys, secret => secret.Key).ToDictionary();
        var target = previous.WithHeapFor(type).AdaptTo(current).WithSecrets(secrets, Infra);
        var withPreviousHeap = previous.AdaptTo(current).WithSecrets(secrets, Infra);

        // Leave the slot alone if only the values of secure settings have changed. A restart could not bring back the old values, because a
        // node always loads the latest values from SSM. A heap that the slot runs already needs no limit either.
        var hasSameSettings = secrets.Keys.ToHashSet().SetEquals(current.Secrets.Keys);
        var present = current.WithSecrets(secrets, Infra);
        if (hasSameSettings && (target.HasTheContentOf(present) || withPreviousHeap.HasTheContentOf(present))) return current;

        RequireNoRotation(previous);
        RequireSameRoles(slot, previous, current);
        RequireSupportedPlatform(slot);
        return MayRunPreviousVersion(slot, previous.Version, current.Version) ? target.WithMemoryOf(type) : null;
    }

    private void RequireNoRotation(Revision previous)
    {
        if (Tls is null || previous.CertificateArn is not { } certificatePath) return;
        if (certificatePath.Contains($"/tls/{Tls.Certificates}/", StringComparison.Ordinal)) return;

        throw new StageException(
            $"Quorum cannot roll back to task definition {previous.Definition.Family}:{previous.Definition.Revision}: "
                + "it ran with certificates that have been rotated since "
                + $"(SSM parameter …{certificatePath[certificatePath.IndexOf("/tls/", StringComparison.Ordinal)..]})",
            $"{RevertAndDeployAdvice}; a deployment uses the current certificates");
    }

    private static void RequireSameRoles(SlotOutputs slot, Revision previous, Revision current)
    {
        if (!RoleChanges.Differ(RoleChanges.RolesOf(current.Definition), RoleChanges.RolesOf(previous.Definition))) return;

        throw new StageException(
            $"The last roll changed the roles of {slot.Name}. Rollback cannot undo that, "
                + "because it does not move shard copies or change the voting configuration.",
            $"declare the slots as they were, then run {Advice.Deploy}");
    }

    private void RequireSupportedPlatform(SlotOutputs slot)
    {
        var neededPlatforms = InstanceTypes[slot.Name].Select(QuorumSettings.PlatformOf);
        if (PreviousPlatforms is null || neededPlatforms.Except(PreviousPlatforms.Split('+')).FirstOrDefault() is not { } missing) return;

        throw new StageException(
            $"Quorum cannot roll back: {slot.Name} runs on {missing} now, but the previous image was built only for {PreviousPlatforms}.",
            RevertAndDeployAdvice);
    }

    private bool MayRunPreviousVersion(SlotOutputs slot, ElasticsearchVersion previous, ElasticsearchVersion current)
    {
        if (previous.IsKnown && previous == current) return true;

        // Even with --allow-versions downgrade, a healthy slot keeps the new Elasticsearch version. Its node has already upgraded its data,
        // which the previous version cannot read.
        if (AllowsDowngrade) return Services[slot.Name].Task is not { Health: TaskHealth.Healthy };

        throw new StageException(
            $"The rollback was refused. {slot.Name} ran Elasticsearch {previous} before and runs {current} now: "
                + "an older version cannot use its data path once the newer version has opened it",
            $"deploy a fixed newer version; or, if some slots failed to start before they opened their data, "
                + $"downgrade only those slots with "
                + $"{Advice.Rollback.With("--allow-versions", KnownVersions.Downgrade)}");
    }
}
