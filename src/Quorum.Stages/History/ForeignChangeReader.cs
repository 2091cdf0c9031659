using Quorum.Clients.Git;
using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Declarations;
using Quorum.Foundation;
using Quorum.Pipeline;

namespace Quorum.History;

/// <summary>
/// Finds deployed changes that this checkout would undo, by comparing the deployed state, the checkout and their common history. This class
/// is read-only.
/// </summary>
/// <param name="isMainsWorkflow">Whether a workflow is running on the main branch, or is previewing a merge into it.</param>
/// <param name="command">The command that an error message tells the user to run again.</param>
internal sealed class ForeignChangeReader(StageContext context, DeploymentRecord record, bool isMainsWorkflow, Advice command) : IDisposable
{
    private readonly PastConfigurations _past = new(context.Settings);
    private readonly Dictionary<DeployedCommit, Divergence?> _gaps = [];

    private Deployed Deployed => record.Deployed;

    /// <summary>Whether logins were last added or removed by a deployment of commits or edits that this checkout may not have.</summary>
    public bool LacksEarlierLogins => GapTo(Deployed.Logins?.Commit) is not null;

    public async Task<List<ForeignChanges>> OfStackAsync(CancellationToken cancellation)
    {
        if (GapTo(Deployed.Stack?.Commit) is not { IsOfOwnEdits: false } gap) return [];

        var stack = (await context.Provisioning().ReadAsync(context.Settings, cancellation)).Graph;
        var removals = ThreeWayComparison.Undone(
            Removals.OfStack(stack, context.Settings.Infra),
            _past.Read(gap.Since, then => Removals.OfStack(stack, then.Settings.Infra)),
            (removal, then) => !then.Exists(each => each.Key == removal.Key));
        var undone = Undone(Deployed.Stack, then => then.Stack).SelectMany(part => part.Removals);
        return [new(gap, [.. removals, .. undone]) { IsOfStack = true }];
    }

    public List<ForeignChanges> OfImages() =>
    [
        .. Undone(Deployed.Nodes, then => then.Nodes),
        .. Undone(Deployed.IsPartlyRolled ? Deployed.LastChange!.Attempts[^1] : null, then => then.Nodes),
        .. Undone(context.Settings.Kibana ? Deployed.Kibana : null, then => then.Kibana),
    ];

    /// <param name="cluster">The cluster to read, or null to look up the provisioned cluster.</param>
    public async Task<List<ForeignChanges>> OfDefinitionsAsync(ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        var gaps = new[] { Deployed.Logins, Deployed.Definitions }.Select(part => GapTo(part?.Commit)).OfType<Divergence>().ToList();
        if (gaps is []) return [];

        var removals = await new Removals(context).OfDefinitionsAsync(cluster, cancellation);
        return [.. gaps.Select(Across), .. Undone(Deployed.Definitions, then => then.Definitions)];

        ForeignChanges Across(Divergence gap)
        {
            var candidates = (removals ?? []).Where(removal => !gap.IsOfOwnEdits || removal.Verb == Removal.OfDisabledLogin);
            var common = _past.Read(gap.Since, then => then.Declared);
            return new(
                gap, ThreeWayComparison.Undone(candidates, common, (removal, then) => removal.IsDeclaredBy!(then)))
            { IsUnread = removals is null };
        }
    }

    /// <summary>
    /// Returns true if a planned change to a login is intended. For example, disabling a user is intended if a commit on this branch
    /// deleted the user from users.yml. It is not intended if the user is absent only because a colleague deployed that user from another
    /// branch.
    /// </summary>
    public bool IsOwn(Change change, IReadOnlyList<ForeignChanges> parts) => parts.All(part =>
    {
        if (part.Gap.Since is []) return false;
        if (!part.Removals.Exists(removal => removal.About == $"{change.Id}")) return true;

        var declared = _past.Read(part.Gap.Since, then => then.Declared).SelectMany(definitions => definitions);
        return change.Verb == Verb.Disable && declared.Any(definition => definition.Id == change.Id);
    });

