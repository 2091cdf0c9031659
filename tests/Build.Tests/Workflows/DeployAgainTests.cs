namespace Build.Tests.Workflows;

/// <summary>
/// A deployment that reaches its job's time limit resumes in a new workflow run, unless doing so would bypass a manual start of production
/// or overtake a newer run.
/// </summary>
public sealed class DeployAgainTests
{
    private const string Commit = "0123456789abcdef0123456789abcdef01234567", StartCommand = "gh workflow run ops-deploy.yml --ref main";
    private const string Options = """
        {"commit":"89abcdef","only":"both","options-for":"production","confirm":"","skip-rules":"zero-replicas ","refresh-instances":"true"}
        """;

    private const string BotCommitInputs = """{"commit":"89abcdef","chosen-by-person":"false"}""", Bot = "GITHUB_ACTOR=github-actions[bot]";
    private const string ManualCommitInputs = """{"commit":"89abcdef","chosen-by-person":"true"}""";

    private const string FakeGh = """
        #!/usr/bin/env bash
        if [ "$1" = run ]; then echo "[{\"databaseId\": ${NEWEST:-7}}]"; exit; fi
        [ -z "${REFUSES:-}" ] || exit 1
        echo "gh $*" >>"$(dirname "$0")/calls"
        """;

    [Theory]
    [InlineData("staging", "null", "", true, $"-f commit={Commit} -f only=both")]
    [InlineData("production", "null", "", true, $"-f commit={Commit} -f only=production")]
    [InlineData("staging", """{"only":"staging"}""", "", true, $"-f commit={Commit} -f only=staging")]
    [InlineData("production", Options, "", true,
        "-f commit=89abcdef -f only=production -f refresh-instances=true -f options-for=production -f skip-rules=zero-replicas")]
    [InlineData("production", Options, "GITHUB_RUN_ATTEMPT=2", true, "-f commit=89abcdef -f only=production -f refresh-instances=true")]
    [InlineData("staging", "null", "PRODUCTION_BY_HAND=True", false, $"-f commit={Commit} -f only=staging")]
    [InlineData("production", "null", "NEWEST=8", false, $"-f commit={Commit} -f only=production")]
    [InlineData("production", "null", "REFUSES=1", false, $"-f commit={Commit} -f only=production")]
    [InlineData("staging", BotCommitInputs, "GITHUB_ACTOR=ann", true, "-f commit=89abcdef -f only=both -f chosen-by-person=true")]
    [InlineData("staging", ManualCommitInputs, Bot, true, "-f commit=89abcdef -f only=both -f chosen-by-person=true")]
    [InlineData("staging", BotCommitInputs, Bot, true, "-f commit=89abcdef -f only=both")]
    [InlineData("staging", """{"chosen-by-person":"false"}""", "GITHUB_ACTOR=ann", true, $"-f commit={Commit} -f only=both")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Script_ForAnUnfinishedEnvironment_StartsTheSameCommitOrFailsWithTheCommand(
        string environment, string inputs, string variable, bool expectsStart, string command)
    {
        var (run, ghCalls) = await RunAsync(environment, inputs, variable);

        Assert.Equal(expectsStart ? 0 : 1, run.ExitCode);
        Assert.Equal(expectsStart ? $"{StartCommand} {command}" : "", ghCalls);
        if (!expectsStart) Assert.Contains($": `{StartCommand} {command}`\n", run.Output);
    }

    [Theory]
    [InlineData("ann's-$HOME", @": `gh workflow run ops-deploy.yml --ref 'ann'\''s-$HOME' -f")]
    [InlineData("a`b%0A", ": ``gh workflow run ops-deploy.yml --ref 'a`b%250A' -f")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Branch_WithSpecialCharacters_IsQuotedInThePrintedCommand(string branch, string printed)
    {
        var (run, _) = await RunAsync("staging", "null", "REFUSES=1", branch);

        Assert.Contains(printed, run.Output);
    }

    private static async Task<(ProcessResult Run, string GhCalls)> RunAsync(
        string environment, string inputs, string variable, string branch = "main")
    {
        Assert.SkipWhen(ProcessRun.OnPath("jq") is null, "jq is not on PATH.");
        using var folder = ScriptTests.Folder();
        await File.WriteAllTextAsync(folder.At("bin/gh"), FakeGh.ReplaceLineEndings("\n"));
        var calls = folder.Write("bin/calls", "");
        var variables = new Dictionary<string, string?>
        {
            ["ENVIRONMENT"] = environment,
            ["INPUTS"] = inputs,
            ["CALLER"] = "octo/search/.github/workflows/ops-deploy.yml@refs/heads/main",
            ["GITHUB_SHA"] = Commit,
            ["GITHUB_REF_NAME"] = branch,
            ["GITHUB_EVENT_NAME"] = inputs == "null" ? "push" : "workflow_dispatch",
            ["GITHUB_RUN_ID"] = "7",
            ["GITHUB_RUN_ATTEMPT"] = "1",
        };
        if (variable.Split('=') is [var name, var value]) variables[name] = value;

        var run = await ScriptTests.RunAsync(folder, "deploy-again.sh", folder.Path, variables);
        return (run, (await File.ReadAllTextAsync(calls)).Trim());
    }
}
