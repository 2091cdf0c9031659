using Quorum.Foundation;
using Quorum.Images;

namespace Quorum.Tests.Images;

/// <summary>Tests image builds with a fake amd64 Docker engine and a fake docker command that imitates the output of buildx 0.13.</summary>
public sealed class BuildKitTests : IDisposable
{
    private const string Containerd = """["driver-type","io.containerd.snapshotter.v1"]""", Classic = """["Backing Filesystem","extfs"]""";

    private const string Builds = """
        tar -tzf - >files
        printf '%s\n' '#2 CACHED' '#4 [1/2] FROM base' '#4 ...' '#4 [1/2] FROM base' '#5 [stage-1 2/2] COPY a /a' '#5 CACHED' \
          '#7 naming to docker.io/q/es:t done' >&2
        """;

    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    private void Install(string build = Builds, string version = "true", string inspect = "true")
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the fake docker command is a shell script");
        var script = $"""
            #!/bin/sh
            cd "$(dirname "$0")"
            case "$2" in
              version) {version} ;;
              imagetools) {inspect} ;;
              *) echo "$@" >arguments; {build} ;;
            esac
            """;
        folder.Write("docker", script, executable: true);
    }

    private async Task<IReadOnlyList<BuildStep>> BuildAsync(string store = Containerd, string architecture = "arm64")
    {
        using var context = TempFolder.Context();
        using var fake = new FakeEngine(request => request switch
        {
            "GET /version" => new(200, """{"Arch":"amd64"}"""),
            "GET /info" => new(200, $$"""{"DriverStatus":[{{store}}]}"""),
            "POST /build" => FakeEngine.Build("""{"stream":"Step 1/1 : FROM classic\n"}""", """{"aux":{"ID":"sha256:abc"}}"""),
            _ => new(200, $$"""{"Architecture":"{{architecture}}"}"""),
        });
        using var engine = fake.Open();
        return await new ImageBuilder(engine, BuildContext.Read(context.Path), folder["docker"]).BuildAsync(
            new($"linux/{architecture}", "q/es", "t"),
            new Dictionary<string, string> { ["BASE_IMAGE"] = "base" },
            new Dictionary<string, string> { ["a"] = "b" },
            new SynchronousProgress<StageProgress>(_ => { }),
            TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Build_OtherProcessorOnContainerdStore_UsesBuildKit()
    {
        Install();

        Assert.Equal([new(1, 2, "FROM base", false), new(2, 2, "COPY a /a", true)], await BuildAsync());
        Assert.EndsWith(
            "--provenance=false --progress=plain --platform=linux/arm64 --tag=q/es:t --build-arg=BASE_IMAGE=base --label=a=b -\n",
            File.ReadAllText(folder["arguments"]));
        Assert.Contains("Dockerfile", File.ReadAllLines(folder["files"]));
    }

    [Theory]
    [InlineData(Containerd, "amd64")]
    [InlineData(Classic, "arm64")]
    public async Task Build_OwnProcessorOrClassicStore_NeedsNoDockerCommand(string store, string architecture) =>
        Assert.Equal("FROM classic", Assert.Single(await BuildAsync(store, architecture)).Instruction);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Build_WithoutBuildx_IsRefusedWithTheNextStep(bool hasDocker)
    {
        if (hasDocker) Install(version: "exit 1");

        Assert.Contains("Install Docker's buildx plugin", (await Assert.ThrowsAsync<StageException>(() => BuildAsync())).WayOut);
    }

    [Fact]
    public async Task Build_BaseForAnotherProcessorOnly_IsRefusedBeforeItBuilds()
    {
        Install(inspect: "echo amd64");

        Assert.Contains("only for linux/amd64", (await Assert.ThrowsAsync<StageException>(() => BuildAsync())).Message);
        Assert.False(File.Exists(folder["arguments"]));
    }

    [Fact]
    public async Task Build_RunWithoutEmulation_NamesTheStepAndTheNextStep()
    {
        Install(@"printf '%s\n' '#5 [2/2] RUN make' '#5 0.2 exec /bin/sh: exec format error' 'ERROR: failed to solve' >&2; exit 1");

        var error = await Assert.ThrowsAsync<StageException>(() => BuildAsync());

        Assert.All(["step 2/2 (RUN make)", "failed to solve"], part => Assert.Contains(part, error.Message));
        Assert.Contains("emulation", error.WayOut);
    }
}
