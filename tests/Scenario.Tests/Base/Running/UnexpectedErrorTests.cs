using Quorum.Foundation;

namespace Quorum.Scenarios.Base.Running;

public sealed class UnexpectedErrorTests : LabScenario
{
    private const string Secret = "planted-password-in-an-exception";

    [Fact]
    public async Task Advice_AfterAnUnexpectedException_PrintsTheStackTraceWithoutSecrets()
    {
        Redaction.Shared.Add(Secret);

        var nonVerbose = await RunWithABugAsync("Status");
        var verbose = await RunWithABugAsync("Status", "--verbosity", "verbose");

        Assert.Contains("./build.sh Status --verbosity verbose", nonVerbose.Output);
        Assert.DoesNotContain(nameof(RunWithABugAsync), nonVerbose.Output);
        Assert.Contains(nameof(RunWithABugAsync), verbose.Output);
        Assert.DoesNotContain("for more details", verbose.Output);
        Assert.DoesNotContain(Secret, verbose.Output);
    }

    private Task<LabRun> RunWithABugAsync(params string[] arguments)
    {
        return Lab.RunAsync(arguments, new() { Columns = 120, OnOutput = ThrowOnHealthLine });

        static void ThrowOnHealthLine(string text)
        {
            if (text.Contains("green", StringComparison.Ordinal)) throw new FormatException(Secret);
        }
    }
}