    /// <summary>Returns true if the checkout's commits have had every deployed value, as after a squash beside other changes.</summary>
    public bool HasSeenAllDeployedValues()
    {
        return HasSeen(Deployed.Stack, then => then.Stack)
            && HasSeen(Deployed.Nodes, then => then.Nodes)
            && HasSeen(Deployed.Definitions, then => then.Definitions);

        bool HasSeen(DeployedPart? part, Func<Configuration, Manifest> manifestOf)
        {
            if (GapTo(part?.Commit) is not { } gap) return true;

            return record.History.ManifestOf(part) is { } deployed
                && ThreeWayComparison.Undone(deployed, manifestOf(context.Wanted), _past.Read(gap.Since.Reverse(), manifestOf)) is [];
        }
    }

    public void Dispose() => _past.Dispose();

    /// <summary>
    /// Returns the deployed changes that this checkout would undo in the stack, the nodes, <c>cluster/</c> or Kibana. Returns nothing for a
    /// deployment by a Quorum release before 1.4.0, which did not record the deployed settings and file hashes.
    /// </summary>
    private List<ForeignChanges> Undone(DeployedPart? part, Func<Configuration, Manifest> manifestOf)
    {
        if (part?.Commit is not { } commit || (part.Manifest is null && !Deployed.IsDamaged)) return [];
        if (part.Manifest == manifestOf(context.Wanted).Id) return [];

        // Compare the checkout with the commit that is deployed now. Ignore any newer commit that was deployed earlier, because its changes
        // have already been reverted.
        if (GapTo(commit with { WentBackFrom = null }) is not { IsOfOwnEdits: false } gap || IsDeliberateRevert(gap)) return [];
        if (_past.ManifestOf(part, record.History, manifestOf) is not { } deployed) return [];

        // The checkout may overwrite a deployed value only if one of its own commits once had that value. Search the commits oldest first,
        // because the oldest usually matches.
        var undone = ThreeWayComparison.Undone(deployed, manifestOf(context.Wanted), _past.Read(gap.Since.Reverse(), manifestOf));
        return [new(gap, [.. undone.Where(change => !change.Item.IsDerived && !IsTyped(change.Item)).Select(Removal.Undoing)])];
    }

    private bool IsDeliberateRevert(Divergence gap)
    {
        if (!RunTrigger.IsAPersonsChoice(Invocation.Current?.Variable ?? Environment.GetEnvironmentVariable)) return false;
        if (gap.MayBeOlder) return true;

        var checkout = new Checkout(context.Settings.Root);
        return checkout.TipOf(MainBranch.Of(context.Settings).Name) is { } tip && tip != checkout.Head() && checkout.LeadsTo(tip);
    }

    /// <summary>
    /// Returns whether the user set the item on the command line. Such a value is deliberate, and overrides the value in any commit.
    /// </summary>
    private bool IsTyped(Item item)
    {
        if (isMainsWorkflow || item.Kind is not (ItemKind.Setting or ItemKind.GroupSetting)) return false;

        var name = item.Name.Split('.')[0];
        var typed = Invocation.Current?.Shaping(Advice.Deploy) ?? [];
        return typed.Any(option => option.Name == $"--{InputProblem.Kebab(name)}" || $"{option.Name} {option.Value}".Contains($"{name}="));
    }

    private Divergence? GapTo(DeployedCommit? commit)
    {
        if (commit is null) return null;
        if (_gaps.TryGetValue(commit, out var known)) return known;

        var gap = Divergence.Between(commit, context.Settings.Root, isMainsWorkflow, command);
        if (gap is not null && MainBranch.Of(context.Settings).NamingAdvice is { } naming)
            gap = gap with { Remedy = Remedy.Join([naming, gap.Remedy]) };
        return _gaps[commit] = gap;
    }
}
