using Quorum.Foundation;

namespace Quorum.Scenarios.Pipeline;

/// <summary>A new user stores a document with <c>Curl</c>, finds it again, and follows the rest of the README's tour.</summary>
public sealed class FirstDocumentTests : LabScenario
{
    [Fact]
    public async Task WriteAndSearch_OfTheReadme_FindTheDocument()
    {
        var commands = new Page("README.md").Commands
            .Where(command => command.Contains("/books/", StringComparison.Ordinal))
            .Select(command => command["./build.sh ".Length..].Replace("quorum-local", Lab.Settings.ClusterName))
            .ToList();

        Assert.Equal(2, commands.Count);
        Assert.Contains("created", (await Lab.MustAsync(commands[0])).Output);
        Assert.Contains("Emma", (await Lab.MustAsync(commands[1])).Output);
    }

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Edit_OfTheReadme_IsPlannedAndRolledAsShown()
    {
        var readme = new Page("README.md");
        var samples = readme.Text.Split("```text\n").Skip(1).Select(block => block.Split("```")[0]).ToList();
        await Lab.MustAsync("Deploy");
        Lab.SetNodeSetting(readme.Files[Lab.ConfigFile].Trim());

        var plan = await Lab.RunAsync(readme.Take("./build.sh Plan"), new() { IsPlainLog = true });
        var deploy = await Lab.MustAsync("Deploy");

        Assert.Equal(2, samples.Count);
        TaskPage.AssertSamplePrinted(samples[0].Replace("quorum-local", Lab.Settings.ClusterName), plan.Output);
        TaskPage.AssertSamplePrinted(samples[1], deploy.Output);
    }

    [Fact]
    public async Task Write_WithoutUserAndConfirmation_IsRefusedOnceWithBoth()
    {
        const string write = """Curl /books/_doc/1?routing=private --curl-method PUT --curl-body '{"a":"private"}'""";
        var options = $"--curl-as elastic --confirm {Lab.Settings.ClusterName}";

        var refusal = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync(write));

        Assert.Contains($"add {options}", refusal.Message);
        Assert.DoesNotContain("private", $"{refusal}");
        await Lab.MustAsync($"{write.Replace("?routing=private", "")} {options}");
    }

    [Fact]
    public async Task Search_ByPostWithoutAUser_IsRefusedOnceWithBothCorrections()
    {
        var refusal = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync("Curl /books/_search --curl-method POST"));

        Assert.Contains("add --curl-as elastic, and leave out --curl-method", refusal.Message);
    }

    [Fact]
    public async Task Search_ThatSimulatedNodesLack_IsNotBlamedOnTheRequest()
    {
        await Lab.CreateIndexAsync("books");

        var refused = await Lab.RunAsync("Curl /books/_search?q=private --curl-as elastic");

        Assert.Contains("simulated nodes do not support this request", refused.Output);
        Assert.DoesNotContain("private", refused.Output);
    }
}
