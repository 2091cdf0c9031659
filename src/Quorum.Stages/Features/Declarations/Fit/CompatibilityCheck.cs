using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Images.Config;
using Quorum.Features.Snapshots;
using Quorum.Infra.Config;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Declarations.Fit;

/// <summary>
/// Checks that the definitions are compatible with the planned nodes, the image and each other, without sending any request. Unchanged
/// definitions are checked too, because the nodes may change.
/// </summary>
internal sealed class CompatibilityCheck
{
    public const string ClusterShardLimit = "cluster.routing.allocation.total_shards_per_node";

    private readonly PlannedCluster _cluster;
    private readonly ClusterContent _content;
    private readonly IReadOnlyList<Definition> _declared;
    private readonly Dictionary<Id, Definition> _definitionsById;
    private readonly Placement _placement;

    public CompatibilityCheck(PlannedCluster cluster, ClusterContent content, IReadOnlyList<Definition> declared)
    {
        _cluster = cluster;
        _content = content;
        _declared = [.. declared.Where(definition => !content.UnsupportedKinds.Contains(definition.Id.Kind))];

        _definitionsById = new(content.Stored);
        foreach (var definition in _declared) _definitionsById[definition.Id] = definition;

        var limit = Declared(Kind.Setting).FirstOrDefault(setting => setting.Id.Name == ClusterShardLimit);
        _placement = new(cluster, limit is null ? null : new(ClusterShardLimit, $"{limit.Body}", limit));
    }

    private Version Version => new(_cluster.Version.Major, _cluster.Version.Minor);

    private IEnumerable<Definition> DeclaredTemplates => Declared(Kind.Component).Concat(Declared(Kind.Template));

    /// <summary>Returns only the problems that editing a file can fix. Quorum does not reject manually created definitions.</summary>
    public IEnumerable<Incompatibility> FindIncompatibilities()
    {
        var indices = NewIndices();

        // An unused component template is checked as if it were the only component of an index template.
        var unused = Declared(Kind.Component).Except(indices.SelectMany(index => index.Parts));
        var componentIndices = unused.Select(component => NewIndex.Of(component, _definitionsById)).Where(IsUnusableInDataStream);
        var priorities = new TemplatePriority(_content, Version);

        return InFiles(
        [
            .. Declared(Kind.Setting).Select(setting => CheckWatermark(setting) ?? CheckShardLimit(setting)),
            .. Declared(Kind.Ilm).Select(policy => new Lifecycle(policy).CheckReplicas()),
            .. Declared(Kind.Ilm).SelectMany(CheckAwaitedPolicies),
            .. _declared.Select(CheckBuiltInName),
            .. Declared(Kind.Template).Select(priorities.Check),
            .. DeclaredTemplates.Concat(Declared(Kind.Index)).SelectMany(template => AnalysisFiles.FindMissing(template, _cluster)),
            .. DeclaredTemplates.Concat(Declared(Kind.Index)).SelectMany(CheckSynonymSets),
            .. Declared(Kind.Index).Select(index => CheckPlacement(NewIndex.Of(index, _definitionsById))),
            .. indices.Concat(componentIndices).Select(CheckPlacement),
        ]);
    }

    /// <summary>Finds the retentions that do not do what their files say, and refuses those that are new.</summary>
    /// <param name="deployed">The declared definitions as they are deployed. A mistake that they share blocks no deployment.</param>
    public IEnumerable<Incompatibility> FindRetentionMistakes(IReadOnlyList<Definition> deployed)
    {
        var known = new CompatibilityCheck(_cluster, _content, deployed).FindRetentionMistakes().Select(KeyOf).ToHashSet();
        return FindRetentionMistakes().Select(mistake => known.Contains(KeyOf(mistake)) ? mistake : mistake with { IsRefused = true });

        static (Id, string) KeyOf(Incompatibility mistake) => (mistake.Source.Id, mistake.What);
    }

