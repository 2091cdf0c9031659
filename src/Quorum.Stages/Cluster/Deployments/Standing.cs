using Quorum.Clients.Aws;
using Quorum.Clients.Git;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running.Unfinished;

namespace Quorum.Cluster.Deployments;

/// <summary>Which commit a cluster has, and how far the repository has moved on. It is for commands that only look.</summary>
/// <param name="Commit">The full id of the commit that the nodes have, or that an unfinished deployment goes to. Null without git.</param>
/// <param name="Text">These facts for people. It follows the word "deployed".</param>
internal sealed record Standing(string? Commit, string Text)
{
    /// <summary>The name of the fact in an outcome.</summary>
    public const string Fact = "deployed";

    /// <summary>Says how advice to deploy mends the cluster, and brings nothing new.</summary>
    public DeployedCheckout? Mending { get; private init; }

    /// <inheritdoc cref="Deployed.StandingRollback"/>
    public string? Rollback { get; private init; }

    /// <returns>Null when neither a commit nor a rollback is recorded, and when the record cannot be read.</returns>
    public static async Task<Standing?> ReadAsync(StageContext context, CancellationToken cancellation)
    {
        var deployed = await context.LookAtDeployedAsync(cancellation);
        if (deployed is { Stack.Commit: null, Rejected: null }) return null;

        // The command itself meets the same failure next, and explains it.
        var works = await AwsFailures.OrElse(_ => null, () => context.UnderWay.ReadAsync(cancellation));
        return Of(deployed, works ?? [], context.Settings.Root, MainBranch.Of(context.Settings));
    }

    public static Standing? Of(Deployed deployed, IReadOnlyList<WorkRecord> works, string root, MainBranch main)
    {
        // The id is printed in a command, so a damaged record must not get that far.
        var unfinished = DeployedCommit.Parse(works.FirstOrDefault(IsDeployment)?.Commit);
        var stack = deployed.Stack?.Commit;
        var rollback = deployed.StandingRollback;
        if ((unfinished ?? deployed.Nodes?.Commit ?? stack) is not { } nodes)
            return rollback is null ? null : new(null, rollback) { Rollback = rollback };

        var checkout = new Checkout(root);
        List<string> facts = [Checkout.Short(nodes.Id)];
        if (unfinished is not null) facts[0] += ", in part";
        else if (nodes.EditedIn is not null) facts[0] += ", with uncommitted edits or typed options";

        // While a rollback stands, a deployment leaves the nodes alone. So the commit of cluster/ brings nothing new.
        DeployedPart?[] parts = [rollback is null ? null : deployed.Definitions, deployed.Nodes, deployed.Stack];
        var part = Array.Find(parts, each => each?.Commit is not null);
        var commits = new AdvisedCommits(deployed, root, main);
        var mending = unfinished is null ? commits.ToRepeat(part!) : commits.ToFinish(unfinished);
        if (mending.KeepsTheStack && stack!.Id != nodes.Id) facts.Add($"the stack has {stack.Commit}");
        if (rollback is not null) facts.Add(rollback);

        var whole = unfinished ?? part!.Commit!;
        var available = commits.Available(whole);
        if (available is null && whole != nodes) facts.Add($"cluster/ is from {Checkout.Short(whole.Id)}, which no branch has");

        IEnumerable<string> distances = available == whole.Id || whole != nodes
            ? Distances(checkout, nodes.Id, main.Name)
            : [available is null ? "no branch has that commit" : $"it is now {Checkout.Short(available)}"];
        return new(nodes.Id, string.Join("; ", facts.Concat(distances))) { Mending = mending, Rollback = rollback };
    }

    private static bool IsDeployment(WorkRecord work) => Advice.To(work.Command).Deploys;

    private static IEnumerable<string> Distances(Checkout checkout, string commit, string branch)
    {
        var head = checkout.Head();
        if (head is null) yield break;

        if (checkout.TimeOf(commit) is null)
        {
            var fetch = checkout.IsShallow() ? "git fetch --unshallow" : "git fetch";
            yield return $"this clone lacks that commit, so it cannot tell how far {branch} is ahead: {fetch}";
            yield break;
        }

        var tip = checkout.TipOf(branch);
        if (tip is not null) yield return $"{branch} is {Distance(checkout, commit, tip)}";
        if (head != tip) yield return $"this checkout is {Distance(checkout, commit, head)}";
    }

    private static string Distance(Checkout checkout, string from, string to) =>
        (checkout.Count(from, to), checkout.Count(to, from)) switch
        {
            (0, 0) => "at that commit",
            (var ahead, 0) => $"{Words.Count(ahead, "commit")} ahead",
            (0, var behind) => $"{Words.Count(behind, "commit")} behind",
            var (ahead, behind) => $"{Words.Count(ahead, "commit")} ahead and {behind} behind",
        };
}
