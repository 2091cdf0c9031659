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
internal sealed class CompatibilityCheck(PlannedCluster cluster, ClusterContent content, IReadOnlyList<Definition> declared)
{
    public const string ClusterShardLimit = "cluster.routing.allocation.total_shards_per_node";

    private readonly IReadOnlyList<Definition> _declared = [.. declared.Where(each => !content.UnsupportedKinds.Contains(each.Id.Kind))];

    private Dictionary<Id, Definition> DefinitionsById => field ??= content.StoredWith(_declared);

    private Placement Placement => field ??= new(cluster, DeclaredShardLimit());

    private Version Version => new(cluster.Version.Major, cluster.Version.Minor);

    private IEnumerable<Definition> DeclaredTemplates => Declared(Kind.Component).Concat(Declared(Kind.Template));

    /// <summary>Returns only the problems that editing a file can fix. Quorum does not reject manually created definitions.</summary>
    public IEnumerable<Incompatibility> FindIncompatibilities()
    {
        var indices = NewIndices();

        // An unused component template is checked as if it were the only component of an index template.
        var unused = Declared(Kind.Component).Except(indices.SelectMany(index => index.Parts));
        var componentIndices = unused.Select(component => NewIndex.Of(component, DefinitionsById)).Where(IsUnusableInDataStream);
        var priorities = new TemplatePriority(content, Version);

        return InFiles(
        [
            .. Declared(Kind.Setting).Select(setting => CheckWatermark(setting) ?? CheckShardLimit(setting)),
            .. Declared(Kind.Ilm).Select(policy => new Lifecycle(policy).CheckReplicas()),
            .. Declared(Kind.Ilm).SelectMany(CheckAwaitedPolicies),
            .. _declared.Select(CheckBuiltInName),
            .. Declared(Kind.Template).Select(priorities.Check),
            .. DeclaredTemplates.Concat(Declared(Kind.Index)).SelectMany(template => AnalysisFiles.FindMissing(template, cluster)),
            .. DeclaredTemplates.Concat(Declared(Kind.Index)).SelectMany(CheckSynonymSets),
            .. Declared(Kind.Index).Select(index => CheckPlacement(NewIndex.Of(index, DefinitionsById))),
            .. indices.Concat(componentIndices).Select(CheckPlacement),
        ]);
    }

    /// <summary>Finds the retentions that do not do what their files say, and refuses those that are new.</summary>
    /// <param name="deployed">The declared definitions as they are deployed. A mistake that they share blocks no deployment.</param>
    public IEnumerable<Incompatibility> FindRetentionMistakes(IReadOnlyList<Definition> deployed)
    {
        var known = new CompatibilityCheck(cluster, content, deployed).FindRetentionMistakes().Select(KeyOf).ToHashSet();
        return FindRetentionMistakes().Select(mistake => known.Contains(KeyOf(mistake)) ? mistake : mistake with { IsRefused = true });

        static (Id, string) KeyOf(Incompatibility mistake) => (mistake.Source.Id, mistake.What);
    }

    /// <summary>Finds the retentions that do not do what their files say, whether or not they are deployed.</summary>
    public IEnumerable<Incompatibility> FindRetentionMistakes()
    {
        // A template whose file was deleted is about to be removed.
        var indices = NewIndices().FindAll(index =>
            index.Template.Location.Length > 0 || content.AppliedRecords.GetValueOrDefault(index.Template.Id)?.IsCreatedByQuorum != true);
        return InFiles(
        [
            .. indices.Select(CheckRollover),
            .. Declared(Kind.Ilm).SelectMany(policy => CheckPolicy(policy, indices)),
            .. _declared.SelectMany(AmbiguousAges.FindIn),
            .. DeclaredTemplates.SelectMany(Lifecycle.FindWriteAliases),
            .. new TemplatePriority(content, Version).FindHiddenByHand([.. Declared(Kind.Template)]),
        ]);
    }

