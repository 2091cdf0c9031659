using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Governing;
using Quorum.Features.Images;
using Quorum.Features.Images.Config;
using Quorum.Features.Retentions;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>
/// Checks, plans and applies the folder <c>cluster/</c>. It reports nothing if the team has never had that folder.
/// </summary>
/// <exception cref="StageException">A file is refused.</exception>
internal sealed class ClusterDeclarations(StageContext context)
{
    private readonly IReadOnlyList<Definition> _declared = Read(context.Settings);

    /// <summary>The hash of each definition, from which a later plan detects changes. It is null if nothing is declared.</summary>
    public Dictionary<string, string>? Hashes => _declared.Count == 0 ? null : DeclarationsHistory.HashesOf(_declared);

    /// <summary>The values of each definition, with secrets masked. It is null if nothing is declared.</summary>
    public Dictionary<string, string>? Values => _declared.Count == 0 ? null : DeclarationsHistory.ValuesOf(_declared);

    /// <inheritdoc cref="DeclarationsDeployer.Restore"/>
    public RestoreBaseline? Restore { get; init; }

    public DeclarationsDeployer Deployer => field ??= new(context, _declared) { Restore = Restore };

    private DeclarationsPlanner Planner => new(context.Settings, _declared, Image);

    private Lazy<NodeImage> Image => new(() => context.ImageSource.NodeImage);

    /// <inheritdoc cref="ClusterFolder.Read"/>
    public static IReadOnlyList<Definition> Read(QuorumSettings settings, bool onlyForUsers = false)
    {
        var version = ElasticsearchVersion.Parse(settings.ElasticsearchVersion);
        var declared = ClusterFolder.Read(settings.Root, version, ProfileNames.Of(settings), onlyForUsers: onlyForUsers);
        return settings.Kibana ? [.. declared.Select(DeclaredUsers.WithKibana)] : declared;
    }

    /// <returns>Why <c>cluster/</c> cannot be read, or null if it can.</returns>
    public static Problem? FindRefusal(QuorumSettings settings) => Problem.OfRefused(() => Read(settings));

    public bool DiffersFrom(Dictionary<string, string>? earlierHashes) =>
        !DeclarationsHistory.HashesOf(_declared).ToHashSet().SetEquals(earlierHashes ?? []);

    /// <inheritdoc cref="DeclarationsHistory.Governing"/>
    public IEnumerable<GoverningChange> GoverningSince(Dictionary<string, string>? earlierValues) =>
        earlierValues is null ? [] : DeclarationsHistory.Governing(_declared, earlierValues);

    /// <summary>Describes how <c>cluster/</c> has changed since an earlier plan, followed by any warnings about its files.</summary>
    public DeclaredPlan ChangesSince(Dictionary<string, string>? earlierHashes, Dictionary<string, string>? earlierValues = null)
    {
        var changes = DeclarationsHistory.Changes(_declared, earlierHashes ?? [], earlierValues);
        var earlier = DeclarationsHistory.EarlierVersions(_declared, earlierHashes ?? [], earlierValues);
        var planner = new DeclarationsPlanner(context.Settings, _declared, Image) { AssumedDeployed = earlier };
        var warnings = planner.WarningsWithoutCluster(isNewCluster: false);
        return new([.. changes.Select(Words.OneLine)], [.. warnings], DiffersFrom(earlierHashes));
    }

    /// <param name="cluster">The cluster to compare with, or null if there is none.</param>
    public Task<DeclaredPlan> PlanAsync(
        ProvisionedCluster? cluster, CancellationToken cancellation, bool isNew = false, bool keepsImage = false) =>
        Planner.PlanAsync(cluster, isNew, keepsImage, probesLogins: true, cancellation);

