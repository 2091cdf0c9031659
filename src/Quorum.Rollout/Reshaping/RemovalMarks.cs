using System.Collections.Immutable;
using Quorum.Rollout.Observing;
using static Quorum.Rollout.Observing.NodeNames;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Reads what Quorum sets in Elasticsearch to remove a slot or change its roles: <c>remove</c> shutdown records, allocation filter entries
/// and voting exclusions. Each is labelled as Quorum's, so that a later run can find and remove it.
/// </summary>
internal sealed class RemovalMarks
{
    private const string ReasonPrefix = "quorum-reshape:";
    private const string FilterPrefix = Exclusions.NameSetting + "=";

    private readonly ClusterSnapshot _cluster;
    private readonly Goal _goal;
    private readonly ImmutableArray<string> _filteredNames;

    public RemovalMarks(ClusterSnapshot cluster, Goal goal)
    {
        _cluster = cluster;
        _goal = goal;
        _filteredNames = NamesInFilter(cluster);

        ExcludedByFilter = SlotsOf(OwnNames(_filteredNames));
        WithShutdownRecord = SlotsOf(cluster.ShutdownRecords.Where(IsOurs).Select(SlotNameIn));
        ExcludedFromVoting = SlotsOf(OwnNames(cluster.VotingExclusions));
    }

    public SlotSet ExcludedByFilter { get; }

    public SlotSet WithShutdownRecord { get; }

    /// <summary>The slots that Quorum has excluded from voting.</summary>
    public SlotSet ExcludedFromVoting { get; }

    public SlotSet MarkedSlots => ExcludedByFilter | WithShutdownRecord | ExcludedFromVoting;

    public SlotSet FilteredByOthers => _filteredNames.IsEmpty ? SlotSet.Empty : _goal.All.Where(IsFilteredByOthers);

    public ImmutableArray<string> ExcludedByOthers => ForeignNames(_cluster.VotingExclusions);

    public static string ShutdownReasonFor(string slot) => ReasonPrefix + slot;

    public static bool IsOurs(ShutdownRecord record) =>
        record.Reason.StartsWith(ReasonPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Returns the new value of the <c>exclude._name</c> allocation filter: the given slots, plus any names that Quorum did not add.
    /// </summary>
    public IReadOnlyList<string> ExcludedNamesFor(SlotSet slots) =>
        [.. ForeignNames(_filteredNames), .. _goal.NamesOf(slots).SelectMany(WithOwnerMarker)];

    public IEnumerable<ShutdownRecord> RecordsOf(SlotSet slots) =>
        _cluster.ShutdownRecords.Where(record => IsOurs(record) && !IsNotAmong(slots, SlotNameIn(record)));

    // The next three methods find the shutdown records, allocation filters and voting exclusions that Quorum set for slots other than the
    // given ones. This includes slots that no longer exist.
    public IEnumerable<ShutdownRecord> RecordsExcept(SlotSet slots) =>
        _cluster.ShutdownRecords.Where(record => IsOurs(record) && IsNotAmong(slots, SlotNameIn(record)));

    public bool HasFiltersExcept(SlotSet slots) =>
        OwnNames(_filteredNames).Any(name => IsNotAmong(slots, name)) || (ExcludedByFilter.IsEmpty && _cluster.ExclusionsNeedRepair);

    public bool HasVotingExclusionsExcept(SlotSet slots) => OwnNames(_cluster.VotingExclusions).Any(name => IsNotAmong(slots, name));

    /// <summary>
    /// Returns the cluster state without the allocation filters, shutdown records and voting exclusions that belong to a change of slots. A
    /// roll would mistake them for somebody else's maintenance, and halt.
    /// </summary>
    public ClusterSnapshot ClusterWithoutMarks(IReadOnlyList<string> leaving)
    {
        var settings = _cluster.StuckSettings.RemoveAll(IsFilter);
        var filter = ForeignNames(_filteredNames).RemoveAll(leaving.Contains);
        return _cluster with
        {
            ShutdownRecords = _cluster.ShutdownRecords.RemoveAll(IsOurs),
            VotingExclusions = ExcludedByOthers,
            StuckSettings = filter.IsEmpty ? settings : settings.Add(FilterPrefix + string.Join(',', filter)),
        };
    }

    private static ImmutableArray<string> NamesInFilter(ClusterSnapshot cluster)
    {
        var setting = cluster.StuckSettings.FirstOrDefault(IsFilter);
        return setting is null ? [] : [.. Items(setting[FilterPrefix.Length..])];
    }

    private static bool IsFilter(string setting) => setting.StartsWith(FilterPrefix, StringComparison.Ordinal);

    private static string SlotNameIn(ShutdownRecord record) => record.Reason[ReasonPrefix.Length..];

    private static ImmutableArray<string> ForeignNames(ImmutableArray<string> names) =>
        names.IsEmpty ? names : [.. names.Except(OwnNames(names).SelectMany(WithOwnerMarker))];

    private bool IsNotAmong(SlotSet slots, string name) => !slots.Contains(_goal.IndexOf(name));

    private bool IsFilteredByOthers(int slot)
    {
        var name = _goal.Slots[slot].Name;
        return ForeignNames(_filteredNames).Any(pattern => AllocationFilter.Matches(pattern, name));
    }

    private SlotSet SlotsOf(IEnumerable<string> names) =>
        SlotSet.Of(names.Select(_goal.IndexOf).Where(slot => slot >= 0));
}
