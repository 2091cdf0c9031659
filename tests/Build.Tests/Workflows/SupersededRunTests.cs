namespace Build.Tests.Workflows;

/// <summary>An older run that is still waiting for approval must not block a fix or a rollback from reaching production.</summary>
public sealed class SupersededRunTests
{
    private const string FakeGh = """
        #!/usr/bin/env bash
        if [ "$2" = cancel ]; then echo "$3" >>"$(dirname "$0")/calls"; exit; fi
        [[ $* == "run list --workflow ops-deploy.yml --branch main --status waiting "* ]] || exit 1
        echo '[{"databaseId":8,"event":"push"},{"databaseId":7,"event":"push"},'
        echo '{"databaseId":6,"event":"workflow_dispatch"},{"databaseId":5,"event":"push"}]'
        """;

    [Theory]
    [InlineData("push", "5")]
    [InlineData("workflow_dispatch", "6 5")]
    [InlineData("workflow_dispatch", "")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Script_BehindRunsThatWait_CancelsTheOlderOnesButNoPersonsForAPush(string eventName, string cancelledRunIds)
    {
        Assert.SkipWhen(ProcessRun.OnPath("jq") is null, "jq is not on PATH.");
        using var folder = ScriptTests.Folder();
        await File.WriteAllTextAsync(folder.At("bin/gh"), FakeGh.ReplaceLineEndings("\n"));
        var calls = folder.Write("bin/calls", "");
        var variables = new Dictionary<string, string?>
        {
            ["CALLER"] = "octo/search/.github/workflows/ops-deploy.yml@refs/heads/main",
            ["GITHUB_REF_NAME"] = "main",
            ["GITHUB_EVENT_NAME"] = eventName,
            ["GITHUB_RUN_ID"] = "7",
            ["ONLY_REPORT"] = cancelledRunIds == "" ? "true" : "false",
            ["GITHUB_STEP_SUMMARY"] = folder.Write("summary", ""),
        };

        var run = await ScriptTests.RunAsync(folder, "make-way.sh", folder.Path, variables);

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(cancelledRunIds, string.Join(' ', await File.ReadAllLinesAsync(calls)));
        Assert.Matches(cancelledRunIds == "" ? "(?s)renew-production.*run 6.*run 5" : "^$", File.ReadAllText(folder.At("summary")));
        Assert.Equal(eventName == "push", run.Output.Contains("The run 6 was started by hand", StringComparison.Ordinal));
    }
}