    /// <summary>Runs the same checks on the files as Plan does. Deploy calls this before it changes anything.</summary>
    /// <param name="digest">The digest of the image to deploy, or null if the registry does not have it.</param>
    /// <returns>The plan's warnings.</returns>
    public async Task<IReadOnlyList<Problem>> CheckAsync(
        string? digest, Func<Task<ProvisionedCluster>> findCluster, CancellationToken cancellation)
    {
        if (_declared.Count == 0) return [];

        var deployedVersions = await context.DeployedImages.VersionsAsync(cancellation);
        var isNew = deployedVersions.Count == 0;

        ProvisionedCluster? cluster = null;
        var keepsImage = false;
        try
        {
            if (!isNew)
            {
                cluster = await findCluster();
                var deployed = await context.DeployedImages.SingleAsync(cancellation);
                keepsImage = deployed.Image.Digest == digest;
            }
        }
        catch (StageException)
        {
            // The cluster cannot be read, but a later stage may repair it. Check the files without the cluster.
        }

        // The passwords are tested later, when the deployment applies the folder.
        var plan = await Planner.PlanAsync(cluster, isNew, keepsImage, probesLogins: false, cancellation);
        return plan.Warnings;
    }

    /// <summary>
    /// Checks before the roll that <c>cluster/</c> can be applied afterwards. Throws if not, for example because a policy is missing.
    /// </summary>
    public async Task RequireApplicableAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (_declared.Count == 0) return;

        try
        {
            if (await cluster.HasFormedAsync(cancellation)) await Deployer.RequireApplicableAsync(cluster, cancellation);
        }
        catch (ElasticsearchException)
        {
            // Do not block the roll on an Elasticsearch error, because the roll may repair the cluster. The files in cluster/ are checked
            // again after the roll.
        }
    }

    /// <summary>Returns why a retention must not be written. The folder that was deployed last passes, as after a restore.</summary>
    public async Task<StageException?> RefusalOfRetentionsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (_declared.Count == 0 || !await MayHaveChangedAsync(cancellation)) return null;

        var reading = DeclarationsReader.ReadAsync(cluster, ClusterUse.Deploy, _declared, cancellation);
        var content = await StepFailedException.WrapFailureAsync($"{DeclarationsDeployer.Title} is not applied", reading);
        return Planner.RefusalOfRetentions(content!);
    }

    /// <summary>Returns whether the folder may differ from what was last deployed, without contacting the cluster.</summary>
    public async Task<bool> MayHaveChangedAsync(CancellationToken cancellation)
    {
        var deployed = await context.Deployed.ReadAsync(cancellation);
        return !deployed.HasDefinitions(HashOf(_declared));
    }

    /// <summary>
    /// Applies as much of <c>cluster/</c> as possible while the rolling restart is blocked. Changes that need the new image, for example
    /// for a plugin, are postponed. The caller must hold the cluster's lock.
    /// </summary>
    /// <returns>Sentences that list the applied and the postponed changes.</returns>
    /// <exception cref="StageException">A file would be invalid even with the new image. Nothing was applied.</exception>
    public async Task<IReadOnlyList<string>> ApplyBeforeTheRollAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await RequireApplicableAsync(cluster, cancellation);
        var messages = await Deployer.ApplyWhatNeedsNoRollAsync(cluster, progress, cancellation);

        var keys = await Deployer.ReconcileKeysAsync(cluster, StageOutcome.Unchanged("", ""), cancellation);
        return [.. messages, .. keys.Facts.Select(fact => $"{fact.Key}: {fact.Value}")];
    }

    /// <summary>
    /// Applies the files in <c>cluster/</c> after a deployment's rolling restart, and then updates each API key to match its login's roles.
    /// The caller must hold the cluster's lock.
    /// </summary>
    /// <returns>The given outcome, with the applied changes added.</returns>
    /// <exception cref="StepFailedException">One of the two steps failed.</exception>
    public async Task<StageOutcome> ApplyAsync(
        ProvisionedCluster cluster,
        StageOutcome outcome,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var applying = Deployer.ApplyFolderAsync(cluster, outcome, progress, cancellation);
        outcome = await StepFailedException.WrapFailureAsync($"{DeclarationsDeployer.Title} is not applied", applying);

        var reconcilingKeys = Deployer.ReconcileKeysAsync(cluster, outcome, cancellation);
        return await StepFailedException.WrapFailureAsync(
            "the permissions of the API keys could not be checked or updated", reconcilingKeys);
    }

    /// <summary>Returns a hash of all definitions. Checkouts with the same hash declare the same definitions.</summary>
    public static string HashOf(IEnumerable<Definition> declared) =>
        ShortHash.Of(declared.Select(definition => $"{definition.Id} {definition.Hash}").Order(StringComparer.Ordinal));
}
