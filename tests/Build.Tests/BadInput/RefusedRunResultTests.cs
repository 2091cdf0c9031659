using System.Text.Json.Nodes;

namespace Build.Tests.BadInput;

/// <summary>A run whose input is refused leaves no earlier run's success behind. Only a process has both places of refusal.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class RefusedRunResultTests
{
    private static readonly string[] EarlierFiles = ["PushToEcr.json", "report.html", "SmokeTestCluster.json", "status.json"];

    [Theory]
    [InlineData("Deploy --no-such-option", "status.json")]
    [InlineData("--zone-count 2", "status.json")]
    [InlineData("PushToEcr --no-such-option", "SmokeTestCluster.json status.json")]
    [InlineData("Deploy --skip PushToEcr --no-such-option", "PushToEcr.json status.json")]
    [InlineData("SmokeTestCluster --no-such-option --skip", "PushToEcr.json status.json")]
    [InlineData("SmokeTestCluster --zone-count 2 --skip", "PushToEcr.json status.json")]
    [InlineData("Status --no-such-option", "PushToEcr.json report.html SmokeTestCluster.json status.json")]
    [InlineData("Deploy --help --no-such-option", "PushToEcr.json report.html SmokeTestCluster.json status.json")]
    public async Task Run_WhoseInputIsRefused_RemovesTheResultsThatItWouldWrite(string arguments, string remaining)
    {
        await using var copy = new RepositoryCopy();
        foreach (var name in EarlierFiles) copy.Write($"artifacts/{name}", "earlier");

        var run = await copy.RunWithAsync(null, arguments.Split(' '));

        Assert.Equal(255, run.ExitCode);
        Assert.Equal(remaining.Split(' '), EarlierFiles.Where(name => File.Exists(copy.At($"artifacts/{name}"))));
    }

    [Fact]
    public async Task Since_WithANullCharacter_IsRefusedLikeOtherInput()
    {
        await using var copy = new RepositoryCopy();
        copy.Configure(("Since", "smoke\0.json"));
        copy.Write("artifacts/PushToEcr.json", "earlier");

        var run = await copy.RunWithAsync(null, ["Deploy"]);

        BadInputProcessTests.Refused(run, "expected text without a null character");
        Assert.False(File.Exists(copy.At("artifacts/PushToEcr.json")));
    }

    [Theory]
    [InlineData("Deploy --json --no-such-option", "--no-such-option")]
    [InlineData("Plan --json --zone-count 2", "ZoneCount = 2")]
    [InlineData("History --json --watch", "has no effect on History")]
    public async Task Json_OfARefusedJob_IsAloneOnTheStandardOutput(string arguments, string reason)
    {
        await using var copy = new RepositoryCopy();

        var run = await copy.RunWithAsync(new Dictionary<string, string?> { ["GITHUB_ACTIONS"] = "true" }, arguments.Split(' '));

        var result = JsonNode.Parse(run.Output)!;
        Assert.Equal((255, false), (run.ExitCode, (bool)result["succeeded"]!));
        Assert.Contains(reason, $"{result["failure"]}");
        Assert.True(JsonNode.DeepEquals(result, JsonNode.Parse(File.ReadAllText(copy.At("artifacts/run.json")))));
    }
}
