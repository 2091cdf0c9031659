namespace Build.Tests.Workflows;

/// <summary>Tests the scripts that validate a workflow's inputs and the variables of its GitHub environment.</summary>
public sealed class InputScriptTests : IDisposable
{
    private const string Role = "arn:aws:iam::111122223333:role/deploy";

    private readonly TemporaryFolder _folder = ScriptTests.Folder();

    [Theory]
    [InlineData("production", "1", true)]
    [InlineData("", "1", true)]
    [InlineData("staging", "1", false)]
    [InlineData("production", "2", false)]
    public async Task Options_OfARun_CountForOneEnvironmentAndOneAttempt(string optionsEnvironment, string attempt, bool areApplied)
    {
        var run = await ReadOptionsAsync(optionsEnvironment, "es-a2-data+es-b2-data ", attempt);

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Equal(areApplied ? "words=--confirm search --allow es-a2-data+es-b2-data --clients-restarted\n" : "", Read("output"));
    }

    [Theory]
    [InlineData("a Destroy")]
    [InlineData("--skip-rules")]
    [InlineData("a\nwords=Destroy")]
    [InlineData("$(date)")]
    [InlineData("*")]
    public async Task Option_ThatIsMoreThanNames_IsRefusedAndNotPrinted(string value)
    {
        var run = await ReadOptionsAsync("production", value, "1");

        Assert.Equal((1, ""), (run.ExitCode, Read("output")));
        Assert.Contains("The input 'allow' takes only names", Read("summary"));
        Assert.DoesNotContain(value, run.All);
    }

    [Fact]
    public async Task Options_ForNoEnvironment_AreRefused()
    {
        var run = await ReadOptionsAsync("neither", "es-a2-data", "1");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("choose one in 'options-for'", run.Output);
    }

    [Fact]
    public async Task Commit_OfAnotherBranchOrByAName_IsRefusedAndAnEarlierOneIsCheckedOut()
    {
        await GitAsync("init", "-q", "-b", "main");
        var first = await CommitAsync("first");
        await GitAsync("switch", "-qc", "other");
        var unreviewed = await CommitAsync("unreviewed");
        await GitAsync("tag", first[..8]);
        await GitAsync("switch", "-q", "main");
        var second = await CommitAsync("second");

        foreach (var invalid in (string[])[unreviewed, "other", "--orphan"])
        {
            Assert.Equal(1, (await RunAsync("switch-commit.sh", new() { ["COMMIT"] = invalid })).ExitCode);
            Assert.Equal(second, await GitAsync("rev-parse", "HEAD"));
        }
        Assert.Contains($"{unreviewed} is not a commit of main", Read("summary"));

        Assert.Equal(0, (await RunAsync("switch-commit.sh", new() { ["COMMIT"] = first[..8] })).ExitCode);
        Assert.Equal(first, await GitAsync("rev-parse", "HEAD"));
    }

    [Theory]
    [InlineData("eu-central-1", "111122223333")]
    [InlineData("", "", "AWS_REGION --env staging --body REGION", "AWS_ACCOUNT_ID --env staging --body 111122223333")]
    [InlineData("us-gov-west-1", "123456789012", "the guide's example. Set it: `gh variable set AWS_ACCOUNT_ID --env staging --body 1111")]
    [InlineData("Frankfurt", "999999999999", "AWS_REGION of the environment 'staging' is not a region", "the account of DEPLOY_ROLE_ARN")]
    public async Task Variables_MissingOrWrong_AreAllNamedWithTheirCommand(string region, string account, params string[] expectedText)
    {
        var run = await RunAsync("check-variables.sh", new()
        {
            ["ENVIRONMENT"] = "staging",
            ["VARIABLE"] = "DEPLOY_ROLE_ARN",
            ["ROLE_ARN"] = Role,
            ["REGION"] = region,
            ["ACCOUNT"] = account,
        });

        Assert.Equal(expectedText.Length == 0 ? 0 : 1, run.ExitCode);
        Assert.Equal(expectedText.Length, run.Lines.Count(line => line.StartsWith("::error", StringComparison.Ordinal)));
        Assert.All(expectedText, text => Assert.Contains(text, Read("summary")));
    }

    [Theory]
    [InlineData("busy=another run", 0)]
    [InlineData("result=failed", 3)]
    public async Task Check_ThatFails_PassesItsJobOnlyIfTheClusterWasBusy(string output, int expected)
    {
        var script = Path.Combine(ProcessRun.Repository, ".github/scripts/pass-if-busy.sh");
        string[] check = ["sh", "-c", $"echo '{output}' >>\"$GITHUB_OUTPUT\"; exit 3"];
        var variables = new Dictionary<string, string?> { ["GITHUB_OUTPUT"] = _folder.Write("output", "") };

        var run = await ProcessRun.RunAsync(ProcessRun.Start(script, _folder.Path, check, variables));

        Assert.Equal(expected, run.ExitCode);
    }

    [Fact]
    public async Task Check_Cancelled_GetsTheSignalAndIsWaitedFor()
    {
        Assert.SkipUnless(ProcessRun.CanInterrupt, "This process ignores SIGINT, and so would the script.");
        var script = Path.Combine(ProcessRun.Repository, ".github/scripts/pass-if-busy.sh");
        string[] check = ["sh", "-c", "trap 'sleep 0.1; echo reported >summary; exit 143' TERM; echo begun; while sleep 0.1; do :; done"];

        var run = await ProcessRun.RunAsync(ProcessRun.Start(script, _folder.Path, check, null), ("begun", ProcessRun.InterruptAsync));

        Assert.Equal((130, "reported\n"), (run.ExitCode, Read("summary")));
    }

    public void Dispose() => _folder.Dispose();

    private Task<ProcessResult> ReadOptionsAsync(string optionsEnvironment, string allow, string attempt) =>
        RunAsync("read-options.sh", new()
        {
            ["ENVIRONMENT"] = "production",
            ["OPTIONS_FOR"] = optionsEnvironment,
            ["GITHUB_RUN_ATTEMPT"] = attempt,
            ["CONFIRM"] = "search",
            ["ALLOW"] = allow,
            ["CLIENTS_RESTARTED"] = "true",
        });

    private Task<ProcessResult> RunAsync(string script, Dictionary<string, string?> variables)
    {
        variables["GITHUB_OUTPUT"] = _folder.Write("output", "");
        variables["GITHUB_STEP_SUMMARY"] = _folder.At("summary");
        return ScriptTests.RunAsync(_folder, script, _folder.Path, variables);
    }

    private async Task<string> CommitAsync(string subject)
    {
        await GitAsync("-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-q", "--allow-empty", "-m", subject);
        return await GitAsync("rev-parse", "HEAD");
    }

    private async Task<string> GitAsync(params string[] arguments) => (await SharedCheckout.GitAsync(_folder.Path, arguments)).Trim();

    private string Read(string file) => File.ReadAllText(_folder.At(file));
}
