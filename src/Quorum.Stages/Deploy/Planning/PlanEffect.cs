using Quorum.Foundation;
using Quorum.History;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Rollout;

namespace Quorum.Deploy.Planning;

/// <summary>One thing that a deployment does, as the top of a plan says it.</summary>
/// <param name="Brief">Follows "Deploy would" in the first line.</param>
/// <param name="Lines">Stand below the first line, and name the slots.</param>
internal sealed record PlanEffect(string Brief, params string[] Lines)
{
    /// <param name="running">Has several versions in the middle of an upgrade, and none at first.</param>
    public static IEnumerable<PlanEffect> OfVersion(IEnumerable<string> running, string wanted) =>
        from version in running.Except([wanted])
        let verb = ElasticsearchVersion.Parse(wanted) < ElasticsearchVersion.Parse(version) ? "downgrade" : "upgrade"
        select new PlanEffect($"{verb} Elasticsearch {version} → {wanted}");

    /// <summary>Returns the slots that come, go, get a larger volume, and restart.</summary>
    /// <param name="restarts">A slot with several reasons is named once, with all of them.</param>
    public static IEnumerable<PlanEffect> OfSlots(
        IReadOnlyList<SlotOutputs> present, IReadOnlyList<SlotSpec> declared, IEnumerable<SlotNote> restarts)
    {
        var added = declared.ExceptBy(present.Select(slot => slot.Name), slot => slot.Name)
            .Select(slot => new SlotNote(slot.Name, $"{slot.InstanceType} with a volume of {slot.VolumeSize} GiB"));
        var removed = present.ExceptBy(declared.Select(slot => slot.Name), slot => slot.Name)
            .Select(slot => new SlotNote(slot.Name, "the shards move to the other slots first"));
        var grown =
            from now in present
            join next in declared on now.Name equals next.Name
            where now.VolumeSize > 0 && next.VolumeSize > now.VolumeSize
            select new SlotNote(now.Name, $"the volumes go from {now.VolumeSize} to {next.VolumeSize} GiB");
        var restarted =
            from note in restarts.OrderBy(note => note.Slot, StringComparer.Ordinal)
            let now = present.FirstOrDefault(slot => slot.Name == note.Slot)
            let next = declared.FirstOrDefault(slot => slot.Name == note.Slot)
            let explained = now is null || next is null ? note : note.WithItsCause(now, next)
            group explained.Note by note.Slot into reasons
            select SlotNote.Joined(reasons.Key, reasons);
        return [.. Of("add", added), .. Of("remove", removed), .. Of("grow", grown), .. Of("restart", restarted)];
    }

    /// <param name="changesOutputs">Whether the stack is updated even if no resource changes.</param>
    public static IEnumerable<PlanEffect> OfStack(IEnumerable<Provisioning.PlannedStep> steps, bool changesOutputs)
    {
        var resources = steps.DistinctBy(step => step.Urn).Count();
        if (resources == 0) return If(changesOutputs, "update the stack's outputs");

        return [new($"change {Words.Count(resources, "resource")}")];
    }

    /// <summary>Returns the worst removal, with a line for each if there are more. Slots and Kibana have effects of their own.</summary>
    public static IEnumerable<PlanEffect> OfRemovals(IEnumerable<Removal> removals)
    {
        var losses = removals.Where(removal => removal.Verb is not (Removal.OfSlot or "remove Kibana"))
            .Where(removal => !removal.IsOfAccess || removal.Verb == Removal.OfEndedLogin);
        return Removal.Lines(losses.OrderByDescending(removal => removal.IsCut)) switch
        {
            [] => [],
            [var only] => [new(only)],
            var lines => [new(lines[0], [.. lines])],
        };
    }

    public static IEnumerable<PlanEffect> If(bool happens, string brief) => happens ? [new(brief)] : [];

    private static IEnumerable<PlanEffect> Of(string verb, IEnumerable<SlotNote> slots)
    {
        var byNote = slots.GroupBy(slot => slot.Note, slot => slot.Slot).ToList();
        if (byNote.Count == 0) return [];

        var lines = byNote.Select(names => $"{verb} {Words.List(names)}: {names.Key}");
        return [new($"{verb} {Words.Count(byNote.Sum(names => names.Count()), "slot")}", [.. lines])];
    }
}

/// <summary>A slot, and what a plan says of it.</summary>
internal sealed record SlotNote(string Slot, string Note)
{
    public const string NewImage = "for the new image", NewDefinition = "for a new task definition";
    public const string NewInstance = "for an instance of the new type", NewRoles = "for new roles";
    public const string NewCertificate = "for the certificate of port 9200";

    public static IEnumerable<SlotNote> Each(IEnumerable<string> slots, string note) =>
        slots.Select(slot => new SlotNote(slot, note));

    /// <summary>Most reasons imply a new task definition, so that reason is given only when there is no other.</summary>
    public static SlotNote Joined(string slot, IEnumerable<string> reasons) =>
        new(slot, string.Join(", and ", reasons.Except([NewDefinition]).DefaultIfEmpty(NewDefinition)));

    /// <summary>Names the setting behind a new task definition, where it is one of the slot's own.</summary>
    public SlotNote WithItsCause(SlotOutputs now, SlotSpec next)
    {
        if (Note != NewDefinition) return this;
        if (!now.Roles.SequenceEqual(next.Roles)) return this with { Note = NewRoles };
        if (now.HeapMiB != next.HeapMiB) return this with { Note = "for a new heap" };

        return now.Attributes.ToHashSet().SetEquals(next.Attributes) ? this : this with { Note = "for new attributes" };
    }
}
