using Quorum.Clients.Git;
using Quorum.Declarations;
using Quorum.Declarations.Deploying;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.History;

/// <summary>
/// Asks earlier commits what they declared. If one had a thing as the cluster has it, a later one has taken it out on purpose.
/// A commit whose files this release refuses declares nothing.
/// </summary>
internal sealed class PastDeclarations(QuorumSettings settings, IReadOnlyList<string> commits)
{
    private readonly Checkout _checkout = new(settings.Root);

    /// <summary>Returns those removals of the stack that every commit would make too.</summary>
    public List<Removal> NeverDeclared(List<Removal> removals, ResourceGraph stack) => Sift(removals, (_, then) =>
    {
        var keys = Removals.OfStack(stack, then.Infra).Select(removal => removal.Key).ToHashSet();
        return removal => !keys.Contains(removal.Key);
    });

    /// <summary>Returns the removals of those definitions that no commit declares as the cluster has them.</summary>
    public List<Removal> NeverDeclared(List<Removal> removals) => Sift(removals, (commit, then) =>
    {
        var files = FilesOf(commit, then);
        return removal => files is not null && removal.IsDeclaredBy!(files);
    });

    private List<Removal> Sift(List<Removal> removals, Func<string, QuorumSettings, Predicate<Removal>> declaredBy)
    {
        List<Removal> left = [.. removals];
        foreach (var commit in commits.TakeWhile(_ => left.Count > 0))
        {
            if (settings.Origin?.WithFiles(path => _checkout.Show(commit, path)) is { } then) left.RemoveAll(declaredBy(commit, then));
        }

        return left;
    }

    private IReadOnlyList<Definition>? FilesOf(string commit, QuorumSettings then)
    {
        var folder = Directory.CreateTempSubdirectory("quorum-commit-").FullName;
        try
        {
            // The names of the profiles decide which files count.
            _checkout.Export(commit, ".nuke", folder);
            _checkout.Export(commit, ClusterFolder.Name, folder);
            return ClusterDeclarations.Read(then with { Root = folder });
        }
        catch (StageException)
        {
            return null;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
