using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Unfinished;
using Quorum.Build.Engine;
using Quorum.Hosting.Runner;

namespace Build.Tests.BadInput;

/// <summary>An option that no target of the run reads is refused, instead of being ignored.</summary>
public sealed class UnreadOptionTests
{
    [Theory]
    [InlineData("Logs --watch", "--watch: has no effect on Logs; it is an option of Status")]
    [InlineData("Logs --json", "--json: has no effect on Logs")]
    [InlineData("Curl / --json", "--json: has no effect on Curl")]
    [InlineData("Docs --json", "--json: has no effect on Docs")]
    [InlineData("Deploy Logs --json", "--json: has no effect on Deploy + Logs")]
    [InlineData("Status --since 6h", "--since: has no effect on Status")]
    [InlineData("Deploy --docs-page red", "--docs-page: has no effect on Deploy")]
    [InlineData("Restart --slot-to-refresh es-a1", "--slot-to-refresh: has no effect on Restart; it is an option of RefreshInstances")]
    [InlineData("Deploy --skip SmokeTestCluster --since a.json", "--since: has no effect on Deploy")]
    [InlineData("Logs --since yesterday", "Logs expects a duration")]
    [InlineData("Logs --since 0h", "Logs expects a duration")]
    [InlineData("Logs --since 99999999999999d", "Logs expects a duration")]
    public void Option_WithoutAnEffect_IsRefused(string line, string expected) =>
        Assert.Contains(expected, Assert.Single(ProblemsOf(line)));

    [Theory]
    [InlineData("Logs --since 6h --logs-of es-a1", "")]
    [InlineData("Logs Status --watch", "")]
    [InlineData("Logs", "NUKE_WATCH=true")]
    [InlineData("Status --slots-per-zone 2 --write-probe false --dry-run --verbosity verbose", "")]
    [InlineData("RefreshInstances --confirm prod --allow a --allow-versions b --skip-rules green --clients-restarted", "")]
    [InlineData("Docs red", "")]
    [InlineData("Deploy --json false", "")]
    [InlineData("--json", "")]
    [InlineData("History --json", "")]
    [InlineData("Status --json", "")]
    public void Option_ThatIsReadOrClusterWide_IsAccepted(string line, string variables) => Assert.Empty(ProblemsOf(line, variables));

    [Fact]
    public void Options_OfEachTarget_AreReadByTheTargetsThatTheirDescriptionNames() => Assert.All(
        TestInput.Build.Parameters.Where(parameter => parameter.IsOfSomeTargets),
        parameter => Assert.All(
            parameter.Description!.Split(':')[0].Split(", "),
            target => Assert.Empty(Unread(TestInput.Read([target, parameter.Option, "true"])))));

    /// <summary>A command gets its options by name, so a misspelled one would always be empty.</summary>
    [Fact]
    public void Options_OfEachCommand_AreParametersOfTheBuild()
    {
        var commands = new TargetCommands(TestInput.Read("")).Of(TestInput.Build.Targets);
        var parameters = TestInput.Build.Parameters.Select(parameter => parameter.Name).Append(nameof(BuildInput.Root));
        Assert.Empty(commands.SelectMany(CommandOptions.NamesOf).Except(parameters));
    }

    internal static IEnumerable<string> Unread(BuildInput input) =>
        UnreadOptions.Of(input, EarlierResults.AssumedPlan(input, [])).Select(problem => $"{problem}");

    private static List<string> ProblemsOf(string line, string variables = "")
    {
        var input = TestInput.Read(line, variables);
        Assert.Empty(input.Problems);
        var logs = new TargetCommands(input).Of(input.Targets.Intersect(["Logs"]));
        return [.. Unread(input), .. CommandRunner.Problems(logs).Select(problem => $"{problem}")];
    }
}
