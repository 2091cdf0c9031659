using System.Security.Cryptography;

namespace Quorum.Scenarios.Features.History;

/// <summary>A deployed cluster, and the ways in which teams arrange its repository.</summary>
public abstract class CheckoutScenario : LabScenario
{
    protected const string ConfigFolder = "images/elasticsearch/config", WordListFile = $"{ConfigFolder}/words.txt";

    internal override Shape Shape => SimulatedTeam.StartShape;

    internal SimulatedTeam Team => new(Lab);

    internal static void AssertRefused(LabRun run, params string[] texts)
    {
        Assert.False(run.Succeeded, run.Output);
        Assert.All(texts, text => Assert.True(run.Output.Contains(text, StringComparison.Ordinal), $"no \"{text}\" in {run.Output}"));
    }

    internal async Task<string> MustInJobAsync(string command)
    {
        var run = await Lab.RunInJobAsync(command);
        Assert.True(run.Succeeded, run.Output);
        return run.Output;
    }

    protected void MakeSubmodule(string folder)
    {
        Lab.Git("rm", "-r", "--cached", "--ignore-unmatch", folder);
        Lab.Git("-C", folder, "init", "--initial-branch=main", "--template=");
        CommitIn(folder);
        Lab.Git("submodule", "add", "./elsewhere", folder);
        Lab.Git("submodule", "absorbgitdirs");
        Lab.Commit("Use a submodule");
    }

    protected void CommitIn(string submodule)
    {
        Lab.Git("-C", submodule, "add", "--all");
        Lab.Git("-C", submodule, "commit", "--no-gpg-sign", "--no-verify", "--message", "Change it");
    }

    protected void MakeUnfetchedSubmodule(string folder)
    {
        MakeSubmodule(folder);
        Lab.Git("submodule", "deinit", "--force", folder);
    }

    protected void MoveBehindALink(string path, string target)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows needs a privilege for symbolic links.");
        Directory.Move(Lab.PathOf(path), Lab.PathOf(target));
        File.CreateSymbolicLink(Lab.PathOf(path), Path.GetRelativePath(Path.GetDirectoryName(Lab.PathOf(path))!, Lab.PathOf(target)));
    }

    protected void CommitLfsPointer(string path)
    {
        var id = Convert.ToHexStringLower(SHA256.HashData("novel, book"u8));
        Lab.Copy.Write(path, $"version https://git-lfs.github.com/spec/v1\noid sha256:{id}\nsize 11\n");
        Lab.Commit("Add a large file");
    }

    /// <summary>Leaves the checkout like a worktree that is mounted into a container without its repository.</summary>
    protected void HideGitFolder()
    {
        Directory.Move(Lab.PathOf(".git"), Lab.PathOf(".nuke/temp/git"));
        Lab.Copy.Write(".git", "gitdir: ../gone/.git/worktrees/search\n");
    }

    protected void RestoreGitFolder()
    {
        File.Delete(Lab.PathOf(".git"));
        Directory.Move(Lab.PathOf(".nuke/temp/git"), Lab.PathOf(".git"));
    }

    protected async Task DeployAHotfixAsync(Action fix)
    {
        Lab.Git("switch", "--create", "hotfix");
        fix();
        Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");
        Lab.Git("switch", "-");
    }
}
