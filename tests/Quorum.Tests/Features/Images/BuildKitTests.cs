using System.Formats.Tar;
using System.IO.Compression;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images;

/// <summary>Tests image builds with a fake amd64 Docker engine and a fake docker command that imitates the output of buildx 0.13.</summary>
public sealed class BuildKitTests : IDisposable
{
    private const string ContainerdStore = """["driver-type","io.containerd.snapshotter.v1"]""",
        ClassicStore = """["Backing Filesystem","extfs"]""";

    private const string BuildOutput = """
        #2 CACHED
        #4 [1/2] FROM base
        #4 ...
        #4 [1/2] FROM base
        #5 [stage-1 2/2] COPY a /a
        #5 CACHED
        #7 naming to docker.io/q/es:t done
        """;

    private readonly TempFolder folder = new();
    private readonly List<string> files = [];
    private StubProgram? docker;
    private string? arguments;

    public void Dispose()
    {
        docker?.Dispose();
        folder.Dispose();
    }

    private void InstallFakeDocker(string? failure = null, bool hasBuildx = true, string baseArchitecture = "") =>
        docker = new(folder.Path, "docker", call =>
        {
            if (call.Arguments[1] == "version") call.ExitCode = hasBuildx ? 0 : 1;
            else if (call.Arguments[1] == "imagetools") call.Print(baseArchitecture);
            else if (failure is not null) call.Fail(1, failure);
            else RespondToBuild(call);
        });

    private void RespondToBuild(StubCall call)
    {
        arguments = string.Join(' ', call.Arguments);
        using var context = new TarReader(new GZipStream(new MemoryStream(call.ReadInput()), CompressionMode.Decompress));
        while (context.GetNextEntry() is { } entry) files.Add(entry.Name);
        call.PrintError(BuildOutput);
    }

    private async Task<IReadOnlyList<BuildStep>> BuildAsync(string store = ContainerdStore, string architecture = "arm64")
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
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Build_OtherProcessorOnContainerdStore_UsesBuildKit()
    {
        InstallFakeDocker();

        Assert.Equal([new(1, 2, "FROM base", false), new(2, 2, "COPY a /a", true)], await BuildAsync());
        Assert.EndsWith(
            "--provenance=false --progress=plain --platform=linux/arm64 --tag=q/es:t --build-arg=BASE_IMAGE=base --label=a=b -",
            arguments);
        Assert.Contains("Dockerfile", files);
    }

    [Theory]
    [InlineData(ContainerdStore, "amd64")]
    [InlineData(ClassicStore, "arm64")]
    public async Task Build_OwnProcessorOrClassicStore_NeedsNoDockerCommand(string store, string architecture) =>
        Assert.Equal("FROM classic", Assert.Single(await BuildAsync(store, architecture)).Instruction);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Build_WithoutBuildx_IsRefusedWithTheNextStep(bool hasDocker)
    {
        if (hasDocker) InstallFakeDocker(hasBuildx: false);

        Assert.Contains("Install Docker's buildx plugin", (await Assert.ThrowsAsync<StageException>(() => BuildAsync())).Remedy.ToString());
    }

    [Fact]
    public async Task Build_BaseForAnotherProcessorOnly_IsRefusedBeforeItBuilds()
    {
        InstallFakeDocker(baseArchitecture: "amd64");

        Assert.Contains("only for linux/amd64", (await Assert.ThrowsAsync<StageException>(() => BuildAsync())).Message);
        Assert.Null(arguments);
    }

    [Fact]
    public async Task Build_RunWithoutEmulation_NamesTheStepAndTheNextStep()
    {
        InstallFakeDocker(failure: "#5 [2/2] RUN make\n#5 0.2 exec /bin/sh: exec format error\nERROR: failed to solve");

        var error = await Assert.ThrowsAsync<StageException>(() => BuildAsync());

        Assert.All(["step 2/2 (RUN make)", "failed to solve"], part => Assert.Contains(part, error.Message));
        Assert.Contains("emulation", error.Remedy.ToString());
    }
}
