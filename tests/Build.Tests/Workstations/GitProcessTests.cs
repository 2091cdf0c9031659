namespace Build.Tests.Workstations;

/// <summary>Starting a process is slow, especially on Windows, so a run does not ask git the same question again and again.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class GitProcessTests
{
    private const int MaxProcesses = 25;

    [Fact]
    public async Task UnchangedDeploy_InAClone_StartsFewGitProcesses()
    {
        Assert.SkipWhen(ProcessRun.OnPath("git") is null, "git is not on PATH.");
        await using var copy = new RepositoryCopy(prefersMemory: true);
        copy.Configure(("SlotsPerZone", "1"));
        copy.Write(".gitignore", "/artifacts\n/.nuke/temp\n");
        string[] git = ["-C", copy.Root, "-c", "user.name=o", "-c", "user.email=o@example.org", "-c", "commit.gpgsign=false"];
        ProcessRun.Must("git", [.. git, "init", "--initial-branch=main", "--template="]);
        ProcessRun.Must("git", [.. git, "add", "--all"]);
        ProcessRun.Must("git", [.. git, "commit", "--message", "Define the cluster"]);
        var trace = copy.At(".nuke/temp/git-trace.log");
        string[] deploy = ["Deploy", "--local-port", $"{copy.Port}", "--local-runtime", "simulated"];
        await copy.RunWithAsync(null, deploy);

        var unchanged = await copy.RunWithAsync(new Dictionary<string, string?> { ["GIT_TRACE"] = trace }, deploy);

        Assert.Matches("RollService +Unchanged", unchanged.Output);
        var started = File.ReadLines(trace).Where(line => line.Contains("built-in: git")).ToList();
        Assert.True(started.Count is > 0 and <= MaxProcesses, string.Join('\n', started));
    }
}
