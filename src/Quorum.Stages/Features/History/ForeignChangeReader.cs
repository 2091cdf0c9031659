using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>
/// Finds deployed changes that this checkout would undo, by comparing the deployed state, the checkout and their common history. This class
/// is read-only.
/// </summary>
/// <param name="isMainWorkflow">Whether a workflow is running on the main branch, or is previewing a merge into it.</param>
/// <param name="command">The command that an error message tells the user to run again.</param>
internal sealed class ForeignChangeReader(StageContext context, DeploymentRecord record, bool isMainWorkflow, Advice command) : IDisposable
{
    private readonly PastConfigurations _pastConfigurations = new(context.Settings);
    private readonly Dictionary<DeployedCommit, Divergence?> _divergences = [];

    private Deployed Deployed => record.Deployed;

    private List<Divergence> DefinitionDivergences =>
        [.. new[] { Deployed.Logins, Deployed.Definitions }.Select(part => DivergenceFrom(part?.Commit)).OfType<Divergence>()];

    /// <summary>Whether logins were last added or removed by a deployment of commits or edits that this checkout may not have.</summary>
    public bool LacksEarlierLogins => DivergenceFrom(Deployed.Logins?.Commit) is not null;

    public async Task<List<ForeignChanges>> FindInStackAsync(CancellationToken cancellation)
    {
        if (DivergenceFrom(Deployed.Stack?.Commit) is not { IsFromOwnEdits: false } divergence) return [];

        var stack = (await context.CreateProvisionStage().ReadAsync(context.Settings, cancellation)).Graph;
        var removals = ThreeWayComparison.UndoneChanges(
            Removals.FindInStack(stack, context.Settings.Infra),
            _pastConfigurations.Read(divergence.CommitsSinceMergeBase, earlier => Removals.FindInStack(stack, earlier.Settings.Infra)),
            (removal, pastVersion) => !pastVersion.Exists(each => each.Key == removal.Key));
        var undone = UndoneChanges(Deployed.Stack, earlier => earlier.Stack).SelectMany(part => part.Removals);
        return [new(divergence, [.. removals, .. undone]) { AffectsStack = true }];
    }

    public List<ForeignChanges> FindInImages() =>
    [
        .. UndoneChanges(Deployed.Nodes, earlier => earlier.Nodes),
        .. UndoneChanges(Deployed.IsPartlyRolled ? Deployed.LastChange!.Attempts[^1] : null, earlier => earlier.Nodes),
        .. UndoneChanges(context.Settings.Kibana ? Deployed.Kibana : null, earlier => earlier.Kibana),
    ];

    /// <param name="cluster">The cluster to read, or null to look up the provisioned cluster.</param>
    public async Task<List<ForeignChanges>> FindInDefinitionsAsync(ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        var divergences = DefinitionDivergences;
        if (divergences is []) return [];

        // Applying the same definitions again cannot undo this checkout's own edits, so the cluster need not be read.
        var isUnchanged = Deployed.HasDefinitions(ClusterDeclarations.HashOf(context.Desired.Declared));
        if (isUnchanged && divergences.TrueForAll(divergence => divergence.IsFromOwnEdits)) return [];

        var removals = await new Removals(context).FindInDefinitionsAsync(cluster, cancellation);
        return [.. divergences.Select(ChangesFor), .. UndoneChanges(Deployed.Definitions, earlier => earlier.Definitions)];

        ForeignChanges ChangesFor(Divergence divergence)
        {
            var candidates = (removals ?? []).Where(removal => !divergence.IsFromOwnEdits || removal.Verb == Removal.ReEnableVerb);
            var pastDefinitions = _pastConfigurations.Read(divergence.CommitsSinceMergeBase, earlier => earlier.Declared);
            return new(
                divergence,
                ThreeWayComparison.UndoneChanges(
                    candidates, pastDefinitions, (removal, pastVersion) => removal.IsDeclaredBy!(pastVersion)))
            { IsClusterUnreadable = removals is null };
        }
    }

    /// <summary>
    /// Returns true if a planned change to a login is intended. For example, disabling a user is intended if a commit on this branch
    /// deleted the user from users.yml. It is not intended if the user is absent only because a colleague deployed that user from another
    /// branch.
    /// </summary>
    public bool IsIntended(Change change, IReadOnlyList<ForeignChanges> parts) => parts.All(part =>
    {
        if (part.Divergence.CommitsSinceMergeBase is []) return false;
        if (!part.Removals.Exists(removal => removal.ItemId == $"{change.Id}")) return true;

        return change.Verb == Verb.Disable && WasDeclared(change.Id, part.Divergence);
    });

    /// <summary>Returns whether this checkout's own commits removed a login that it lacks, so that no hotfix is undone.</summary>
    public bool HasRemoved(Id login) => DefinitionDivergences.TrueForAll(each => each.IsFromOwnEdits || WasDeclared(login, each));

    private bool WasDeclared(Id login, Divergence divergence) =>
        _pastConfigurations.Read(divergence.CommitsSinceMergeBase, earlier => earlier.Users)
            .Any(users => users.Any(user => user.Id == login));

