namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>
/// The model against the thing itself: scenarios, their answers line by line. What is written down is what real nodes answered.
/// </summary>
public sealed class ClusterScenarioTests
{
    /// <summary>Folder to write real nodes' answers to, instead of comparing them.</summary>
    private const string WriteVariable = "QUORUM_WRITE_SCENARIO";

    private const string Cluster = "scenario-8.17.2.txt", Voting = "voting-8.17.2.txt", Versions = "versions-8.16.6-8.17.2.txt";

    [Theory]
    [InlineData(Cluster)]
    [InlineData(Voting)]
    [InlineData(Versions)]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Scenario_OnSimulatedNodes_GivesWhatTheRealServerGave(string file)
    {
        await using var cluster = await new SimulatedCluster(Names(file)) { Version = Version(file) }.StartAllAsync();
        Assert.Equal(await File.ReadAllTextAsync(PathOf(file)), await PlayAsync(file, cluster));
    }

    [Theory]
    [InlineData(Cluster, Traits = ["Trial", "recorded-cluster"])]
    [InlineData(Voting, Traits = ["Trial", "recorded-voting"])]
    [InlineData(Versions, Traits = ["Trial", "recorded-versions"])]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Scenario_OnRealNodes_GivesWhatIsWrittenDown(string file)
    {
        await using var cluster = await RealCluster.StartAllAsync(Names(file), Version(file));
        var answers = await PlayAsync(file, cluster);
        if (Environment.GetEnvironmentVariable(WriteVariable) is { Length: > 0 } folder)
            await File.WriteAllTextAsync(Path.Combine(folder, file), answers);
        else
            Assert.Equal(await File.ReadAllTextAsync(PathOf(file)), answers);
    }

    private static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, "Elasticsearch", file);

    private static string[] Names(string file) => file == Voting ? VotingScenario.Five : RealCluster.Three;

    private static string Version(string file) => file == Versions ? RealCluster.OlderVersion : RealCluster.Version;

    private static async Task<string> PlayAsync(string file, INodeController cluster)
    {
        using NodeScenario scenario =
            file == Voting ? new VotingScenario(cluster)
            : file == Versions ? new VersionScenario(cluster, RealCluster.Version)
            : new ClusterScenario(cluster);
        return string.Concat((await scenario.RunAsync()).Select(line => line + "\n"));
    }
}
