using Quorum.Clients.Git;

namespace Quorum.Testing;

// The checkout's history in git.
internal sealed partial class Lab
{
    /// <summary>Commits every change, and first makes the repository if there is none.</summary>
    /// <returns>The new commit's id.</returns>
    public string Commit(string subject)
    {
        if (!Directory.Exists(At(".git")))
        {
            File.WriteAllText(At(".gitignore"), ".nuke/temp/\nartifacts/\n");
            Git("init", "--initial-branch=main", "--template=");
        }

        Git("add", "--all");
        Git("commit", "--allow-empty", "--no-gpg-sign", "--no-verify", "--message", subject);
        return new Checkout(Root).Head()!;
    }

    /// <summary>Gives the checkout the files of a commit. The embedded AWS and its cluster stay as they are.</summary>
    public void SwitchTo(string commit) => Git("switch", "--detach", "--discard-changes", commit);

    /// <summary>Leaves the checkout with its own commit and no other, as <c>git clone --depth 1</c> does.</summary>
    public void MakeShallow()
    {
        Git("switch", "--force-create", "main");
        File.WriteAllText(At(".git/shallow"), $"{new Checkout(Root).Head()}\n");
        Git("reflog", "expire", "--expire=now", "--all");
        Git("prune");
    }

    /// <summary>Runs a command as a job of a workflow on the main branch does.</summary>
    /// <param name="inputs">The JSON of the inputs with which the actor has started the workflow. It is "null" after a push.</param>
    public Task<LabRun> RunInJobAsync(string command, string inputs = "null", string actor = "ann")
    {
        const string eventFile = ".nuke/temp/event.json";
        Copy.Write(eventFile, $$"""{"inputs":{{inputs}}}""");
        return RunAsync(PrintedAdvice.Words(command), new()
        {
            Variables =
            {
                ["GITHUB_ACTIONS"] = "true",
                ["GITHUB_WORKSPACE"] = Root,
                ["GITHUB_REF"] = $"refs/heads/{Settings.Infra.GitHubBranch}",
                ["GITHUB_ACTOR"] = actor,
                ["GITHUB_EVENT_PATH"] = At(eventFile),
            },
        });
    }

    public void Git(params string[] arguments)
    {
        string[] settings = ["-c", "user.name=Lab", "-c", "user.email=lab@example.com", "-c", "maintenance.auto=false"];

        // A commit is as old as the lab's clock says, which may be years ahead.
        var date = $"GIT_COMMITTER_DATE={Clock.Now.ToUnixTimeSeconds()} +0000";
        ProcessRun.Must("env", [date, "git", "-C", Root, .. settings, .. arguments]);
    }
}
