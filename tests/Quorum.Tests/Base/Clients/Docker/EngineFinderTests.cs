using Quorum.Base.Clients.Docker;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Base.Clients.Docker;

public sealed class EngineFinderTests
{
    internal static readonly FakeEngine.Reply Version = new(200, """{"Version":"28.0.0","ApiVersion":"1.48","Os":"linux","Arch":"amd64"}""");

    internal static QuorumSettings Settings(
        string root = "/nowhere",
        CloudKind cloud = CloudKind.Local,
        string runtime = "auto",
        int port = 1) =>
        new()
        {
            Root = root,
            Profile = "local",
            Cloud = cloud,
            ClusterName = "quorum-local",
            Region = "us-east-1",
            AccountId = "000000000000",
            LocalPort = port,
            LocalRuntime = runtime,
            ZoneCount = 3,
            SlotsPerZone = 1,
            InstanceType = "m6i.large",
            VolumeSizeGiB = 10,
            VpcCidr = "10.0.0.0/16",
            RepositoryName = "quorum/elasticsearch",
            ElasticsearchVersion = "8.17.2",
            BaseImage = "quorum.test/elasticsearch:8.17.2",
            Platform = "linux/amd64",
            Access = "direct",
        };

    [Theory]
    [InlineData("unix:///nowhere/at/all.sock", "no Docker engine")]
    [InlineData("http://127.0.0.1:1", "not running")]
    [InlineData("ssh://host", "cannot be used")]
    [InlineData("::::", "cannot be used")]
    [InlineData("html", "not a Docker engine")]
    public async Task Docker_NotThere_IsExplained(string host, string says)
    {
        using var fake = new FakeEngine(_ => new(200, "<html>"));

        var error = await Assert.ThrowsAsync<StageException>(() =>
            new EngineFinder(host == "html" ? fake.Address : host).DockerAsync(TestContext.Current.CancellationToken));

        Assert.Contains(says, error.Message);
        Assert.Contains("DOCKER_HOST", error.Remedy.ToString());
    }

    [Theory]
    [InlineData("auto", false, "not running")]
    [InlineData("auto", true, "does not have 127.0.0.1:1/es:8.17.2")]
    [InlineData("simulated", true, "the nodes are simulated")]
    public async Task Find_LocalWithoutAnEngineThatCanBuild_NeedsNoneAndSaysWhy(string runtime, bool answers, string says)
    {
        using var docker = new FakeEngine(request =>
            request.Contains("version", StringComparison.Ordinal) ? Version : new(404, """{"message":"no such image"}"""));

        var (engine, why) = await new EngineFinder(answers ? docker.Address : "http://127.0.0.1:1")
            .FindAsync(Settings(runtime: runtime) with { BaseImage = "127.0.0.1:1/es:8.17.2" }, TestContext.Current.CancellationToken);

        Assert.Null(engine);
        Assert.Contains(says, why);
    }

    [Fact]
    public async Task Find_ContainersAskedForAndNoDocker_IsRefused() =>
        await Assert.ThrowsAsync<StageException>(() =>
            new EngineFinder("http://127.0.0.1:1").FindAsync(Settings(runtime: "containers"), TestContext.Current.CancellationToken));
}
