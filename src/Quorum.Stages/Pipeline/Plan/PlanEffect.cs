using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Features.History;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Infra.Config;
using Quorum.Rollout;

namespace Quorum.Pipeline.Plan;

/// <summary>One effect of a deployment, as shown in the summary at the top of a plan.</summary>
/// <param name="HeadlinePhrase">The phrase that follows "Deploy would" in the headline.</param>
/// <param name="Lines">The detail lines below the headline, which list the affected slots.</param>
internal sealed record PlanEffect(string HeadlinePhrase, params string[] Lines)
{
    /// <summary>The kind of <see cref="PlannedLoss"/> that the effect is, or null.</summary>
    public string? LossKind { get; init; }

    /// <param name="running">The running versions. There are several during an upgrade, and none before the first deployment.</param>
    public static IEnumerable<PlanEffect> ForVersion(IEnumerable<string> running, QuorumSettings settings)
    {
        var wanted = settings.ElasticsearchVersion;
        var snapshot = settings.SkipRules.Contains(SkippableRules.SnapshotBeforeUpgrade)
            ? "--skip-rules omits the snapshot before it"
            : "a snapshot is taken before the first restart";
        return from version in running.Except([wanted])
               let effect = ElasticsearchVersion.Parse(wanted) < ElasticsearchVersion.Parse(version)
                   ? new PlanEffect($"downgrade Elasticsearch {version} → {wanted}")
                   : new PlanEffect(
                       $"upgrade Elasticsearch {version} → {wanted}",
                       $"upgrade Elasticsearch {version} → {wanted}: this cannot be rolled back; {snapshot}")
               select effect with { LossKind = "version" };
    }

    /// <summary>Returns the effects for slots that are added, removed, given a larger volume or restarted.</summary>
    /// <param name="restarts">The reasons for restarts. A slot with several reasons is listed once, with all its reasons.</param>
    public static IEnumerable<PlanEffect> ForSlots(
        IReadOnlyList<SlotOutputs> present, IReadOnlyList<SlotSpec> declared, IEnumerable<SlotNote> restarts)
    {
        var added = declared.ExceptBy(present.Select(slot => slot.Name), slot => slot.Name)
            .Select(slot => new SlotNote(slot.Name, $"{slot.InstanceType} with a volume of {slot.VolumeSize} GiB"));
        var removed = present.ExceptBy(declared.Select(slot => slot.Name), slot => slot.Name)
            .Select(slot => new SlotNote(slot.Name, "the shards move to the other slots first"));
        var grown =
            from current in present
            join next in declared on current.Name equals next.Name
            where current.VolumeSize > 0 && next.VolumeSize > current.VolumeSize
            select new SlotNote(current.Name, $"the volumes go from {current.VolumeSize} to {next.VolumeSize} GiB");
        var restarted =
            from note in restarts.OrderBy(note => note.Slot, StringComparer.Ordinal)
            let current = present.FirstOrDefault(slot => slot.Name == note.Slot)
            let next = declared.FirstOrDefault(slot => slot.Name == note.Slot)
            let noteWithCause = current is null || next is null ? note : note.WithItsCause(current, next)
            group noteWithCause.Note by note.Slot into reasons
            select SlotNote.JoinReasons(reasons.Key, reasons);
        return [.. Of("add", added), .. Of("remove", removed, "slot"), .. Of("grow", grown, "volume"), .. Of("restart", restarted)];
    }

    /// <param name="changesOutputs">Whether the stack is updated even if no resource changes.</param>
    public static IEnumerable<PlanEffect> ForStack(IEnumerable<Quorum.Base.Stack.Graph.PlannedStep> steps, bool changesOutputs)
    {
        var resources = steps.DistinctBy(step => step.Urn).Count();
        if (resources == 0) return If(changesOutputs, "update the stack's outputs");

        return [new($"change {Words.Count(resources, "resource")}")];
    }

    /// <summary>
    /// Summarizes what the deployment removes. The most serious removal is the headline, and each removal gets a detail line if there are
    /// several. Removals of slots and Kibana are reported separately.
    /// </summary>
    public static IEnumerable<PlanEffect> ForRemovals(IEnumerable<Removal> removals)
    {
        var losses = removals.Where(removal => removal.Verb is not (Removal.RemoveSlotVerb or "remove Kibana"))
            .Where(removal => !removal.AffectsAccess || removal.Verb == Removal.ReEnableVerb);
        return Removal.Lines(losses.OrderByDescending(removal => removal.IsOfARetention)) switch
        {
            [] => [],
            [var only] => [new(only)],
            var lines => [new(lines[0], [.. lines])],
        };
    }

    public static IEnumerable<PlanEffect> If(bool condition, string headlinePhrase) => condition ? [new(headlinePhrase)] : [];

    private static IEnumerable<PlanEffect> Of(string verb, IEnumerable<SlotNote> slots, string? lossKind = null)
    {
        var byNote = slots.GroupBy(slot => slot.Note, slot => slot.Slot).ToList();
        if (byNote.Count == 0) return [];

        var lines = byNote.Select(names => $"{verb} {Words.List(names)}: {names.Key}");
        return [new($"{verb} {Words.Count(byNote.Sum(names => names.Count()), "slot")}", [.. lines]) { LossKind = lossKind }];
    }
}

/// <summary>A slot, and the plan's note about it, such as the reason for a restart.</summary>
internal sealed record SlotNote(string Slot, string Note)
{
    public const string NewImage = "for the new image", NewDefinition = "for a new task definition";
    public const string NewInstance = "for the new instance type", NewRoles = "for new roles";
    public const string NewCertificate = "for the new certificate on port 9200";

    public static IEnumerable<SlotNote> ForEachSlot(IEnumerable<string> slots, string note) =>
        slots.Select(slot => new SlotNote(slot, note));

    /// <summary>
    /// Joins a slot's restart reasons. A new task definition is mentioned only if it is the sole reason, because most other reasons imply
    /// it.
    /// </summary>
    public static SlotNote JoinReasons(string slot, IEnumerable<string> reasons) =>
        new(slot, string.Join(", and ", reasons.Except([NewDefinition]).DefaultIfEmpty(NewDefinition)));

    /// <summary>
    /// Replaces the generic reason "new task definition" with the cause, if the slot's roles, heap size or attributes changed.
    /// </summary>
    public SlotNote WithItsCause(SlotOutputs current, SlotSpec next)
    {
        if (Note != NewDefinition) return this;
        if (!current.Roles.SequenceEqual(next.Roles)) return this with { Note = NewRoles };
        if (current.HeapMiB != next.HeapMiB) return this with { Note = "for a new heap size" };

        return current.Attributes.ToHashSet().SetEquals(next.Attributes) ? this : this with { Note = "for new attributes" };
    }
}
