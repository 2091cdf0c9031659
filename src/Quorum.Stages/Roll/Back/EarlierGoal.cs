using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Versions;
using Quorum.Secrets;
using Quorum.Settings;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Roll.Back;

/// <summary>The goal of a rollback: for every slot, the revision that it ran before the last roll that went forward.</summary>
internal sealed class EarlierGoal(RollSite site, EcsClusterReader cluster, QuorumSettings settings)
{
    private const string DeployItAgain =
        "deploy the version or configuration that you want back: a deployment uses the present certificates";

    private Goal Present => site.Present;

    private SsmRollStore Store => site.Store;

    /// <exception cref="StageException">There is no earlier revision, or an older version would get a newer data path.</exception>
    public Task<Goal> ReadAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The last roll could not be read", "ssm:GetParameter, ecs:Describe*", async () =>
    {
        var record = await Store.ReadRecordAsync(Present, cancellation);
        var now = (await site.Ecs.ReadAsync(Present, cancellation)).Slots;
        var back = record is null ? SlotSet.Empty : SlotsToTakeBack.Of(record, Present, now);
        if (record is null || (record.TouchedSlots | back).IsEmpty)
            throw new StageException("There is no roll to take back", $"{Advice.Plan} shows what runs and what would change");
        await RequireCertificatesAsync(
            record.Previous.Select(previous => previous?.TaskDefinition).OfType<string>().Distinct(), cancellation);
        foreach (var slot in back)
            await RequireSameRolesAsync(Present.Slots[slot].Name, now[slot], record.PreviousOf(slot), cancellation);
        await RequireMoreThanCertificatesAsync(record, cancellation);
        await RequireMoreThanARestartAsync(record, now, cancellation);
        var started = Present.All.Where(index => now[index].Exists) | back;
        return new Goal(Present.ClusterName, started.AsEnumerable().Select(index =>
        {
            var slot = Present.Slots[index];
            var present = new RollSlot(slot.Name, slot.Zone, now[index].Roles ?? slot.Roles, null, "", now[index].Version)
            {
                IsBalanced = slot.IsBalanced,
            };
            if (!back.Contains(index) || record.PreviousOf(index) is not { } previous) return present;
            var former = present with { Target = previous.TaskDefinition, Version = previous.Version };
            if (previous.Version.IsKnown && previous.Version == present.Version) return former;
            // A slot that came up with the new version stays there. One that did not may try its former one.
            if (settings.AllowVersions.Contains(KnownVersions.Downgrade))
                return now[index].Task is { Health: TaskHealth.Healthy } ? present : former;
            throw new StageException(
                $"{slot.Name} ran Elasticsearch {previous.Version} before and runs {present.Version} now: an older version cannot use its "
                    + "data path",
                "deploy a fixed newer version; or, for slots that did not come up with it, "
                    + $"{Advice.Rollback.With("--allow-versions", KnownVersions.Downgrade)}: Elasticsearch refuses data that is too new");
        }));
    });

    private async Task RequireSameRolesAsync(string slot, SlotService now, PreviousRevision? previous, CancellationToken cancellation)
    {
        if (previous is null) return;
        if (RoleChanges.Differ(now.Roles, RoleChanges.RolesOf(await cluster.DefinitionAsync(previous.TaskDefinition, cancellation))))
            throw new StageException(
                $"The last roll changed the roles of {slot}, and a rollback moves neither copies nor votes.",
                $"declare the slots as they were, then {Advice.Deploy}");
    }

    private async Task RequireMoreThanARestartAsync(RollRecord record, IReadOnlyList<SlotService> now, CancellationToken cancellation)
    {
        if (record is not { End: RollEnd.Completed, Direction: RollDirection.Forward, TouchedSlots: { IsEmpty: false, First: var slot } })
            return;

        if (record.PreviousOf(slot)?.TaskDefinition is not { } former || now[slot].TaskDefinition is not { } present) return;

        var (before, after) = (await cluster.DefinitionAsync(former, cancellation), await cluster.DefinitionAsync(present, cancellation));
        if (before is null || after is null || !TaskDefinitionContent.OnlyRestarts(before, after)) return;

        throw new StageException(
            "The last roll only restarted slots, so there is nothing to take back.",
            "deploy the version or configuration that you want back");
    }

    // Taking back a renewal or a rotation's last roll would restart every slot, change nothing, and look like a success.
    private async Task RequireMoreThanCertificatesAsync(RollRecord record, CancellationToken cancellation)
    {
        var tls = await Store.ReadTlsAsync(cancellation);
        if (tls is null or { Certificates: 1, Renewal: null }) return;

        var current = await site.CurrentAsync(cancellation);
        foreach (var index in record.TouchedSlots)
        {
            var slot = Present.Slots[index].Name;
            if (record.PreviousOf(index) is not { } previous || !current.TryGetValue(slot, out var revision)) continue;

            var before = await cluster.DefinitionAsync(previous.TaskDefinition, cancellation);
            var after = await cluster.DefinitionAsync(revision, cancellation);
            if (before is null || after is null) continue;
            if (TaskDefinitionContent.OnlyRenews(before, after))
                throw new StageException(
                    "The last roll only renewed the certificates, so there is nothing to take back.", DeployItAgain);

            if (!TaskDefinitionContent.OnlyDropsACa(before, after)) continue;

            throw new StageException(
                $"The last roll only finished a rotation. Before that, {slot} ran with certificates that have been rotated since "
                    + $"(/tls/{tls.Certificates - 1}/{slot}/certificate)",
                DeployItAgain);
        }
    }

    // A rotation deletes the previous certificates, and a revision that names them can no longer start.
    private async Task RequireCertificatesAsync(IEnumerable<string> revisions, CancellationToken cancellation)
    {
        if (await Store.ReadTlsAsync(cancellation) is not { } tls) return;
        var present = $"/tls/{tls.Certificates}/";
        foreach (var revision in revisions)
        {
            var secrets = TaskDefinitionSpec.ContainerOf(await cluster.DefinitionAsync(revision, cancellation))?.Secrets ?? [];
            var named = secrets.Find(secret => secret.Name == TaskSecrets.CertificateVariable)?.ValueFrom;
            if (named is not null && !named.Contains(present, StringComparison.Ordinal))
                throw new StageException(
                    $"{revision[(revision.LastIndexOf('/') + 1)..]} ran with certificates that have been rotated since "
                        + $"({named[named.IndexOf("/tls/", StringComparison.Ordinal)..]})",
                    DeployItAgain);
        }
    }
}
