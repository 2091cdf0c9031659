using System.Text.RegularExpressions;

namespace Build.Tests.Workstations;

/// <summary>
/// Runs the first commands on a laptop with a fake Docker engine. <c>tests/desks/laptop</c> runs similar checks with a real engine.
/// </summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class LaptopTests : IAsyncLifetime
{
    private const string Version = "8.19.21";
    private const string OfficialImage = $"docker.elastic.co/elasticsearch/elasticsearch:{Version}";
    private const string Kibana = $"docker.elastic.co/kibana/kibana:{Version}";

    private readonly RepositoryCopy _copy = new();
    private LaptopEngine _engine = null!;

    private string AbsoluteWatermarksFile => Path.Combine(_copy.LocalFolder, "absolute-watermarks");

    public ValueTask InitializeAsync()
    {
        _copy.Configure(("LocalPort", $"{_copy.Port}"), ("LocalRuntime", "auto"), ("ElasticsearchVersion", Version), ("SlotsPerZone", "2"));
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _copy.DisposeAsync();
        _engine.Dispose();
    }

    [Fact]
    public async Task BuildImage_OnAnEmptyArmEngine_PullsBothImagesOnceAndBuildsThemForIt()
    {
        _engine = new() { CpuArchitecture = "arm64" };

        var output = await SucceedAsync("BuildImage", "--kibana", "true");
        await SucceedAsync("LocalUp", "--kibana", "true");

        Assert.Equal([OfficialImage, Kibana], _engine.Pulls);
        Assert.Contains($"{OfficialImage}: pulling 25 % (150 of 600 MB)", output);
        Assert.Contains($"pulled {OfficialImage} (600 MB), pulled {Kibana} (600 MB); embedded AWS started", output);
        Assert.Equal(["linux/arm64", "linux/arm64"], _engine.BuiltPlatforms);
        Assert.True(File.Exists(AbsoluteWatermarksFile));
    }

    [Fact]
    public async Task BuildImage_OnAnArmEngineThatHasTheImage_IsForItsProcessorWithOrWithoutTheOption()
    {
        _engine = new() { CpuArchitecture = "arm64", Images = { OfficialImage } };

        await SucceedAsync("BuildImage");
        await SucceedAsync("BuildImage", "--image-platform", "linux/arm64");

        Assert.Equal(["linux/arm64"], _engine.BuiltPlatforms.Distinct());
        Assert.Single(_engine.Images.Distinct(), image => image != OfficialImage);
    }

    [Theory]
    [InlineData(500, """{"message":"dial tcp:\n no such host"}""", "dial tcp: no such host")]
    [InlineData(200, """{"errorDetail":{"message":"no space left on device"}}""", "no space left on device")]
    [InlineData(200, """{"status":"Pulling fs layer","id":"a"}""", "the Docker engine reported no error, but does not have the image")]
    public async Task LocalUp_WhenThePullFails_ReportsWhyAndItsAdviceLeadsToRealNodes(int status, string body, string why)
    {
        _engine = new() { PullFailure = _ => (status, body) };

        var output = await SucceedAsync("LocalUp");

        Assert.Contains($"simulated nodes: {OfficialImage} could not be pulled: {why}", output);
        Assert.Contains($"docker pull {OfficialImage}\n", output);
        Assert.DoesNotContain("With a Docker engine", output);
        _engine.Images.Add(OfficialImage);
        Assert.Contains("containers: ", await FollowAdviceAsync(output));
    }

    [Fact]
    public async Task LocalUp_OnASmallEngine_PullsNothingAndNamesTheSettingThatFits()
    {
        _engine = new() { MemoryGiB = 3.8 };

        var output = await SucceedAsync("LocalUp");

        Assert.Contains("simulated nodes: the Docker engine has 3.7 GiB of memory, and 6 real nodes need 6.0 GiB", output);
        Assert.Contains("--slots-per-zone 1", output);
        Assert.Empty(_engine.Pulls);
        Assert.Contains("containers: ", await FollowAdviceAsync(output));
        Assert.Contains("warning: the Docker engine has 3.7 GiB", await SucceedAsync("LocalUp"));
    }

    [Fact]
    public async Task LocalUp_ForAnotherVersion_PullsItsPinnedDigestButNotInADryRun()
    {
        _engine = new() { Images = { OfficialImage } };
        const string repository = "docker.elastic.co/elasticsearch/elasticsearch";
        var digest = $"sha256:{new string('5', 64)}";
        _copy.Write("images/elasticsearch/base.lock.json", $$"""{ "images": { "{{repository}}:8.19.26": { "digest": "{{digest}}" } } }""");
        string[] upgrade = ["LocalUp", "--elasticsearch-version", "8.19.26"];
        await SucceedAsync("LocalUp");

        Assert.Contains($"would pull {repository}:8.19.26", await SucceedAsync([.. upgrade, "--dry-run"]));
        Assert.Empty(_engine.Pulls);

        _engine.PullFailure = _ => (500, """{"message":"i/o timeout"}""");
        var refused = await RunAsync(upgrade);
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("could not be pulled: i/o timeout", refused.All);

        _engine.PullFailure = _ => null;
        Assert.Contains($"pulled {repository}:8.19.26", await SucceedAsync(upgrade));
        Assert.Equal($"{repository}@{digest}", _engine.Pulls.Last());
    }

    [Theory]
    [InlineData($"quorum.test/elasticsearch:{Version}", OfficialImage, "containers: ")]
    [InlineData("quorum.test/elasticsearch:8.17.2", OfficialImage, "so Quorum pulls only from registries on this machine")]
    [InlineData("another", $"quorum.test/elasticsearch:{Version}", "test images are not published in any registry")]
    [InlineData("another", $"127.0.0.1:1/own:{Version}", $"pulled 127.0.0.1:1/own:{Version}")]
    public async Task LocalUp_AsTestsRunIt_ContactsOnlyLoopbackRegistries(string localImage, string baseImage, string expected)
    {
        _engine = new() { Images = { localImage } };

        Assert.Contains(expected, await SucceedAsync("LocalUp", "--base-image", baseImage, "--kibana", "true"));

        Assert.All(_engine.Pulls, image => Assert.StartsWith("127.0.0.1:", image));
    }

    [Fact]
    public async Task LocalUp_ForAClusterThatBeganWithSimulatedNodes_PullsNothingAndLeavesItsWatermarks()
    {
        _engine = new();
        _copy.Write(".nuke/temp/local/local/volumes/es-a1/quorum/node.json", "");

        var output = await SucceedAsync("LocalUp");

        Assert.Empty(_engine.Pulls);
        Assert.False(File.Exists(AbsoluteWatermarksFile));
        Assert.Contains("containers: ", await FollowAdviceAsync(output));
    }

    [Theory]
    [InlineData("quorum/node.json", "containers", "simulated nodes")]
    [InlineData(".quorum-slot", "simulated", "real nodes")]
    public async Task LocalUp_ForTheOtherKindOfNode_IsRefusedBeforeItPullsOrStartsAnything(string file, string runtime, string existing)
    {
        _engine = new();
        _copy.Write($".nuke/temp/local/local/volumes/es-a1/{file}", "");

        var refused = await RunAsync(["LocalUp", "--local-runtime", runtime]);

        Assert.Contains($"LocalRuntime = {runtime}, but the local cluster has {existing}", refused.All);
        Assert.Empty(_engine.Pulls);
        Assert.False(File.Exists(Path.Combine(_copy.LocalFolder, "log.txt")));
        Assert.Contains("embedded AWS started", await FollowAdviceAsync(refused.All.Split("or delete")[0]));
    }

    [Fact]
    public async Task LocalUp_ForATeamWithOneWatermarkOfItsOwn_AddsNoAbsoluteOnes()
    {
        _engine = new() { Images = { OfficialImage } };
        await SucceedAsync("LocalUp");
        Assert.True(File.Exists(AbsoluteWatermarksFile));

        _copy.Write("cluster/settings.json", """{ "persistent": { "cluster.routing.allocation.disk.watermark": { "low": "80%" } } }""");
        await SucceedAsync("LocalUp");

        Assert.False(File.Exists(AbsoluteWatermarksFile));
    }

    [Fact]
    public async Task LocalUp_OnAnEngineThatIsAsleep_WaitsAndPullsTheImage()
    {
        _engine = new() { WakeUpTime = TimeSpan.FromSeconds(8) };

        Assert.Contains("containers: the Docker engine", await SucceedAsync("LocalUp"));
        Assert.Equal([OfficialImage], _engine.Pulls);
    }

    [Theory]
    [InlineData("/var/snap/docker/common/var-lib-docker", true)]
    [InlineData("/var/lib/docker", false)]
    public async Task LocalUp_OnlyOnTheSnap_SaysThatItOmitsTheSecurityOption(string dataFolder, bool omitsOption)
    {
        _engine = new() { DataFolder = dataFolder, Images = { OfficialImage } };

        Assert.Equal(omitsOption, (await SucceedAsync("LocalUp")).Contains("without no-new-privileges"));
    }

    [Fact]
    public async Task Commands_AfterDockerWasQuit_NameDockerAndLocalDownWorks()
    {
        _engine = new() { Images = { OfficialImage } };
        await SucceedAsync("LocalUp");
        _engine.Dispose();

        foreach (var target in (string[])["Status", "Deploy"])
        {
            var run = await RunAsync([target]);
            Assert.Equal(255, run.ExitCode);
            Assert.Contains($"start Docker, then run ./build.sh {target}", run.All);
        }

        Assert.Contains("stopped the embedded AWS", await SucceedAsync("LocalDown"));
    }

    /// <summary>Runs the build commands that the output recommends, and returns the output of the last command.</summary>
    private async Task<string> FollowAdviceAsync(string output)
    {
        var commands = Regex.Matches(output, @"\./build\.sh ([^,)\n]+)");
        Assert.NotEmpty(commands);

        foreach (Match command in commands) output = await SucceedAsync(command.Groups[1].Value.Split(' '));
        return output;
    }

    private async Task<string> SucceedAsync(params string[] arguments)
    {
        var run = await RunAsync(arguments);
        Assert.True(run.ExitCode == 0, run.All);
        return run.All;
    }

    private Task<ProcessResult> RunAsync(string[] arguments) =>
        _copy.RunWithAsync(new Dictionary<string, string?> { ["DOCKER_HOST"] = _engine.Host }, arguments);
}
