using System.Text;
using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Output;

/// <summary>Compares the screens of a user's first commands with the files in <c>Screens</c>. QUORUM_ACCEPT=1 writes the files.</summary>
public sealed class ApprovedScreenTests : LabScenario
{
    /// <summary>What depends on the date, the machine or chance, and the text that stands for it.</summary>
    private static readonly (string Pattern, string Text)[] Variables =
    [
        (@"(?m)^\d\d:\d\d:\d\d (?!will |warning).*\n", ""),
        (@"(?m)^(.{16} (Changed  |Unchanged)) .{10}", "$1       TIME"),
        (@"\d\.\d(?= ?s\b)", "N.N"),
        (@"\d+(?= (test writes|KiB))", "NN"),

        // The length of the user's name decides where this line is wrapped.
        (@"UTC  .+?\s+(x{8})\s+(\w+)\s+(\w+)\s+(\w+)\s+(\w+)", "UTC  USER  $1 $2 $3 $4  $5"),
        (@"\d{4}-\d\d-\d\d", "YYYY-MM-DD"),
        (@"\d\d:\d\d:\d\d", "hh:mm:ss"),
        (@"127\.0\.0\.1:\d+", "127.0.0.1:PORT"),
        (@"uuid [\w-]+", "uuid UUID"),
        (@"(?m) +$", ""),
    ];

    [Theory]
    [InlineData("80-columns", 80)]
    [InlineData("120-columns", 120)]
    [InlineData("no-terminal", null)]
    [FromNothing(slotsPerZone: 2)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Screens_OfTheFirstCommands_AreTheApprovedOnes(string name, int? columns)
    {
        var screens = new StringBuilder();
        Lab.ConfigureRecovery("40mb");
        Lab.Commit("Add the cluster");
        await ShowAsync("Deploy");
        await ShowAsync("Deploy");

        Lab.ConfigureRecovery("70mb");
        await ShowAsync("Plan");
        await ShowAsync("Deploy");
        await ShowAsync("Status");
        await ShowAsync("Rollback");
        await ShowAsync($"Destroy --confirm {Lab.ClusterName}");

        var text = WithoutVariables(screens.ToString());
        var file = Path.Combine(ProcessRun.Repository, "tests", "Scenario.Tests", "Output", "Screens", $"{name}.txt");
        if (Environment.GetEnvironmentVariable("QUORUM_ACCEPT") == "1") File.WriteAllText(file, text);
        Assert.True(
            File.ReadAllText(file).ReplaceLineEndings("\n") == text,
            $"{name}.txt is not up to date. Run this test with QUORUM_ACCEPT=1 and look at the difference. The screens are now:\n{text}");

        async Task ShowAsync(string command)
        {
            var run = await Lab.RunAsync(command.Split(' '), new() { Columns = columns, IsPlainLog = true });
            Assert.True(run.Succeeded, run.Output);
            screens.Append($"$ ./build.sh {command}\n{run.Output}\n");
        }
    }

    private static string WithoutVariables(string text)
    {
        // Commits and digests keep their length, so that the tables stay aligned.
        text = Regex.Replace(text, @"\b[0-9a-f]{8,}\b", id => new string('x', id.Length));
        return Variables.Aggregate(text, (result, variable) => Regex.Replace(result, variable.Pattern, variable.Text));
    }
}
