using Quorum.Base.Input.Settings;
using Quorum.Rollout;

namespace Build.Tests.Documents;

/// <summary>
/// What the documents say: commands and stages. The commands of the runbooks are run, too, by tests of bad days.
/// </summary>
public sealed class CommandTests
{
    /// <summary>Read as the build reads them: targets, parameters, and a profile's settings with an account given.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Commands_OfAllPages_AreWhole()
    {
        var commands = Page.All.SelectMany(page => page.Commands.Select(command => (At: $"{page.Name}: {command}", Text: command)))
            .ToList();
        Assert.True(commands.Count > 20);
        Assert.All(commands, command =>
        {
            var arguments = Page.Arguments(
                command.Text.Replace("[", "", StringComparison.Ordinal).Replace("]", "", StringComparison.Ordinal));
            // The pages have people make these profiles, much like prod.
            arguments = [.. arguments.Select(word => word is "restored" or "second" ? "prod" : word)];
            var input = TestInput.Read([.. arguments.TakeWhile(word => word != "|")], "DEPLOY_ACCOUNT=123456789012");
            Assert.Empty(input.Problems);
            Assert.Empty(BadInput.UnreadOptionTests.Unread(input));
            if (Page.Given(arguments, "Profile") is not { } profile) return;
            var settings = SettingsReader.Read(input.Root, input.Profile, input.Text);
            Assert.Equal((CloudKind.Aws, profile), (settings.Cloud, settings.Profile));
        });
    }

    /// <summary>Whoever's run failed finds its stage, and every way in which a roll can end; and what to do next.</summary>
    [Fact]
    public async Task Page_OfAFailedRun_NamesEveryStageAndEveryEnd()
    {
        var page = await File.ReadAllTextAsync(
            Path.Combine(ProcessRun.Repository, "docs", "guides", "when-a-run-fails.md"), TestContext.Current.CancellationToken);
        var rows = page[page.IndexOf("| what failed |", StringComparison.Ordinal)..].Split('\n')
            .TakeWhile(line => line.StartsWith('|'))
            .Skip(2)
            .ToList();
        foreach (var stage in (string[])["BuildImage", "PushToEcr", "ProvisionInfra", "RollService", "SmokeTestCluster"])
        {
            Assert.Contains(stage, BuildSchema.Targets);
            Assert.Contains(rows, row => row.Split('|')[1].Contains($"`{stage}`", StringComparison.Ordinal));
        }
        foreach (var end in Enum.GetValues<RollEnd>().Where(end => end is not (RollEnd.Running or RollEnd.Completed)))
            Assert.Contains(
                rows,
                row => row.Split('|')[1].Replace(" ", "", StringComparison.Ordinal)
                    .Contains($"\"{end}\"", StringComparison.OrdinalIgnoreCase));
        Assert.All(rows, row => Assert.NotEmpty(row.Split('|')[3].Trim()));
    }
}
