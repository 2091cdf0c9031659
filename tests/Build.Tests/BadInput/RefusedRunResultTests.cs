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
}
