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

    public void Git(params string[] arguments)
    {
        string[] settings = ["-c", "user.name=Lab", "-c", "user.email=lab@example.com", "-c", "maintenance.auto=false"];
        ProcessRun.Must("git", ["-C", Root, .. settings, .. arguments]);
    }
}