    /// <summary>Finds the retentions that do not do what their files say, whether or not they are deployed.</summary>
    public IEnumerable<Incompatibility> FindRetentionMistakes()
    {
        // A template whose file was deleted is about to be removed.
        var indices = NewIndices().FindAll(index =>
            index.Template.Location.Length > 0 || _content.AppliedRecords.GetValueOrDefault(index.Template.Id)?.IsCreatedByQuorum != true);
        return InFiles(
        [
            .. indices.Select(CheckRollover),
            .. Declared(Kind.Ilm).SelectMany(policy => CheckPolicy(policy, indices)),
            .. _declared.SelectMany(AmbiguousAges.FindIn),
            .. DeclaredTemplates.SelectMany(Lifecycle.FindWriteAliases),
            .. new TemplatePriority(_content, Version).FindHiddenByHand([.. Declared(Kind.Template)]),
        ]);
    }

    private static IEnumerable<Incompatibility> InFiles(IEnumerable<Incompatibility?> found) =>
        found.OfType<Incompatibility>().Where(problem => problem.Source.Location.Length > 0).DistinctBy(problem => $"{problem}");

    private List<NewIndex> NewIndices() =>
        [.. _definitionsById.Values.Where(each => each.Id.Kind == Kind.Template).Select(each => NewIndex.Of(each, _definitionsById))];

    private IEnumerable<Definition> Declared(Kind kind) => _declared.Where(definition => definition.Id.Kind == kind);

    private Incompatibility? CheckWatermark(Definition setting)
    {
        var smallestVolumeGiB = _cluster.DataSlots.Min(slot => slot.VolumeSize);
        var watermarkProblem = WatermarkCheck.Check(setting.Id.Name, $"{setting.Body}", smallestVolumeGiB);
        if (watermarkProblem is null) return null;

        var problem = $"{setting.Id.Name}: {setting.Body} {watermarkProblem.What}";
        return new(setting, problem, watermarkProblem.Remedy, watermarkProblem.Handling == SettingHandling.Refused);
    }

    private Incompatibility? CheckShardLimit(Definition setting)
    {
        if (setting.Id.Name is not (ClusterShardLimit or "cluster.max_shards_per_node")) return null;

        var limit = NewIndex.ToNumber($"{setting.Body}");
        var nodes = _cluster.DataSlots.Count;
        var needed = DisablingSettings.ReservedShardCopies + _content.Indices.Sum(CopiesOf);
        if (limit is null or < 1 || (long)limit * nodes >= needed) return null;

        return new(
            setting,
            $"{setting.Id.Name}={limit} leaves room for {limit * nodes} shard copies on {nodes} data nodes, "
                + $"but the cluster needs {needed}",
            $"raise the limit to more than {needed / nodes}",
            IsRefused: true);
    }

    public static int CopiesOf(IndexSettings index)
    {
        var shards = NewIndex.ToNumber(index["index.number_of_shards"]) ?? 1;
        var replicas = NewIndex.ToNumber(index["index.number_of_replicas"]) ?? 1;
        return shards * (1 + replicas);
    }

    private IEnumerable<Incompatibility?> CheckPolicy(Definition policy, List<NewIndex> indices)
    {
        var lifecycle = new Lifecycle(policy);
        yield return lifecycle.CheckDeletePhase();
        foreach (var stream in _content.StreamsWrittenUnder(policy.Id.Name)) yield return lifecycle.CheckStream(stream);

        // Skip a template if its shards cannot be allocated even before the first lifecycle phase. CheckPlacement reports that problem.
        var managedIndices = indices.Where(index => index[IlmSettings.PolicySetting]?.Value == policy.Id.Name)
            .DefaultIfEmpty(NewIndex.Of(policy, _definitionsById))
            .Where(index => _placement.Check(index) is null);
        foreach (var index in managedIndices) yield return lifecycle.CheckPhases(index, _placement);
    }

