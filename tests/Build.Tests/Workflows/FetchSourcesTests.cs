namespace Build.Tests.Workflows;

/// <summary>A job fetches the submodules and LFS files of cluster/ and the images, and nothing else.</summary>
public sealed class FetchSourcesTests : IDisposable
{
    private const string CommonSetup = """
        git config --global user.name t && git config --global user.email t@example.org
        git config --global init.defaultBranch main && git config --global protocol.file.allow always
        commit() { git -C "$1" add --all && git -C "$1" commit -qm next; }
        for name in origin words definitions private; do git init -q $name && echo $name >$name/file && commit $name; done
        mkdir -p origin/ops/images/elasticsearch
        """;

    private readonly TemporaryFolder _folder = ScriptTests.Folder();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Script_WithSubmodules_FetchesTheNeededOnesAndOnlyWarnsOfAFailure()
    {
        await CloneAsync("""
            git -C definitions submodule add ../words synonyms && commit definitions
            git -C origin submodule add ../definitions 'shared files' && ln -s '../shared files' origin/ops/cluster
            git -C origin submodule add ../words ops/images/elasticsearch/words
            git -C origin submodule add ../private ops/images/shop
            git -C origin submodule add ../private ops/images/kibana
            commit origin && rm -rf private
            """);

        var run = await RunAsync("fetch-sources.sh");

        Assert.Equal("words\n", Read("cluster/synonyms/file"));
        Assert.Equal("words\n", Read("images/elasticsearch/words/file"));
        Assert.Matches("::warning.*images/kibana.*SUBMODULE_TOKEN", run.Output);
        Assert.DoesNotContain("shop", run.All);
        Assert.DoesNotContain("extraheader", Read("../.git/config"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Script_WithLfsFiles_FetchesOnlyTheNeededOnes()
    {
        Assert.SkipWhen(ProcessRun.OnPath("git-lfs") is null, "git-lfs is not on PATH.");
        await CloneAsync("""
            git -C origin lfs install --local && git -C origin lfs track '*.txt'
            echo novel >origin/ops/images/elasticsearch/words.txt && echo film >origin/ops/other.txt && commit origin
            """);
        Assert.StartsWith("version ", Read("images/elasticsearch/words.txt"));

        await RunAsync("fetch-sources.sh");

        Assert.Equal("novel\n", Read("images/elasticsearch/words.txt"));
        Assert.StartsWith("version ", Read("other.txt"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfAChangedSubmodule_ReadsBothVersionsAndGetsNoToken()
    {
        await CloneAsync("""
            echo 'echo "$(cat cluster/file 2>&1)$SUBMODULE_TOKEN$GH_TOKEN" >>~/calls' >origin/ops/plan.sh
            echo 'cd "$(dirname "$0")" && bash plan.sh' >origin/ops/build.sh
            git -C origin submodule add ../definitions ops/cluster && commit origin
            echo changed >definitions/file && commit definitions && git -C origin/ops/cluster pull -q && commit origin
            """);

        await RunAsync("plan-change.sh");

        Assert.Equal(["definitions", "changed"], File.ReadAllLines(_folder.At("calls")));
    }

    private string Read(string path) => File.ReadAllText(_folder.At($"work/ops/{path}"));

    private async Task CloneAsync(string setupScript)
    {
        var script = $"{CommonSetup}\n{setupScript}\nGIT_LFS_SKIP_SMUDGE=1 git clone -q \"file://$PWD/origin\" work"
            .ReplaceLineEndings("\n");
        var environment = new Dictionary<string, string?> { ["HOME"] = _folder.Path, ["GIT_CONFIG_GLOBAL"] = _folder.At(".gitconfig") };
        var run = await ProcessRun.RunAsync(ProcessRun.Start("/bin/bash", _folder.Path, ["-ec", script], environment));
        Assert.True(run.ExitCode == 0, run.All);
    }

    private async Task<ProcessResult> RunAsync(string script)
    {
        var variables = new Dictionary<string, string?>
        {
            ["FOLDER"] = "ops",
            ["PROFILE"] = "prod",
            ["GH_TOKEN"] = "of-the-job",
            ["SUBMODULE_TOKEN"] = "of-the-team",
            ["GITHUB_SERVER_URL"] = "http://127.0.0.1:1",
            ["GIT_CONFIG_GLOBAL"] = _folder.At(".gitconfig"),
        };
        var run = await ScriptTests.RunAsync(_folder, script, _folder.At("work"), variables);
        Assert.True(run.ExitCode == 0, run.All);
        return run;
    }
}
