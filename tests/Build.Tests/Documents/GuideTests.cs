using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Build.Tests.Workflows;

namespace Build.Tests.Documents;

/// <summary>
/// docs/getting-started/getting-to-aws.md, followed from top to bottom on an empty machine: each line is run as it is written. The AWS
/// CLI reads its own; the other programs have doubles that know what there is already.
/// </summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed partial class GuideTests
{
    private const string Ruleset = "Rulesets", PushToMain = "git push origin main";

    private static readonly Dictionary<string, string> OfTheReader = new()
    {
        ["YOUR-STATE"] = "octo-state",
        ["KEY-ID"] = "1234abcd-12ab-34cd-56ef-1234567890ab",
        ["OWNER-ID"] = "11",
        ["OWNER"] = "octo",
        ["NAME@ID"] = "quorum@22",
        ["NAME"] = "quorum",
    };

    [Fact]
    public async Task Guide_FollowedToTheEnd_DeploysStagingThenProductionByPushes()
    {
        using var repository = await PlayedRepository.CreateAsync();
        using var desk = await repository.DeskAsync();
        var person = new JsonObject { ["GIT_AUTHOR_NAME"] = "o", ["GIT_COMMITTER_NAME"] = "o", ["EMAIL"] = "o@example.org" };
        var (profile, pushes) = ("", new List<string>());
        var isProtected = false;
        foreach (var line in Lines())
        {
            Assert.False(isProtected && line == PushToMain, $"the ruleset demands a pull request, so GitHub refuses: {line}");
            if (line == Ruleset) isProtected = true;
            else if (line.StartsWith('"')) desk.Configure(profile, line);
            else if (line.StartsWith(".nuke/", StringComparison.Ordinal)) profile = line;
            else
            {
                var (outcome, _, said) = await desk.RunAsync(line, person.DeepClone().AsObject());
                Assert.True(outcome == "success", $"{line}\n{said}");
            }

            var merges = line.StartsWith("gh pr merge", StringComparison.Ordinal);
            if (merges) await MergeAsync(desk);
            if (!merges && line != PushToMain) continue;
            await repository.PlayAsync("deploy.yml");
            pushes.Add(
                string.Join(
                    ' ',
                    repository.Calls.Where(call => call.StartsWith("Deploy", StringComparison.Ordinal))
                        .Select(call => call.Split(' ')[2])));
            foreach (var deployed in pushes[^1].Split(' '))
                Assert.Contains("stateBackend", await repository.ReadAsync($".nuke/parameters.{deployed}.json"), StringComparison.Ordinal);
            Assert.Contains("sha256:", await repository.ReadAsync("images/elasticsearch/base.lock.json"), StringComparison.Ordinal);
        }

        Assert.Equal(["staging", "staging prod"], pushes);
        Assert.True(isProtected);
    }

    /// <summary>GitHub merges what was pushed to the branch, and not what the desk has.</summary>
    private static async Task MergeAsync(PlayedRunner desk)
    {
        var (outcome, _, said) = await desk.RunAsync("git push origin '@{upstream}:refs/heads/main'", []);
        Assert.True(outcome == "success", said);
    }

    /// <summary>Code lines, the files that the text names in front of them, and the step that protects main.</summary>
    private static IEnumerable<string> Lines()
    {
        var text = File.ReadAllText(Path.Combine(ProcessRun.Repository, "docs", "getting-started", "getting-to-aws.md"));
        foreach (var (placeholder, value) in OfTheReader) text = text.Replace(placeholder, value, StringComparison.Ordinal);
        text = Options().Replace(text, options => options.Value.ReplaceLineEndings(" "));
        return Line()
            .Matches(text)
            .Select(match => match.Groups["file"].Success ? match.Groups["file"].Value : match.Groups["code"].Value)
            .Where(line => line.Length > 0);
    }

    [GeneratedRegex(@"(?m)^In `(?<file>\.nuke/[^`]+)`:|^ {4,}(?<code>\S.*?)(\s+# .*)?$|→ (?<code>" + Ruleset + ")")]
    private static partial Regex Line();

    [GeneratedRegex("\"InfraOptions\": {[^}]*}")]
    private static partial Regex Options();
}
