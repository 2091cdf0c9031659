using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images;

public sealed class ImageBuilderTests
{
    private const string Step1 = """{"stream":"Step 1/2 : FROM base:1\n"}""";
    private const string Step2 = """{"stream":"Step 2/2 : RUN make\n"}""";
    private const string Id = """{"aux":{"ID":"sha256:abc"}}""";

    private readonly List<StageProgress> seen = [];

    private async Task<IReadOnlyList<BuildStep>> Build(
        FakeEngine.Reply? reply, CancellationToken cancellation = default, Action? asked = null)
    {
        using var folder = TempFolder.Context().Write("a", new byte[300_000]);
        using var fake = new FakeEngine(request =>
        {
            asked?.Invoke();
            return request.EndsWith("/build", StringComparison.Ordinal) ? reply : new(200, """{"Architecture":"amd64"}""");
        });
        using var engine = fake.Open();
        return await new ImageBuilder(engine, BuildContext.Read(folder.Path))
            .BuildAsync(
                new("linux/amd64", "q/es", "t"), new Dictionary<string, string> { ["BASE_IMAGE"] = "b" }, new Dictionary<string, string>(),
                new SynchronousProgress<StageProgress>(seen.Add), cancellation)
            .WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Build_AllSteps_AreToldWithThoseFromTheCache()
    {
        var steps = await Build(FakeEngine.Build(
            Step1,
            """{"aux":{"ID":"sha256:first"}}""",
            Step2,
            """{"stream":" ---\u003e Using cache\n"}""",
            """{"stream":"partial "}""",
            """{"stream":"line\n"}""",
            Id));

        Assert.Equal([("FROM base:1", false), ("RUN make", true)], steps.Select(step => (step.Instruction, step.Cached)));
        Assert.Contains(seen, progress => progress is { Item: "build", State: "step 2/2", Fraction: 0.5, Detail: "RUN make" });
    }

    [Fact]
    public async Task Build_OnPodman_CountsItsSteps()
    {
        var steps = await Build(FakeEngine.Build(
            """{"stream":"STEP 1/2: FROM base:1\n"}""",
            """{"stream":"[2/2] STEP 2/2: RUN make\n"}""",
            """{"stream":"--\u003e Using cache 7c9545596c04\n"}""",
            Id));

        Assert.Equal([new(1, 2, "FROM base:1", false), new(2, 2, "RUN make", true)], steps);
    }

    [Fact]
    public async Task Build_StepFails_SaysWhichAndShowsItsLastLinesOnly()
    {
        var lines = Enumerable.Range(1, 30).Select(line => $$"""{"stream":"out {{line:00}}\n"}""");
        var error = await Assert.ThrowsAsync<StageException>(() =>
            Build(FakeEngine.Build([Step1, """{"stream":"earlier step\n"}""", Step2, .. lines, Fails("returned a non-zero code: 3")])));

        Assert.All(["step 2/2 (RUN make)", "non-zero code: 3", "out 30"], part => Assert.Contains(part, error.Message));
        Assert.DoesNotMatch("out 10|earlier step", error.Message);
    }

    private static string Fails(string message) => $$"""{"errorDetail":{"message":"{{message}}"},"error":"x"}""";

    private static FakeEngine.Reply Failing(string message) => FakeEngine.Build(Step1, Fails(message));

    /// <summary>
    /// Fault → the engine's answer, and what the message or the way out must say. None counts as success, and none hangs.
    /// </summary>
    private static readonly Dictionary<string, (FakeEngine.Reply? Answer, string Says)> Faults = new()
    {
        ["base image missing"] = (Failing("manifest for base:9 not found: manifest unknown"), "base image does not exist"),
        ["base image private"] = (Failing("pull access denied for base, repository does not exist"), "base image does not exist"),
        ["registry limits pulls"] = (Failing("toomanyrequests: You have reached your pull rate limit"), "limits pulls"),
        ["registry unreachable"] = (Failing("dial tcp: lookup r.test: no such host"), "cannot reach"),
        ["disk full"] = (Failing("write /x: no space left on device"), "disk is full"),
        ["platform cannot run here"] = (Failing("exec /bin/sh: exec format error"), "emulation"),
        ["misspelt plugin"] = (
            FakeEngine.Build("""{"stream":"Step 1/1 : RUN elasticsearch-plugin install icu\n"}""", Fails("code: 64")), "plugins.txt"),
        ["COPY of nothing"] = (Failing("COPY failed: file not found in build context"), ".dockerignore"),
        ["typo in the Dockerfile"] = (new(
            400, """{"message":"parse error line 3: unknown instruction: COPPY"}""", ReadBody: true), "COPPY"),
        ["refused without reading the context"] = (new(500, """{"message":"no space left on device"}"""), ""),
        ["gone before an answer"] = (null, "broke off before its first step"),
        ["cut in the middle of a message"] = (new(200, Step1 + "\r\n{\"stream\":\"Step 2/", ReadBody: true, Cut: true), "1/2"),
        ["cut between messages"] = (new(200, Step1 + "\r\n", ReadBody: true, Cut: true), "1/2"),
        ["no image"] = (FakeEngine.Build(Step1), "neither an image nor an error"),
        ["nonsense"] = (FakeEngine.Build(Step1, "<html>", Id), "engine"),
        ["another builder's message"] = (FakeEngine.Build(Step1, """{"aux":"base64"}""", Id), "engine"),
    };

    public static TheoryData<string> AllFaults => [.. Faults.Keys];

    [Theory]
    [MemberData(nameof(AllFaults))]
    public async Task Build_Fault_IsAClearLineWithAWayOut(string fault)
    {
        var error = await Assert.ThrowsAsync<StageException>(() => Build(Faults[fault].Answer));

        Assert.Contains(Faults[fault].Says, $"{error.Message} {error.Remedy.ToString()}");
        Assert.NotEmpty(error.Remedy.ToString());
    }

    [Fact]
    public async Task Build_Cancelled_EndsAsCancelled()
    {
        using var stop = new CancellationTokenSource();
        var build = Build(
            new(200, Step1 + "\r\n", ReadBody: true, Cut: true, Silent: true),
            stop.Token,
            () => stop.CancelAfter(TimeSpan.FromMilliseconds(200)));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => build);
    }
}
