using System.Text.RegularExpressions;

namespace Build.Tests.Documents;

/// <summary>The pages list the tools and permissions that a reader needs to follow them.</summary>
public sealed class PrerequisiteTests
{
    private const string Guide = "docs/getting-started/getting-to-aws.md";

    /// <summary>Commands that need no installation, because the shell or the checkout provides them.</summary>
    private static readonly string[] PreinstalledTools = ["export", "unset"];

    [Fact]
    public void Tools_OfTheGuide_AreAllThatItsCommandsRun()
    {
        var programs = Regex.Matches(new Page(Guide).Text, "(?m)^ {4,}([a-z]+) ").Select(match => match.Groups[1].Value).ToList();
        var toolsSection = new Page($"{Guide}#Staging").Text.Split("\n2. ")[0];

        var missing = programs.Append("session-manager-plugin").Except(PreinstalledTools)
            .Where(program => !Regex.IsMatch(toolsSection, $@"\b{program}\b", RegexOptions.IgnoreCase));

        Assert.Contains("aws", programs);
        Assert.Empty(missing);
    }

    [Fact]
    public void Page_ThatListsTheStartSessionPermission_AlsoListsOpenDataChannel()
    {
        var pages = Directory.GetFiles(Path.Combine(ProcessRun.Repository, "docs"), "*.md", SearchOption.AllDirectories)
            .Where(page => File.ReadAllText(page).Contains("`ssm:StartSession`", StringComparison.Ordinal))
            .ToList();

        var incompletePages = pages.Where(page =>
            !File.ReadAllText(page).Contains("`ssmmessages:OpenDataChannel`", StringComparison.Ordinal));

        Assert.NotEmpty(pages);
        Assert.Empty(incompletePages.Select(Path.GetFileName));
    }
}
