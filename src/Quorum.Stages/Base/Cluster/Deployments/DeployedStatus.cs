using Quorum.Base.Clients.Git;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>The deployed commit and how far the repository is ahead of it, as read-only commands report them.</summary>
/// <param name="Commit">The full id of the nodes' commit, or of an unfinished deployment's target commit. Null without git.</param>
/// <param name="Text">The description that is printed after the label "deployed".</param>
internal sealed record DeployedStatus(string? Commit, string Text)
{
    /// <summary>The label of the output line that shows the deployed commit.</summary>
    public const string FactLabel = "deployed";

    private const int MaxChangesNamed = 10;

    /// <summary>The commits to deploy in order to repair the cluster without introducing new changes.</summary>
    public DeployedCheckout? RepairCheckout { get; private init; }

    /// <inheritdoc cref="Deployed.ActiveRollbackMessage"/>
    public string? RollbackMessage { get; private init; }

    /// <returns>Null if SSM records neither a deployed commit nor a rollback, or if SSM cannot be read.</returns>
    public static async Task<DeployedStatus?> ReadAsync(StageContext context, CancellationToken cancellation)
    {
        var record = await context.ReadRecordOrEmptyAsync(cancellation);
        if (record.Deployed is { Stack.Commit: null, Rejected: null }) return null;

        // A read failure is ignored here, because the command will hit the same failure and report it.
        var unfinishedWork = await context.UnfinishedWorkStore.FindDeploymentAsync(cancellation);
        return Of(record, unfinishedWork, context.Settings.Root, MainBranch.Of(context.Settings));
    }

    private static DeployedStatus? Of(DeploymentRecord record, WorkRecord? unfinishedWork, string root, MainBranch main)
    {
        var deployed = record.Deployed;

        // Parsing validates the commit id, so that text from a damaged record never appears in a suggested command.
        var unfinished = DeployedCommit.Parse(unfinishedWork?.Commit);
        var stackCommit = deployed.Stack?.Commit;
        var rollback = deployed.ActiveRollbackMessage;
        if ((unfinished ?? deployed.Nodes?.Commit ?? stackCommit) is not { } nodesCommit)
            return rollback is null ? null : new(null, rollback) { RollbackMessage = rollback };

        var checkout = new Checkout(root);
        List<string> phrases = [Checkout.ShortId(nodesCommit.Id)];
        if (unfinished is not null) phrases[0] += ", only partly deployed";
        else if (nodesCommit.EditedCheckoutId is not null) phrases[0] += ", with uncommitted edits or command-line options";

        // Choose the commit to suggest if a repair needs a deployment. Rollback reverts the nodes but not cluster/, so after a rollback
        // choose the commit of cluster/: the nodes' older commit would revert that folder too. Deploy still leaves the rolled-back change
        // off the nodes.
        DeployedPart?[] parts = [rollback is null ? null : deployed.Definitions, deployed.Nodes, deployed.Stack];
        var part = Array.Find(parts, each => each?.Commit is not null);
        var commits = new AdvisedCommits(deployed, root, main);
        var repairCheckout = unfinished is null ? commits.CheckoutToRedeploy(part!) : commits.CheckoutToFinish(unfinished);
        if (repairCheckout.IsStackNewer && stackCommit!.Id != nodesCommit.Id) phrases.Add($"the stack is at commit {stackCommit.Commit}");
        if (unfinished is null) phrases.AddRange(DescribeChangesNotIn(nodesCommit, record));
        if (rollback is not null) phrases.Add(rollback);

        var baseCommit = unfinished ?? part!.Commit!;
        var fetchableCommit = commits.FindFetchableCommit(baseCommit);
        if (fetchableCommit is null && baseCommit != nodesCommit)
            phrases.Add($"cluster/ was deployed from commit {Checkout.ShortId(baseCommit.Id)}, which is not on any branch");

        IEnumerable<string> distances = fetchableCommit == baseCommit.Id || baseCommit != nodesCommit
            ? DescribeCommitDistances(checkout, nodesCommit.Id, main.Name)
            : [fetchableCommit is null
                ? "no branch has that commit"
                : $"it was squashed or rebased into commit {Checkout.ShortId(fetchableCommit)}"];
        return new(nodesCommit.Id, string.Join("; ", phrases.Concat(distances)))
        {
            RepairCheckout = repairCheckout,
            RollbackMessage = rollback
        };
    }

    /// <summary>Names what is in effect although the nodes' commit lacks it, as after a rollback or a failed roll.</summary>
    private static IEnumerable<string> DescribeChangesNotIn(DeployedCommit nodesCommit, DeploymentRecord record)
    {
        if (record.Deployed.IsPartlyRolled && record.Deployed.LastChange!.Attempts[^1].Commit is { } attempt)
            yield return $"some slots may have the configuration of commit {attempt.Commit}";

        var changes = record.NonNodeChangesSince(record.Deployed.Baseline);
        var mayDiffer = changes?.Exists(change => change.Item.Kind == ItemKind.Definition) ?? true;
        if (mayDiffer && record.Deployed.Definitions?.Commit is { } definitions && definitions.Id != nodesCommit.Id)
            yield return $"cluster/ is at commit {definitions.Commit}";

        if (changes is [_, ..])
            yield return $"changed since {nodesCommit.Commit}: {Words.List(changes.Select(change => $"{change}"), MaxChangesNamed)}";
    }

    private static IEnumerable<string> DescribeCommitDistances(Checkout checkout, string commit, string branch)
    {
        var head = checkout.Head();
        if (head is null) yield break;

        if (checkout.TimeOf(commit) is null)
        {
            var fetch = checkout.IsShallow() ? ShellCommand.Of("git fetch --unshallow") : ShellCommand.Of("git fetch");
            yield return $"your git clone lacks that commit; to see how far {branch} is ahead, run: {fetch}";
            yield break;
        }

        var tip = checkout.TipOf(branch);
        if (tip is not null) yield return $"{branch} is {Distance(checkout, commit, tip)}";
        if (head != tip) yield return $"this checkout is {Distance(checkout, commit, head)}";
    }

    private static string Distance(Checkout checkout, string from, string to) =>
        (checkout.CountCommits(from, to), checkout.CountCommits(to, from)) switch
        {
            (0, 0) => "at that commit",
            (var ahead, 0) => $"{Words.Count(ahead, "commit")} ahead of {Checkout.ShortId(from)}",
            (0, var behind) => $"{Words.Count(behind, "commit")} behind {Checkout.ShortId(from)}",
            var (ahead, behind) => $"{Words.Count(ahead, "commit")} ahead and {behind} behind",
        };
}
