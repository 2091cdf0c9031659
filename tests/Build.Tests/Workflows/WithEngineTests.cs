namespace Build.Tests.Workflows;

/// <summary>Runs the real <c>tests/containers/with-engine</c>, with a stub script in place of the Docker engine.</summary>
public sealed class WithEngineTests
{
    // Like dockerd, this engine removes its pid file some time before it exits.
    private const string SlowlyStoppingEngine = """
        mkdir -p "$1"
        stop() { rm "$1/pid"; sleep 1; touch exited; exit; }
        (trap 'stop "$1"' TERM; echo $BASHPID >"$1/pid"; for _ in {1..600}; do sleep 0.1; done) >/dev/null 2>&1 &
        until [ -s "$1/pid" ]; do sleep 0.1; done
        """;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Engine_ThatTheScriptStarted_HasExitedBeforeTheNextPartCanStartAnother()
    {
        LinuxOnly.ForWorkflows();
        using var folder = new TemporaryFolder();
        folder.Write("with-engine", File.ReadAllText(Path.Combine(ProcessRun.Repository, "tests", "containers", "with-engine")));
        folder.Write("engine", SlowlyStoppingEngine);
        folder.Write("base-images", "");
        folder.Write("docker", "");
        ProcessRun.Must("chmod", "-R", "+x", folder.Path);
        const string command = "PATH=$PWD:$PATH QUORUM_ELASTICSEARCH=$PWD QUORUM_TRIALS=1 ./with-engine classic true && ls exited";

        var run = await ProcessRun.RunAsync(ProcessRun.Start("bash", folder.Path, ["-c", command], null));

        Assert.EndsWith("\nexited\n", run.Output, StringComparison.Ordinal);
    }
}
