using Quorum.Models.Elasticsearch;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;

namespace Quorum.Rehearsal.World;

/// <summary>
/// Cluster shapes during a reshaping. A slot's old revision has its previous roles, and its new revision has the declared roles.
/// </summary>
internal sealed partial class SimWorld
{
    /// <summary>The slot whose lost instance is not replaced, if any.</summary>
    internal int? DeadSlot { get; set; }

    internal SlotRoles RolesOf(int slot, int revision) =>
        revision != OldRevision && Scenario.Reshaping is { } plan && plan.Declared.TryGetValue(Scenario.Slots[slot].Name, out var roles)
            ? roles
            : Scenario.Slots[slot].Roles;

    internal static SlotRoles ToSlotRoles(NodeRoles roles)
    {
        var mapped = SlotRoles.None;
        foreach (var (role, node) in Roles) if ((roles & node) != 0) mapped |= role;
        return mapped;
    }

    /// <param name="revision">The old revision selects the cluster's initial shape. Any other revision selects the target shape.</param>
    internal Shape Shape(int revision)
    {
        var plan = Scenario.Reshaping!;
        var slots = Scenario.Slots.Select((slot, index) =>
        {
            var roles = RolesOf(index, revision);
            var wanted = plan.NewImage || Scenario.IsVersionChange || roles != slot.Roles ? revision : OldRevision;
            return new RollSlot(slot.Name, slot.Zone, roles, Definition(index, wanted), Images[wanted].Digest, VersionOf(wanted));
        }).ToLookup(slot => revision == OldRevision ? !IsNew(slot.Name) : plan.Declared.ContainsKey(slot.Name));
        return new Shape(new Goal("q", slots[true]), slots[false], _slots.Keys.ToDictionary(name => name, _ => Scenario.VolumeBytes));
    }

    private IEnumerable<string> Masters(int revision) =>
        Scenario.Slots.Where((_, slot) => (RolesOf(slot, revision) & SlotRoles.Master) != 0).Select(slot => slot.Name);

    private bool IsNew(string slot) => Scenario.Reshaping?.New.Contains(slot) == true;
}
