using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Checks once in a run that the checkout is complete, and whether deploying it counts as deploying its commit.</summary>
internal sealed class CheckoutReview(StageContext context)
{
    private const int MaxPathsNamed = 10;

    private readonly Dictionary<string, List<Problem>> _problems = [];
    private bool _hasComparedWithCommit;

    private string Root => context.Settings.Root;

    public static CheckoutReview Of(StageContext context) => context.GetOrCreate(() => new CheckoutReview(context));

    /// <exception cref="HeldBackException">Content of these folders is missing.</exception>
    public void RequireComplete(string[] folders)
    {
        if (DescribeMissing(folders) is not { } missing) return;

        var remedy = missing.Remedy.Then($"then {Advice.Rerun}");
        throw new HeldBackException($"This checkout cannot be deployed, because {missing.What}", remedy) { IsCheckoutIncomplete = true };
    }

    /// <returns>What these folders lack, as a clause that can follow the word "because". Null if they are complete.</returns>
    public Problem? DescribeMissing(params string[] folders)
    {
        var problems = folders.SelectMany(ProblemsOf).DistinctBy(problem => problem.What).ToList();
        if (problems is []) return null;

        var lines = string.Concat(problems.Take(MaxPathsNamed).Select(problem => $"\n  {Words.OneLine(problem.What)}"));
        if (problems.Count > MaxPathsNamed) lines += $"\n  and {problems.Count - MaxPathsNamed} more";

        var remedy = Remedy.Join(problems.Select(problem => problem.Remedy).DistinctBy(fix => fix.ToString()));
        if (Invocation.Current is { IsGitHubJob: true }) remedy = remedy.Then($"for a job's checkout, see {Advice.Docs("workflows")}");
        return new($"some files cannot be read:{lines}", remedy);
    }

    /// <summary>Has this run recorded as edited if it does not deploy what its commit declares, and says why.</summary>
    public void CompareWithCommit()
    {
        if (_hasComparedWithCommit) return;

        _hasComparedWithCommit = true;
        var why = CommitComparison.WhyEdited(context.Settings);
        context.Deployed.DiffersFromCommit = why is not null;
        if (why is null) return;

        context.Say($"warning: a deployment of this checkout is recorded as edited, because {why}. "
            + "A later push is refused if it would undo something that is not in git, so commit all files and settings.");
    }

    private List<Problem> ProblemsOf(string folder)
    {
        if (_problems.TryGetValue(folder, out var known)) return known;
        if (SparseCheckoutProblem(folder) is { } sparseProblem) return _problems[folder] = [sparseProblem];

        try
        {
            var needed = MissingIn(folder).Where(missing => SourceFolders.IsRequired(Root, folder, missing));
            return _problems[folder] = [.. needed.Select(missing => missing.Describe(Root))];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return _problems[folder] = [new($"{folder}: {error.Message}", "give this user read access")];
        }
    }

    /// <summary>Only git can tell a folder that the team has deleted from one that a sparse checkout leaves out.</summary>
    private Problem? SparseCheckoutProblem(string folder)
    {
        if (Path.Exists(Path.Combine(Root, folder)) || GitPaths.RepositoryRootOf(Root) is not { } repositoryRoot) return null;

        var isSparse = File.Exists(Path.Combine(repositoryRoot, GitPaths.DotGit, "info", "sparse-checkout"));
        return isSparse && new Checkout(Root).FindGitRefusal() is { } refusal
            ? new($"{folder} is absent from this sparse checkout, and {refusal.What}", refusal.Remedy)
            : null;
    }

    private IEnumerable<MissingContent> MissingIn(string folder)
    {
        // These folders are not searched, because they also hold the compiler's output and the data of local clusters.
        if (SourceFolders.StackFolders.Contains(folder)) return WorkingTree.NotCheckedOut(GitPaths.RealPath(Path.Combine(Root, folder)));
        if (folder != SourceFolders.Definitions) return WorkingTree.MissingIn(Root, folder, followsLinks: false);

        // A broken link is harmless if nothing reads it. An editor's lock file is an example.
        var isReadable = new Lazy<bool>(() => ClusterDeclarations.FindRefusal(context.Settings) is null);
        var all = WorkingTree.MissingIn(Root, folder, followsLinks: true);
        return all.Where(missing => missing.Kind != MissingKind.BrokenLink || !isReadable.Value);
    }
}