    /// <summary>Returns true if the checkout's commits have had every deployed value, as after a squash beside other changes.</summary>
    public bool HistoryHasDeployedValues()
    {
        return HistoryHasValuesOf(Deployed.Stack, earlier => earlier.Stack)
            && HistoryHasValuesOf(Deployed.Nodes, earlier => earlier.Nodes)
            && HistoryHasValuesOf(Deployed.Definitions, earlier => earlier.Definitions);

        bool HistoryHasValuesOf(DeployedPart? part, Func<Configuration, Manifest> manifestOf)
        {
            if (DivergenceFrom(part?.Commit) is not { } divergence) return true;

            return record.History.ManifestOf(part) is { } deployed && CompareWithHistory(deployed, divergence, manifestOf) is [];
        }
    }

    public void Dispose() => _pastConfigurations.Dispose();

    /// <summary>
    /// Returns the deployed changes that this checkout would undo in the stack, the nodes, <c>cluster/</c> or Kibana. Returns nothing for a
    /// deployment by a Quorum release before 1.4.0, which did not record the deployed settings and file hashes.
    /// </summary>
    private List<ForeignChanges> UndoneChanges(DeployedPart? part, Func<Configuration, Manifest> manifestOf)
    {
        if (part?.Commit is not { } commit || (part.Manifest is null && !Deployed.IsDamaged)) return [];
        if (part.Manifest == manifestOf(context.Desired).Id) return [];

        // Compare the checkout with the commit that is deployed now. Ignore any newer commit that was deployed earlier, because its changes
        // have already been reverted.
        if (DivergenceFrom(commit with { NewerDeployedCommit = null }) is not { IsFromOwnEdits: false } divergence
            || IsDeliberateRevert(divergence))
            return [];
        if (_pastConfigurations.ManifestOf(part, record.History, manifestOf) is not { } deployed) return [];

        var undone = CompareWithHistory(deployed, divergence, manifestOf);
        var unintended = undone.Where(change => !change.Item.IsDerived && !IsFromCommandLine(change.Item) && HasAnEffect(change));
        return [new(divergence, [.. unintended.Select(Removal.ForUndoneChange)])];
    }

    /// <summary>Returns the checkout's changes that overwrite a deployed value which none of its own commits has had.</summary>
    private List<Difference> CompareWithHistory(Manifest deployed, Divergence divergence, Func<Configuration, Manifest> manifestOf)
    {
        // Search the commits oldest first, because the oldest usually matches.
        var pastVersions = _pastConfigurations.Read(divergence.CommitsSinceMergeBase.Reverse(), manifestOf);
        return ThreeWayComparison.UndoneChanges(deployed, manifestOf(context.Desired), pastVersions);
    }

    /// <summary>
    /// Returns false if undoing a recorded value changes nothing in the cluster. A heap or an attribute stays in the stack after Rollback
    /// has taken it off the nodes, and earlier releases recorded files that no deployment reads.
    /// </summary>
    private bool HasAnEffect(Difference change)
    {
        if (!NodeItems.IsAppliedByTheNodes(change.Item)) return !FileItems.IsUnused(change.Item);

        var attempts = Deployed.IsPartlyRolled ? Deployed.LastChange!.Attempts : [];
        var possibleNodes = attempts.Append(Deployed.Nodes).Select(record.History.ManifestOf);
        return possibleNodes.Any(nodes => nodes is null || NodeItems.HasStackValue(nodes, change.Item, change.From));
    }

    private bool IsDeliberateRevert(Divergence divergence)
    {
        if (!RunTrigger.IsManual(RunEnvironment.Get)) return false;
        if (divergence.MayBeOlder) return true;

        var checkout = new Checkout(context.Settings.Root);
        return checkout.TipOf(MainBranch.Of(context.Settings).Name) is { } tip && tip != checkout.Head() && checkout.IsHeadAncestorOf(tip);
    }

    /// <summary>
    /// Returns whether the user set the item on the command line. Such a value is deliberate, and overrides the value in any commit.
    /// </summary>
    private bool IsFromCommandLine(Item item)
    {
        if (isMainWorkflow || item.Kind is not (ItemKind.Setting or ItemKind.GroupSetting)) return false;

        var name = item.Name.Split('.')[0];
        var commandLineOptions = Invocation.Current?.ConfigurationOptions(Advice.Deploy) ?? [];
        return commandLineOptions.Any(option =>
            option.Name == $"--{InputProblem.Kebab(name)}" || $"{option.Name} {option.Value}".Contains($"{name}="));
    }

    private Divergence? DivergenceFrom(DeployedCommit? commit)
    {
        if (commit is null) return null;
        if (_divergences.TryGetValue(commit, out var known)) return known;

        var divergence = Divergence.Between(commit, context.Settings.Root, isMainWorkflow, command);
        if (divergence is not null && MainBranch.Of(context.Settings).NamingAdvice is { } namingAdvice)
            divergence = divergence with { Remedy = Remedy.Join([namingAdvice, divergence.Remedy]) };
        return _divergences[commit] = divergence;
    }
}
