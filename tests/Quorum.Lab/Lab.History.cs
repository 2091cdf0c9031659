using Quorum.Base.Clients.Git;

namespace Quorum.Testing;

// The checkout's history in git.
internal sealed partial class Lab
{
    /// <summary>Commits all changes. Creates the git repository first if necessary.</summary>
    /// <returns>The new commit's id.</returns>
    public string Commit(string subject)
    {
        if (!Directory.Exists(PathOf(".git")))
        {
            File.WriteAllText(PathOf(".gitignore"), ".nuke/temp/\nartifacts/\n");
            Git("init", "--initial-branch=main", "--template=");
        }

        Git("add", "--all");
        Git("commit", "--allow-empty", "--no-gpg-sign", "--no-verify", "--message", subject);
        return new Checkout(Root).Head()!;
    }

    /// <summary>Checks out a commit. The embedded AWS and its cluster are not affected.</summary>
    public void SwitchTo(string commit) => Git("switch", "--detach", "--discard-changes", commit);

    /// <summary>Removes all commits except the current one, to simulate <c>git clone --depth 1</c>.</summary>
    public void MakeShallow()
    {
        Git("switch", "--force-create", "main");
        File.WriteAllText(PathOf(".git/shallow"), $"{new Checkout(Root).Head()}\n");
        Git("reflog", "expire", "--expire=now", "--all");
        Git("prune");
    }

    /// <summary>Runs a command in the environment of a GitHub Actions job on the main branch.</summary>
    /// <param name="inputs">The inputs of a manually started workflow as JSON, or "null" for a push.</param>
    public Task<LabRun> RunInJobAsync(string command, string inputs = "null", string actor = "ann")
    {
        const string eventFile = ".nuke/temp/event.json";
        Copy.Write(eventFile, $$"""{"inputs":{{inputs}}}""");
        return RunAsync(PrintedAdvice.SplitArguments(command), new()
        {
            Variables =
            {
                ["GITHUB_ACTIONS"] = "true",
                ["GITHUB_WORKSPACE"] = Root,
                ["GITHUB_REF"] = $"refs/heads/{Settings.Infra.GitHubBranch}",
                ["GITHUB_ACTOR"] = actor,
                ["GITHUB_EVENT_PATH"] = PathOf(eventFile),
            },
        });
    }

    public void Git(params string[] arguments)
    {
        string[] settings = ["-c", "user.name=Lab", "-c", "user.email=lab@example.com", "-c", "maintenance.auto=false"];

        // The commit date comes from the lab's clock, which may be years ahead of real time.
        var date = $"{Clock.Now.ToUnixTimeSeconds()} +0000";
        ProcessRun.Must("git", ["-C", Root, .. settings, .. arguments], new() { ["GIT_COMMITTER_DATE"] = date });
    }
}