    private IEnumerable<Incompatibility> CheckAwaitedPolicies(Definition policy) =>
        from snapshotPolicy in policy.References
        where !_definitionsById.ContainsKey(snapshotPolicy) && !_content.UnsupportedKinds.Contains(snapshotPolicy.Kind)
        where snapshotPolicy.Name != RepositoryGoal.Nightly.Id
        select new Incompatibility(
            policy,
            $"wait_for_snapshot refers to {snapshotPolicy}, which does not exist",
            $"use Quorum's snapshot policy {RepositoryGoal.Nightly.Id}, or add cluster/{Kind.Slm.Folder}/{snapshotPolicy.Name}.json",
            IsRefused: _content.WasRead);

    /// <summary>
    /// Finds references to missing synonym sets. Elasticsearch accepts such a template, but its indices are then red or silently have no
    /// synonyms.
    /// </summary>
    private IEnumerable<Incompatibility> CheckSynonymSets(Definition template) =>
        from set in template.References
        where set.Kind == Kind.Synonyms && !_definitionsById.ContainsKey(set)
        let isCertain = _content.WasRead && !_content.CannotReadSynonyms
        select new Incompatibility(
            template,
            isCertain ? $"there is no {set}" : $"no file declares {set}, and Quorum did not check whether the cluster has it",
            $"correct the name, or add cluster/{set.Kind.Folder}/{set.Name}.json",
            IsRefused: isCertain);

    /// <summary>
    /// Refuses a definition that has the name of a built-in definition. This check uses a static list, and is only for a cluster that does
    /// not exist yet and so cannot be queried.
    /// </summary>
    private Incompatibility? CheckBuiltInName(Definition definition)
    {
        var isNewCluster = _content.WasRead && _content.Stored.Count == 0;
        if (!isNewCluster || !BuiltInNames.Contains(definition.Id, Version)) return null;

        return new(definition, $"{definition.Id} is built in", BuiltInNames.RemedyFor(definition.Id), IsRefused: true);
    }

    /// <summary>
    /// Returns false if an unused component template would work in a data stream: it sets no tier, and the hot nodes can hold its shards.
    /// Quorum reports no allocation problem for such a component, because it may be meant for a built-in data stream.
    /// </summary>
    private bool IsUnusableInDataStream(NewIndex index)
    {
        if (index[Placement.TierPreference] is not null) return true;

        var hot = new SourcedSetting(Placement.TierPreference, NodeRole.Hot, index.Template);
        return _placement.Check(index.With([hot])) is not null;
    }

    private Incompatibility? CheckPlacement(NewIndex index)
    {
        var problem = _placement.Check(index);
        if (problem is null) return null;

        // The faulty setting may come from a component template that has no file in cluster/. In that case, point the user to the index
        // template's file, where the setting can be overridden.
        if (problem.Source.Location.Length == 0) problem = problem with { Source = index.Template };

        var consequence = problem.IsRefused ? "would be red" : "would stay yellow and halt every roll";
        var subject = index.Template.Id.Kind == Kind.Index ? $"{index.Template.Id}" : $"the indices of {index.Template.Id}";
        return problem with { What = $"{problem.What}, so {subject} {consequence}" };
    }

    private Incompatibility? CheckRollover(NewIndex index)
    {
        var setting = index[IlmSettings.PolicySetting];
        var policy = setting is null ? null : _definitionsById.GetValueOrDefault(new(Kind.Ilm, setting.Value));
        if (policy is null) return null;

        var problem = new Lifecycle(policy).CheckRollover(index);
        return problem is { Source.Location.Length: 0 }
            ? problem with { Source = policy.Location.Length > 0 ? policy : setting!.Source, What = UndeclaredTemplateMessage(problem) }
            : problem;
    }

    private static string UndeclaredTemplateMessage(Incompatibility problem) =>
        $"{problem.Source.Id} cannot use this policy: {problem.What}. "
            + "The template has no file in cluster/, so any change to it must be made in Elasticsearch";
}
