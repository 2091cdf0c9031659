using Quorum.Clients.Git;
using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Declarations.Deploying;
using Quorum.Foundation;
using Quorum.Pipeline;

namespace Quorum.History;

/// <summary>
/// What this checkout's history has never declared is not this run's to take away. It may be a colleague's newer work, or a hotfix.
/// Consent covers only what the run has listed before it began.
/// </summary>
/// <param name="confirm">The cluster's name, if the person means the removals.</param>
internal sealed class RemovalGuard(StageContext context, string? confirm)
{
    /// <summary>The name of the fact that says that a deployment goes back.</summary>
    public const string GoesBack = "goes back";

    /// <summary>With this name, <c>--allow</c> consents to the removals of the stack, and to none of <c>cluster/</c>.</summary>
    private const string OnlyTheStack = "stack-removals";

    private const string NothingRemoved = "Nothing was removed";

    /// <summary>The command that the advice repeats.</summary>
    public Advice Command { get; init; } = Advice.Again;

    /// <summary>Nothing is going to be changed, so a pull request counts as the main branch.</summary>
    public bool IsPreview { get; init; }

    /// <summary>The run skips <c>ProvisionInfra</c>, so it takes nothing of the stack back.</summary>
    public bool SkipsTheStack { get; init; }

    private string Root => context.Settings.Root;

    private string DeclaredContent => ClusterDeclarations.HashOf(ClusterDeclarations.Read(context.Settings));

    private Input.Settings.Consent Consent => context.Settings.Consent;

    private MainBranch Main => MainBranch.Of(context.Settings);

    private bool IsMainsWorkflow => Main.IsCheckedOut || (IsPreview && Main.IsPreviewed);

    private Remedy Confirming => $"if you mean it: {Command.With("--confirm", context.Settings.ClusterName)}";

    /// <summary>Checks the stack and <c>cluster/</c>. A silent cluster is checked after the roll.</summary>
    public async Task RequireAsync(CancellationToken cancellation)
    {
        var refusal = await RefusalAsync(cancellation);
        if (refusal is not null) throw refusal;
    }

    /// <returns>Null when the deployment may go ahead.</returns>
    public async Task<StageException?> RefusalAsync(CancellationToken cancellation)
    {
        var deployed = await ReadAsync(cancellation);
        var stack = await OfStackAsync(deployed, cancellation);
        var definitions = await OfDefinitionsAsync(deployed, cluster: null, cancellation);

        // A consent is for all that the refusal lists, so it lists what has a consent too.
        Foreign[] all = [.. new[] { stack, definitions }.OfType<Foreign>()];
        var asking = Array.Find(all, part => part.Removals.Count > 0 && !IsConsented(part, isOfStack: part == stack));
        if (asking is null)
        {
            List(all.SelectMany(part => part.Removals));
            return null;
        }

        var lines = Removal.Lines(all.SelectMany(part => part.Removals));
        if (definitions is not { IsUnread: true }) return Refusal(NothingRemoved, asking.Gap, lines, Confirming);

        lines.Add("perhaps remove more: cluster/ cannot be compared now, and is asked about when it can");
        return Refusal(NothingRemoved, asking.Gap, lines, $"if you mean the rest: {Consent.Allowing([OnlyTheStack], Command)}");
    }

    public async Task RequireForInfraAsync(CancellationToken cancellation)
    {
        if (await OfStackAsync(await ReadAsync(cancellation), cancellation) is not { Removals.Count: > 0 } stack) return;
        if (!IsConsented(stack, isOfStack: true)) throw Refusal(NothingRemoved, stack.Gap, Removal.Lines(stack.Removals), Confirming);

        List(stack.Removals);
    }

