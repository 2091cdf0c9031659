using Quorum.Clients.Aws;
using Quorum.Clients.Git;
using Quorum.Features.UnderWay;
using Quorum.Foundation;
using Quorum.Pipeline;

namespace Quorum.Cluster.History;

/// <summary>Which commit a cluster has, and how far the repository has moved on. It is for commands that only look.</summary>
/// <param name="Commit">The full id of the commit that is deployed, or that an unfinished deployment goes to.</param>
/// <param name="Text">Both facts for people. It follows the word "deployed".</param>
internal sealed record Standing(string Commit, string Text)
{
    /// <summary>The name of the fact in an outcome.</summary>
    public const string Fact = "deployed";

    /// <returns>Null when no commit is recorded, and when the record cannot be read.</returns>
    public static async Task<Standing?> ReadAsync(StageContext context, CancellationToken cancellation)
    {
        if (await context.IsLocalCloudDownAsync(cancellation)) return null;

        // The command itself meets the same failure next, and explains it.
        return await AwsFailures.OrElse(_ => null, async () =>
        {
            var deployed = await DeployedCommit.ReadAsync(context, cancellation);
            if (deployed is null) return null;

            var works = await context.UnderWay.ReadAsync(cancellation) ?? [];
            return Of(deployed, works, context.Settings.Root, context.Settings.Infra.GitHubBranch);
        });
    }

    public static Standing Of(DeployedCommit deployed, IReadOnlyList<WorkRecord> works, string root, string branch)
    {
        // The id is printed in a command, so a damaged record must not get that far.
        var unfinished = DeployedCommit.Parse(works.FirstOrDefault(IsDeployment)?.Commit)?.Id;
        var commit = unfinished ?? deployed.Id;

        var name = Checkout.Short(commit);
        if (unfinished is not null) name += ", in part";
        else if (deployed.EditedIn is not null) name += ", with uncommitted edits";

        return new(commit, string.Join("; ", [name, .. Distances(new(root), commit, branch)]));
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
