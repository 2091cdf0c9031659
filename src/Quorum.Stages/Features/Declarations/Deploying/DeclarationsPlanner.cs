using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations.Fit;
using Quorum.Features.Declarations.Governing;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Declarations.Simulation;
using Quorum.Features.Images.Config;
using Quorum.Features.Retentions;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Writes the part of a plan that shows what applying <c>cluster/</c> would change.</summary>
/// <param name="image">The planned image, which is read only if a check needs it.</param>
internal sealed class DeclarationsPlanner(QuorumSettings settings, IReadOnlyList<Definition> declared, Lazy<NodeImage> image)
{
    private const string NoClusterReason = "there is no cluster to compare with, so every definition in cluster/ is listed";

    /// <summary>The definitions that count as deployed if the cluster cannot be read. If null, all do until they are written.</summary>
    public IReadOnlyList<Definition>? AssumedDeployed { get; init; }

    /// <param name="keepsImage">Whether the nodes will keep the image that they run.</param>
    /// <param name="probesLogins">Whether to test the passwords. A broken one adds a change, but no warning or refusal.</param>
    /// <exception cref="StageException">A file is refused.</exception>
    public async Task<DeclaredPlan> PlanAsync(
        ProvisionedCluster? cluster, bool isNewCluster, bool keepsImage, bool probesLogins, CancellationToken cancellation)
    {
        if (cluster is null) return PlanWithoutCluster(NoClusterReason, isNewCluster);

        var (content, readError) = await TryReadAsync(cluster, cancellation);
        if (readError is not null) return PlanWithoutCluster(readError, isNewCluster && readError == NoClusterReason);
        if (content is null) return DeclaredPlan.Empty.With(await ReadIndicesAsync(cluster, new([], []), [], cancellation));

        var couldProbeLogins = probesLogins && await LoginProbe.ProbeAsync(cluster, content, declared, cancellation);
        List<string> notCompared = couldProbeLogins
            ? []
            : ["not compared: the users' passwords, because this run cannot read them from SSM or the cluster did not respond"];
        if (content.CannotReadSynonyms)
            notCompared.Add(
                "not compared: the synonym sets in Elasticsearch may differ from those in cluster/. "
                + "Quorum's Elasticsearch user cannot read them until the next Deploy updates its role");

        var (changeSet, governing) = await ReviewAsync(cluster, ValidatedChanges(content), notCompared, cancellation);
        var (refusals, whySkipped) = await DeclarationsSimulation.RefusalsAsync(cluster, content, declared, cancellation);
        if (whySkipped is not null) notCompared.Add($"the changed definitions were not validated by Elasticsearch: {whySkipped}");

        var simulationWarnings = await EvaluateRefusalsAsync(refusals, cluster, content, keepsImage, cancellation);
        var plan = new DeclaredPlan([.. changeSet.Lines()], [.. Warnings(content), .. simulationWarnings], changeSet.ChangesCluster)
        {
            SkippedChecks = notCompared,
            Governing = governing,
            UnfixedDifferences = [.. changeSet.Changes.Where(change => !change.ChangesCluster)],
        };
        return plan.With(await ReadIndicesAsync(cluster, changeSet, notCompared, cancellation));
    }

    /// <summary>
    /// Checks the files without contacting a cluster. Assumes the Basic licence, unless the node settings request a trial licence.
    /// </summary>
    /// <exception cref="StageException">A file is refused.</exception>
    public IEnumerable<Problem> WarningsWithoutCluster(bool isNewCluster)
    {
        var nodeSettings = DeclarationsReader.NodeSettings(settings);
        var licence = nodeSettings.GetValueOrDefault("xpack.license.self_generated.type");
        var asksForTrial = string.Equals(licence, "trial", StringComparison.OrdinalIgnoreCase);
        return Warnings(new ClusterContent { WasRead = isNewCluster, HasBasicLicence = !asksForTrial, NodeSettings = nodeSettings });
    }

    /// <summary>Checks the retentions again just before they are written, because the cluster may have been unreachable earlier.</summary>
    public StageException? RefusalOfRetentions(ClusterContent content) =>
        FindRetentionMistakes(content)[true].ToList() is [_, ..] refusals ? ClusterFolder.ValidationError(refusals) : null;

    private async Task<(ClusterContent? Content, string? ReadError)> TryReadAsync(
        ProvisionedCluster cluster, CancellationToken cancellation)
    {
        try
        {
            if (!await cluster.HasFormedAsync(cancellation)) return (null, NoClusterReason);

            var nodes = await cluster.NodesAsync(cancellation);
            if (nodes is []) return (null, "no slot has an instance");

            var content = await DeclarationsReader.ReadAsync(cluster, ClusterUse.Smoke, declared, cancellation);
            return (content, null);
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return (null, failure.Message);
        }
    }