    /// <summary>The last check, right before <c>cluster/</c> is applied. If it passes, this checkout counts as deployed there.</summary>
    /// <exception cref="StageException">It would remove something without consent, or it cannot be read what it would remove.</exception>
    public async Task RequireForDefinitionsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        await RequireListedAsync(cluster, cancellation);
        await context.Deployed.NoteDefinitionsAsync(DeclaredContent, cancellation);
    }

    /// <summary>The same check before the roll. If it passes, only this checkout's logins count as deployed.</summary>
    public async Task RequireForLoginsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        await RequireListedAsync(cluster, cancellation);
        await context.Deployed.NoteLoginsAsync(DeclaredContent, cancellation);
    }

    private async Task RequireListedAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        const string notApplied = "cluster/ was not applied";
        var foreign = await OfDefinitionsAsync(await ReadAsync(cancellation), cluster, cancellation);
        if (foreign is { IsUnread: true })
            throw Refusal(notApplied, foreign.Gap, ["perhaps remove definitions, which cannot be read"], $"when it answers: {Command}");

        var areListed = foreign?.Removals.TrueForAll(removal => context.ListedRemovals.Contains(removal.Key)) ?? true;
        if (!areListed) throw Refusal(notApplied, foreign!.Gap, Removal.Lines(foreign.Removals), Confirming);
    }

    /// <summary>Says that a deployment from this checkout undoes commits that the cluster has.</summary>
    /// <returns>Null when it does not. Otherwise words that follow <see cref="GoesBack"/>.</returns>
    public async Task<string?> WayBackAsync(CancellationToken cancellation)
    {
        var record = await ReadAsync(cancellation);
        var checkout = new Checkout(Root);
        var commits = new[] { record.Nodes, record.Definitions, record.Stack }.Select(part => part?.Commit).OfType<DeployedCommit>();
        if (!commits.Any() || checkout.Head() is not { } head) return null;

        return commits.Distinct().Select(From).FirstOrDefault(words => words is not null);

        string? From(DeployedCommit deployed)
        {
            var own = Checkout.Short(head);
            if (deployed.Commit.IsNewerThan(checkout) && (deployed.Base is null || checkout.LeadsTo(deployed.Id)))
                return $"from {deployed.Commit} to the older commit {own}";

            var isUnknown = checkout.IsShallow() || (IsMainsWorkflow && deployed.Base is null);
            if (isUnknown || checkout.Contains(deployed.Id)) return null;

            var isSquashed = checkout.Changes(checkout.ForkWith(deployed.Base)).Any(commit => checkout.FilesOf(commit) == deployed.Files);
            return isSquashed && deployed.Base is not null ? null : $"from {deployed.Commit} to {own}, which does not contain it";
        }
    }

    private async Task<Foreign?> OfStackAsync(Deployed deployed, CancellationToken cancellation)
    {
        if (GapTo(deployed.Stack) is not { IsOfOwnEdits: false } gap) return null;

        var stack = (await context.Provisioning().ReadAsync(context.Settings, cancellation)).Graph;
        var removals = Removals.OfStack(stack, context.Settings.Infra);
        return new(gap, new PastDeclarations(context.Settings, gap.Since).NeverDeclared(removals, stack));
    }

    private async Task<Foreign?> OfDefinitionsAsync(Deployed deployed, ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        var folder = await OfPartAsync(deployed.Definitions, cluster, cancellation);
        var logins = await OfPartAsync(deployed.Logins, cluster, cancellation);
        if (folder is null || logins is null) return folder ?? logins;

        var gap = logins.Removals.Count > 0 ? logins.Gap : folder.Gap;
        var removals = folder.Removals.UnionBy(logins.Removals, removal => removal.Key);
        return new(gap, [.. removals]) { IsUnread = folder.IsUnread || logins.IsUnread };
    }

    private async Task<Foreign?> OfPartAsync(DeployedPart? part, ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        if (GapTo(part) is not { } gap) return null;

        var removals = await new Removals(context).OfDefinitionsAsync(cluster, cancellation);
        if (removals is null) return new(gap, []) { IsUnread = true };
        if (gap.IsOfOwnEdits) removals.RemoveAll(removal => removal.Verb != Removal.OfEndedLogin);

        return new(gap, new PastDeclarations(context.Settings, gap.Since).NeverDeclared(removals));
    }

    private Gap? GapTo(DeployedPart? part) => part?.Commit is { } commit ? Gap.Between(commit, Root, IsMainsWorkflow, Command) : null;

    private bool IsConsented(Foreign part, bool isOfStack)
    {
        var takesAFile = part.Gap.WasAskedBefore && !part.Removals.Exists(removal => removal.IsOfAccess);
        var isConfirmed = takesAFile ? Consent.Confirms(confirm) : Consent.ConfirmsThisRun(confirm);
        return isConfirmed || (isOfStack && Consent.AllowsThisRun(OnlyTheStack));
    }

    /// <summary>Lists what the consent covers, once in a run.</summary>
    private void List(IEnumerable<Removal> removals)
    {
        foreach (var line in Removal.Lines(removals.Where(removal => context.ListedRemovals.Add(removal.Key)).ToList()))
            context.Say($"With your consent, this deployment {(IsPreview ? "would" : "will")} {line}.");
    }

    private async Task<Deployed> ReadAsync(CancellationToken cancellation)
    {
        if (IsPreview && await context.IsLocalCloudDownAsync(cancellation)) return new();

        var deployed = await context.Deployed.ReadAsync(cancellation);
        return SkipsTheStack ? deployed with { Stack = null } : deployed;
    }

    private static StageException Refusal(string what, Gap gap, List<string> lines, Remedy consenting)
    {
        var listed = string.Concat(lines.Select(line => $"\n  {line}"));
        var remedy = gap.Cure.Then(consenting).Then($"to only start stopped slots: {Advice.StartSlots}");
        return new($"{what}, because {gap.Why}. From here, a deployment would:{listed}", remedy);
    }

    /// <summary>The removals of one part that this checkout's history has not decided.</summary>
    private sealed record Foreign(Gap Gap, List<Removal> Removals)
    {
        public bool IsUnread { get; init; }
    }
}
