using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Governing;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Declarations.Simulation;
using Quorum.Features.Logins;
using Quorum.Features.Retentions;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Applies <c>cluster/</c> to a provisioned cluster, and reports the changes in the stage's outcome.</summary>
internal sealed class DeclarationsDeployer(StageContext context, IReadOnlyList<Definition> declared)
{
    public const string Title = ClusterFolder.Name + "/";

    // Changes applied before the roll are kept here, so that they can be reported together with the later changes.
    private readonly List<Change> _appliedBeforeRoll = [];
    private readonly ProgramRemovals _programs = new(context.Settings.Consent);
    private AccountKeys? _keys;
    private ReviewedChanges? _reviewed;

    public IReadOnlyList<Change> AppliedBeforeTheRoll => _appliedBeforeRoll;

    /// <summary>Decides about the governing changes in a restore. Null in a deployment, where the user's consent does.</summary>
    public RestoreBaseline? Restore { get; init; }

    private List<Change> PostponedIndices =>
        [.. declared.Where(each => each.Id.Kind == Kind.Index).Select(index => new Change(Verb.Skip, index.Id, index, null, null))];

    /// <summary>
    /// Validates the changes from <c>cluster/</c> on the running nodes before the roll. Ignores errors that this deployment may fix.
    /// </summary>
    /// <exception cref="StageException">A change cannot be made.</exception>
    public async Task RequireApplicableAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var content = await DeclarationsReader.ReadAsync(cluster, ClusterUse.Deploy, declared, cancellation);
        if (content is null) return;

        var set = await CheckedChangesAsync(cluster, content, cancellation);
        var refusals = await SimulateAsync(cluster, set, content, cancellation);
        if (refusals.Count == 0) return;