    private async Task<(ChangeSet Set, List<GoverningChange> Governing)> ReviewAsync(
        ProvisionedCluster cluster, ChangeSet set, List<string> notCompared, CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var reviewed = await new RetentionReview(client, declared, settings.Consent, cancellation).PreviewAsync(set);
            return (reviewed.Set, [.. reviewed.Governing[Ruling.Write]]);
        }
        catch (ElasticsearchException failure)
        {
            notCompared.Add($"not compared: the retentions of existing data, which Deploy checks before it writes them: {failure.Message}");
            return (set, []);
        }
    }

    private async Task<IndexPlan> ReadIndicesAsync(
        ProvisionedCluster cluster, ChangeSet set, List<string> notCompared, CancellationToken cancellation)
    {
        try
        {
            return await IndexPlan.ReadAsync(cluster, declared, set.After, cancellation);
        }
        catch (ElasticsearchException failure)
        {
            notCompared.Add($"not compared: the declared indices, which Deploy compares before it changes them: {failure.Message}");
            return IndexPlan.Empty;
        }
    }

    private DeclaredPlan PlanWithoutCluster(string why, bool isNewCluster)
    {
        if (declared.Count == 0) return DeclaredPlan.Empty;

        var steps = declared.SelectMany(each => SnapshotFrequency.LinesFor(each).Prepend($"apply {each.Id.DisplayName}"));
        return new([.. steps], [.. WarningsWithoutCluster(isNewCluster)], HasChanges: true) { SkippedChecks = [$"not compared: {why}"] };
    }

    /// <summary>
    /// Returns the changes that applying <c>cluster/</c> would make. If a file is invalid, the remaining checks still run, so that one
    /// exception lists all errors.
    /// </summary>
    private ChangeSet ValidatedChanges(ClusterContent content)
    {
        try
        {
            return ChangeSet.Between(content, declared, ProfileNames.Of(settings));
        }
        catch (StageException refused)
        {
            throw ClusterFolder.ValidationError(
                [refused.Message, .. FindIncompatibilities(content)[true], .. FindRetentionMistakes(content)[true]]);
        }
    }

    private IEnumerable<Problem> Warnings(ClusterContent content)
    {
        var validator = new DefinitionValidator(content, declared);
        var problems = FindIncompatibilities(content);
        var mistakes = FindRetentionMistakes(content);

        var ofIndices = IndexRules.FindInFiles(declared, isNewCluster: content is { WasRead: true, Stored.Count: 0 });
        List<string> refusals = [.. validator.Refusals, .. problems[true], .. ofIndices.Select(refusal => $"{refusal}")];
        if (refusals.Count > 0) throw ClusterFolder.ValidationError([.. refusals, .. mistakes[true]]);
        if (mistakes[true].Any()) throw new RetentionMistakeException(ClusterFolder.ValidationError(mistakes[true]));

        List<string> warnings = [.. ClusterFolder.Warnings(settings), .. validator.Warnings, .. problems[false], .. mistakes[false]];
        return warnings.Select(warning => Problem.Warning(warning));
    }

    /// <returns>A lookup in which the key true has the errors and the key false has the warnings.</returns>
    private ILookup<bool, string> FindIncompatibilities(ClusterContent content) =>
        CheckOf(content).FindIncompatibilities().ToLookup(problem => problem.IsRefused, problem => $"{problem}");

    /// <inheritdoc cref="FindIncompatibilities"/>
    private ILookup<bool, string> FindRetentionMistakes(ClusterContent content)
    {
        var stored =
            from wanted in declared
            where content.Stored.ContainsKey(wanted.Id)
            select wanted with { Body = content.Stored[wanted.Id].Body };
        return CheckOf(content).FindRetentionMistakes(content.WasRead ? [.. stored] : AssumedDeployed ?? declared)
            .ToLookup(mistake => mistake.IsRefused, mistake => $"{mistake}");
    }

    private CompatibilityCheck CheckOf(ClusterContent content) =>
        new(new(settings.Infra.Slots, ElasticsearchVersion.Parse(settings.ElasticsearchVersion), image), content, declared);

    /// <summary>
    /// Decides whether Elasticsearch's errors about files in <c>cluster/</c> fail the plan. Returns them as warnings if the deployment may
    /// resolve them all, for example by installing a missing plugin. Otherwise throws.
    /// </summary>
    private async Task<IEnumerable<Problem>> EvaluateRefusalsAsync(
        List<RefusedDefinition> refusals,
        ProvisionedCluster cluster,
        ClusterContent content,
        bool keepsImage,
        CancellationToken cancellation)
    {
        if (refusals.Count == 0) return [];

        var changed = declared.Where(definition => !content.IsAppliedUnchanged(definition));
        var forecast = await DeploymentForecast.OfAsync(cluster.Context, keepsImage, changed, cancellation);
        var unfixableRefusals = refusals.FindAll(refusal => !forecast.MayFix(refusal));
        if (unfixableRefusals.Count > 0) throw ClusterFolder.ValidationError(unfixableRefusals.ConvertAll(refusal => refusal.Message));

        return refusals.Select(
            refusal => Problem.Warning(
                "the running nodes reject a file, but may accept it with this deployment's new image or settings. "
                    + $"If they still reject it after the roll, Deploy fails: {refusal.Message}"));
    }
}
