using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Finds edits that <c>git status</c> does not show, such as ignored files and settings from environment variables.</summary>
internal static class CommitComparison
{
    private const int MaxChangesNamed = 10;

    /// <returns>A clause that can follow the word "because", or null if there are no such edits.</returns>
    public static string? WhyEdited(QuorumSettings settings)
    {
        var main = MainBranch.Of(settings);
        if (main.IsJobOnMain || main.IsPullRequestToMain || DeployedCommit.HasCommandLineOverrides) return null;

        var checkout = new Checkout(settings.Root);
        if (checkout.Head() is not { } head) return checkout.FindGitRefusal()?.What;

        try
        {
            // Read the settings again, because the run's own have been adjusted to this machine's Docker engine.
            var givenSettings = (settings.Origin?.AsGiven() ?? settings) with { Root = settings.Root };
            var declared = checkout.IsDirty() ? WorkingTreeManifest(givenSettings) : CommitManifest(givenSettings, head);
            var changes = declared.Describe(new Configuration(givenSettings).FullManifest).ToList();
            return changes is [] ? null : $"it differs from commit {Checkout.ShortId(head)} in {Words.List(changes, MaxChangesNamed)}";
        }
        catch (StageException failure)
        {
            return $"it cannot be compared with commit {Checkout.ShortId(head)}: {failure.Message.Split('\n')[0].Trim().TrimEnd('.')}";
        }
    }

    private static Manifest CommitManifest(QuorumSettings settings, string commit)
    {
        using var pastConfigurations = new PastConfigurations(settings) { IgnoresOverrides = true };
        return pastConfigurations.Require(commit, earlier => earlier.FullManifest);
    }

    /// <summary>Git reports uncommitted edits itself. What remains open is whether committing them would reproduce the run.</summary>
    private static Manifest WorkingTreeManifest(QuorumSettings settings) =>
        new Configuration(PastConfigurations.SettingsIn(settings.Root, settings, ignoresOverrides: true)).FullManifest;
}