        var forecast = await DeploymentForecast.OfAsync(context, keepsImage: false, changed: [], cancellation);
        refusals.RemoveAll(forecast.MayFix);
        if (refusals.Count > 0) throw ClusterFolder.ValidationError(refusals.ConvertAll(refusal => refusal.Message));
    }

    /// <returns>The changes to make, or null if <c>cluster/</c> is empty and the cluster has no record of applied definitions.</returns>
    private async Task<ChangeSet?> ChangesAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var content = await DeclarationsReader.ReadAsync(cluster, ClusterUse.Deploy, declared, cancellation);
        if (content is null) return null;

        await LoginProbe.ProbeAsync(cluster, content, declared, cancellation);
        return await CheckedChangesAsync(cluster, content, cancellation);
    }

    private async Task<ChangeSet> CheckedChangesAsync(
        ProvisionedCluster cluster, ClusterContent content, CancellationToken cancellation, Func<Change, bool>? filter = null)
    {
        var set = ChangeSet.Between(content, declared, ProfileNames.Of(context.Settings));
        if (filter is not null) set = set with { Changes = [.. set.Changes.Where(filter)] };

        var users = await UsersAsync(cluster, cancellation);
        set = await users.WithReturnsAsync(_programs.Withhold(set), cancellation);
        await users.RequirePasswordsAsync(set, cancellation);
        await users.RequireTunnelForKeysAsync(set, cancellation);
        return set;
    }

    /// <summary>Applies only the additions and removals of logins, with their roles and API keys.</summary>
    /// <param name="beforeFirstChange">A check that runs before the first change. It is skipped if there are no changes.</param>
    /// <param name="filter">A filter for the changes, or null to include all.</param>
    public async Task<IReadOnlyList<Change>> ApplyLoginsAsync(
        ProvisionedCluster cluster, Func<IReadOnlyList<Difference>, Task> beforeFirstChange, IProgress<StageProgress> progress,
        CancellationToken cancellation, Func<Change, bool>? filter = null)
    {
        var content = await DeclarationsReader.ReadAsync(cluster, ClusterUse.Deploy, declared, cancellation);
        if (content is null) return [];

        var logins = (await CheckedChangesAsync(cluster, content, cancellation, filter)).OnlyLoginChanges();
        if (!logins.ChangesCluster) return [];

        await beforeFirstChange([.. logins.Changes.Select(DifferenceOf)]);
        var applier = await ApplierAsync(cluster, cancellation);
        await applier.ApplyAsync(logins, cancellation);
        _appliedBeforeRoll.AddRange(logins.Changes.Except(applier.NotRemoved));
        await context.Deployed.FinishAsync(StepKind.Logins, cancellation);

        await ReconcileKeysAsync(cluster, StageOutcome.Unchanged("", ""), cancellation);
        foreach (var change in _appliedBeforeRoll) progress.Report(new(Title, $"{change}"));
        return _appliedBeforeRoll;
    }

    public async Task<StageOutcome> ApplyFolderAsync(
        ProvisionedCluster cluster,
        StageOutcome outcome,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        ChangeSet? set;
        try
        {
            set = await ChangesAsync(cluster, cancellation);
        }
        catch (ElasticsearchException) when (!Directory.Exists(Path.Combine(context.Settings.Root, ClusterFolder.Name)))
        {
            // The repository has no cluster/ folder, so a failed Elasticsearch request need not fail the deployment. At worst, a template
            // or role whose file was deleted stays in the cluster until a later deployment.
            return outcome;
        }

        var store = Restore is null ? await IndexStore.OpenAsync(context, cancellation) : null;
        if (set is null && _appliedBeforeRoll.Count == 0 && store?.IsEmpty != false)
        {
            await context.Deployed.FinishAsync(StepKind.Definitions, cancellation);
            return outcome;
        }

        // Report the logins that were removed before the roll, even if cluster/ now declares nothing.
        set ??= new([], []);
        await RecordMissingFilesAsync(cluster, set, cancellation);

        var reviewed = await ReviewAsync(cluster, set, cancellation);
        set = reviewed.Set;

        var planned = set.Changes;
        IEnumerable<string> warnings = [];
        if (set.ChangesCluster)
        {
            var applier = await ApplierAsync(cluster, cancellation);
            warnings = await applier.ApplyAsync(set, cancellation);
            set = set with { Changes = [.. set.Changes.Except(applier.NotRemoved)] };
        }

        var done = set.Changes.Where(change => change.ChangesCluster).ToList();

        // A restore creates no declared index, because an empty one would hide what the snapshot lacks.
        var ofIndices = PostponedIndices;
        if (store is not null) (outcome, ofIndices) = await ApplyIndicesAsync(cluster, store, set, outcome, progress, cancellation);
        done.AddRange(ofIndices.Where(change => change.ChangesCluster));
        foreach (var change in done) progress.Report(new(Title, $"{change}"));
        await RecordAsync(planned, done, [.. reviewed.Withheld, .. ofIndices.Except(done)], cancellation);
        outcome = outcome.WithProblems(_programs.Undone);

        return WithChanges(
            outcome, set with { Changes = [.. _appliedBeforeRoll, .. set.Changes] }, [.. _appliedBeforeRoll, .. done], warnings);
    }

    /// <returns>The outcome with its warnings, and the changes that were made or skipped.</returns>
    private async Task<(StageOutcome Outcome, List<Change> Changes)> ApplyIndicesAsync(
        ProvisionedCluster cluster, IndexStore store, ChangeSet applied, StageOutcome outcome, IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        if (!IndexReview.IsNeeded(store, declared, new(applied.After))) return (outcome, []);

        // A key must not keep a permission that its login has lost, for as long as a rebuild takes.
        if (applied.ChangesCluster) await ReconcileKeysAsync(cluster, outcome, cancellation);

        var indices = new IndexDeployer(cluster, await cluster.ClientAsync(ClusterUse.Admin, cancellation), store, progress, cancellation);
        await indices.ApplyAsync(declared);
        return (outcome.WithProblems(indices.Problems).Advising(indices.Next), indices.Changes);
    }

    /// <returns>Sentences that list the applied changes and the changes that wait for the roll.</returns>
    public async Task<IReadOnlyList<string>> ApplyWhatNeedsNoRollAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var content = await DeclarationsReader.ReadAsync(cluster, ClusterUse.Deploy, declared, cancellation);
        if (content is null) return Describe(_appliedBeforeRoll, deferred: []);

        await LoginProbe.ProbeAsync(cluster, content, declared, cancellation);
        var set = await CheckedChangesAsync(cluster, content, cancellation);
        RefusedDefinition[] refusals =
        [
            .. await SimulateAsync(cluster, set, content, cancellation),
            .. (await DeclarationsSimulation.RefusalsAsync(cluster, content, declared, cancellation)).Refusals,
        ];
        var deferred = set.DeferredBy(refusals.Select(refusal => refusal.Id));

        var reviewed = await ReviewAsync(cluster, set with { Changes = [.. set.Changes.Except(deferred)] }, cancellation);
        var immediateChanges = reviewed.Set;
        var applier = await ApplierAsync(cluster, cancellation);
        if (immediateChanges.ChangesCluster) await applier.ApplyAsync(immediateChanges, cancellation);

        var done = immediateChanges.Changes.Where(change => change.ChangesCluster).Except(applier.NotRemoved).ToList();
        await RecordAsync(set.Changes, done, [.. deferred, .. reviewed.Withheld, .. PostponedIndices], cancellation);
        foreach (var change in done) progress.Report(new(Title, $"{change}"));

        var messages = Describe([.. _appliedBeforeRoll, .. done], deferred);
        return DescribeWithheld([]) is { } withheld ? [.. messages, withheld.What] : messages;
    }

    /// <summary>Returns the error for the writes that lacked a consent, or null. Its one command allows them all.</summary>
    /// <param name="snapshotPolicies">The changes of Quorum's own snapshot policies that this run has also withheld.</param>
    public Problem? DescribeWithheld(IReadOnlyList<GoverningChange> snapshotPolicies)
    {
        var withheld = _reviewed?.Withheld.Select(change => change.Id.DisplayName).ToList() ?? [];
        return GoverningChange.Refusal(
            withheld is [] ? "Not every change was made" : $"{Title} was applied without {Words.List(withheld)}",
            [.. _reviewed?.Governing[Ruling.Withhold] ?? [], .. snapshotPolicies],
            context.Settings.Consent,
            Restore is null ? Advice.Rerun : Advice.Deploy);
    }

    private async Task<ReviewedChanges> ReviewAsync(ProvisionedCluster cluster, ChangeSet set, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var review = new RetentionReview(client, declared, context.Settings.Consent, cancellation);
        return _reviewed = await review.RunAsync(set, Restore is null ? review.ByConsent : Restore.Decide);
    }

    private Task RecordAsync(IEnumerable<Change> planned, List<Change> done, IEnumerable<Change> deferred, CancellationToken cancellation)
    {
        // A definition that Quorum only stops managing stays in the cluster.
        var applied = done.Where(change => change is not { Verb: Verb.Release, Stored: not null });
        var skipped = planned.Select(NameOf).Except(applied.Concat(_appliedBeforeRoll).Select(NameOf));
        return context.Journal.FinishDefinitionsAsync(skipped, [.. deferred.Select(NameOf)], cancellation);
    }

    private static string NameOf(Change change) => $"{change.Id}";

    private static Difference DifferenceOf(Change change) => new(
        new(ItemKind.Definition, NameOf(change)),
        From: change.Stored is { IsDisabled: false } stored ? Manifest.HashPrefix + stored.Hash : null,
        To: change.Wanted is { } wanted ? Manifest.HashPrefix + wanted.Hash : null);

    private static List<string> Describe(IReadOnlyList<Change> done, IReadOnlyList<Change> deferred)
    {
        (string What, IReadOnlyList<Change> Changes)[] parts = [("were applied without the roll", done), ("wait for the roll", deferred)];
        var reported = parts.Where(part => part.Changes.Count > 0);
        return [.. reported.Select(part => $"These changes from {Title} {part.What}: {string.Join("; ", part.Changes)}.")];
    }

    private static async Task<List<RefusedDefinition>> SimulateAsync(
        ProvisionedCluster cluster, ChangeSet set, ClusterContent content, CancellationToken cancellation)
    {
        var deployClient = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var superuser = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
        return await new WriteValidation(deployClient, superuser).RefusalsAsync(set, content, cancellation);
    }

    /// <summary>Updates each API key so that it has the same permissions as its login.</summary>
    public async Task<StageOutcome> ReconcileKeysAsync(
        ProvisionedCluster cluster, StageOutcome outcome, CancellationToken cancellation)
    {
        var logins = await cluster.Secrets.Store.NamesAsync(cluster.Secrets.Names.Logins, cancellation);
        if (logins.Count == 0) return outcome;

        var superuser = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
        var keys = new AccountKeys(cluster.Secrets.Store, cluster.Secrets.Names, superuser, context.Clock);
        if (_keys is not null) keys.IncludeChangesOf(_keys);
        _keys = keys;

        var usesKeys = declared.Any(DeclaredUsers.HasApiKey) || logins.Any(PublishedKeys.IsKeyParameter);
        try
        {
            await keys.ReconcileAllAsync(cancellation);
        }
        catch (ElasticsearchException unreachable) when (unreachable.IsTemporary && !usesKeys)
        {
            // Only warn if the cluster is temporarily unreachable. Neither users.yml nor SSM mentions an API key, so there is probably no
            // key to update.
            return outcome.Warn(
                $"the permissions of API keys could not be checked; the next deployment tries again: {unreachable.Message}");
        }

        return keys.AddTo(outcome);
    }

    /// <summary>
    /// Marks definitions that stay in the cluster although their file was deleted, such as a policy that is still in use. Quorum does not
    /// report manual changes to a marked definition, because there is no file to restore it from.
    /// </summary>
    private static async Task RecordMissingFilesAsync(ProvisionedCluster cluster, ChangeSet set, CancellationToken cancellation)
    {
        var updatedRecords = set.Changes
            .Where(change => change is { Verb: Verb.Keep, LastApplied.DeclaredHash: not AppliedRecord.DeletedFileHash })
            .Select(change => change.LastApplied! with { DeclaredHash = AppliedRecord.DeletedFileHash })
            .ToDictionary(applied => AppliedRecord.SettingOf(applied.Id), string? (applied) => applied.Text);
        if (updatedRecords.Count == 0) return;

        var deployClient = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        await deployClient.PutSettingsAsync(updatedRecords, cancellation);
    }

    private static async Task<Applier> ApplierAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var deployClient = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var superuser = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
        var users = await UsersAsync(cluster, cancellation);
        return new(deployClient, superuser, users);
    }

    private static StageOutcome WithChanges(
        StageOutcome outcome, ChangeSet set, List<Change> done, IEnumerable<string> warnings)
    {
        outcome = outcome.With(Title, done.Count == 0 ? "nothing to change" : string.Join("; ", done));
        if (set.ManuallyCreated.Count > 0)
            outcome = outcome.With("Made by hand, left alone", Words.List(set.ManuallyCreated.Select(id => id.DisplayName)));

        var notDone = set.Changes.Except(done).Select(change => $"{change}");
        outcome = outcome.Warn(notDone.Concat(warnings));

        outcome = outcome.Advising(DeclaredUsers.HowToDelete(set));
        if (done.Count == 0) return outcome;

        var summary = $"{outcome.Summary}; {Words.Count(done.Count, "change")} from {Title}{set.RemovalSummary}{set.ReturnSummary}";
        return outcome with { Result = StageResult.Changed, Summary = summary };
    }

    private static async Task<DeclaredUsers> UsersAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var superuser = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
        return new(cluster.Secrets.Store, cluster.Secrets.Names, superuser);
    }
}
