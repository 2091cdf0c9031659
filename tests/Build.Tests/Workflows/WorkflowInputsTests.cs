using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Hosting.Reports;

namespace Build.Tests.Workflows;

public sealed class WorkflowInputsTests
{
    private const string StartCommand = "gh workflow run ops-deploy.yml", ProductionCommand = $"{StartCommand} -f options-for=production";

    private readonly Dictionary<string, string> _variables = new()
    {
        [WorkflowInputs.EnvironmentVariable] = "production",
        ["GITHUB_WORKFLOW_REF"] = "octo/search/.github/workflows/ops-deploy.yml@refs/heads/main",
    };

    [Theory]
    [InlineData("Deploy", "if you mean it: ./build.sh Deploy --profile prod --confirm search", "confirm=search")]
    [InlineData("Deploy --allow a", "./build.sh Deploy --allow a+b, then look", "allow=a+b")]
    [InlineData("Deploy --confirm search", "or, knowing the risk, --allow-versions x+y.", "confirm=search -f allow-versions=x+y")]
    [InlineData("RefreshInstances", "or accept it: --skip-rules capacity", "skip-rules=capacity -f refresh-instances=true")]
    public void Advice_AfterARefusal_IsAStartForTheSameCommitWithAllOptions(string commandLine, string advice, string inputs) =>
        Assert.Contains($"\n- `{ProductionCommand} -f {inputs} -f commit=abc1234`\n", Render(commandLine, StageResult.Failed, advice));

    [Theory]
    [InlineData("restart them, then ./build.sh Deploy --clients-restarted", $"{ProductionCommand} -f clients-restarted=true")]
    [InlineData("./build.sh RefreshInstances --profile prod", $"{StartCommand} -f refresh-instances=true")]
    public void Advice_AfterASuccess_IsForTheNewestCommitAndRepeatsNoConsent(string advice, string expectedCommand) =>
        Assert.EndsWith($"\n- `{expectedCommand}`\n", Render("Deploy --confirm search", StageResult.Changed, advice));

    [Theory]
    [InlineData("./build.sh RestoreData --confirm search")]
    [InlineData("./build.sh Rollback --allow-versions downgrade: it may refuse")]
    [InlineData("./build.sh Deploy --profile prod continues where it stopped")]
    public void Advice_OfAnotherCommandOrWithoutOptions_GivesTheWorkflowNothing(string advice) =>
        Assert.Empty(Render("Deploy", StageResult.Failed, advice));

    [Theory]
    [InlineData("production", "both", " -f only=production")]
    [InlineData("staging", "both", "")]
    [InlineData("staging", "staging", " -f only=staging")]
    [InlineData("production", "", "")]
    public void Advice_AfterTheTimeRanOut_ContinuesWithTheSameCommit(string environment, string onlyEnvironment, string input)
    {
        _variables[WorkflowInputs.EnvironmentVariable] = environment;
        _variables[WorkflowInputs.OnlyInputVariable] = onlyEnvironment;

        var summary = Render("Deploy", StageResult.Failed, "./build.sh Deploy goes on from here", StopReason.OutOfTime);

        Assert.EndsWith($"\n- `{StartCommand} -f commit=abc1234{input}`\n", summary);
    }

    [Fact]
    public void Advice_OfAJob_StartsTheWorkflowOnTheBranchThatAwsHasAccepted()
    {
        _variables["GITHUB_REF_NAME"] = "release/1";

        var summary = Render("Deploy", StageResult.Failed, "./build.sh Deploy --confirm search");

        Assert.Contains($"`{StartCommand} --ref release/1 -f options-for=production -f confirm=search", summary);
    }

    [Fact]
    public void Job_WithoutTheInputs_GetsNoAdvice()
    {
        _variables.Remove(WorkflowInputs.EnvironmentVariable);

        Assert.Empty(Render("Deploy", StageResult.Failed, "./build.sh Deploy --confirm search"));
    }

    private string Render(string commandLine, StageResult result, string advice, StopReason? stop = null)
    {
        if (!commandLine.Contains("--profile")) commandLine += " --profile prod";
        Invocation.Current = Invocations.Of(TestInput.Read(commandLine));
        var report = new RunReport
        {
            ClusterName = "search",
            Profile = "prod",
            At = default,
            Stages = [new("RollService", result, "", [], default, default, advice)],
        };
        if (stop is { } reason) report = report with { Subject = report.Subject with { Stop = reason } };

        return new WorkflowInputs(_variables.GetValueOrDefault, () => "abc1234").Render(report);
    }
}