    private static IEnumerable<Incompatibility> InFiles(IEnumerable<Incompatibility?> found) =>
        found.OfType<Incompatibility>().Where(problem => problem.Source.Location.Length > 0).DistinctBy(problem => $"{problem}");

    private List<NewIndex> NewIndices() =>
        [.. DefinitionsById.Values.Where(each => each.Id.Kind == Kind.Template).Select(each => NewIndex.Of(each, DefinitionsById))];

    private IEnumerable<Definition> Declared(Kind kind) => _declared.Where(definition => definition.Id.Kind == kind);

    private SourcedSetting? DeclaredShardLimit()
    {
        var limit = Declared(Kind.Setting).FirstOrDefault(setting => setting.Id.Name == ClusterShardLimit);
        return limit is null ? null : new(ClusterShardLimit, $"{limit.Body}", limit);
    }

    private Incompatibility? CheckWatermark(Definition setting)
    {
        var smallestVolumeGiB = cluster.DataSlots.Min(slot => slot.VolumeSize);
        var watermarkProblem = WatermarkCheck.Check(setting.Id.Name, $"{setting.Body}", smallestVolumeGiB);
        if (watermarkProblem is null) return null;

        var problem = $"{setting.Id.Name}: {setting.Body} {watermarkProblem.What}";
        return new(setting, problem, watermarkProblem.Remedy, watermarkProblem.Handling == SettingHandling.Refused);
    }

    private Incompatibility? CheckShardLimit(Definition setting)
    {
        if (setting.Id.Name is not (ClusterShardLimit or "cluster.max_shards_per_node")) return null;

        var limit = NewIndex.ToNumber($"{setting.Body}");
        var nodes = cluster.DataSlots.Count;
        var needed = DisablingSettings.ReservedShardCopies + content.Indices.Sum(CopiesOf);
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
        foreach (var stream in content.StreamsWrittenUnder(policy.Id.Name)) yield return lifecycle.CheckStream(stream);

        // Skip a template if its shards cannot be allocated even before the first lifecycle phase. CheckPlacement reports that problem.
        var managedIndices = indices.Where(index => index[IlmSettings.PolicySetting]?.Value == policy.Id.Name)
            .DefaultIfEmpty(NewIndex.Of(policy, DefinitionsById))
            .Where(index => Placement.Check(index) is null);
        foreach (var index in managedIndices) yield return lifecycle.CheckPhases(index, Placement);
    }

    private IEnumerable<Incompatibility> CheckAwaitedPolicies(Definition policy) =>
        from snapshotPolicy in policy.References
        where !DefinitionsById.ContainsKey(snapshotPolicy) && !content.UnsupportedKinds.Contains(snapshotPolicy.Kind)
        where snapshotPolicy.Name != RepositoryGoal.Nightly.Id
        select new Incompatibility(
            policy,
            $"wait_for_snapshot refers to {snapshotPolicy}, which does not exist",
            $"use Quorum's snapshot policy {RepositoryGoal.Nightly.Id}, or add cluster/{Kind.Slm.Folder}/{snapshotPolicy.Name}.json",
            IsRefused: content.WasRead);

    /// <summary>
    /// Finds references to missing synonym sets. Elasticsearch accepts such a template, but its indices are then red or silently have no
    /// synonyms.
    /// </summary>
    private IEnumerable<Incompatibility> CheckSynonymSets(Definition template) =>
        from set in template.References
        where set.Kind == Kind.Synonyms && !DefinitionsById.ContainsKey(set)
        let isCertain = content.WasRead && !content.CannotReadSynonyms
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
        var isNewCluster = content.WasRead && content.Stored.Count == 0;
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
        return Placement.Check(index.With([hot])) is not null;
    }

    private Incompatibility? CheckPlacement(NewIndex index)
    {
        var problem = Placement.Check(index);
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
        var policy = setting is null ? null : DefinitionsById.GetValueOrDefault(new(Kind.Ilm, setting.Value));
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
