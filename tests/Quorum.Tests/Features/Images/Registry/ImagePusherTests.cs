using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images.Registry;

public sealed class ImagePusherTests
{
    private const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private const string Done = $$$"""{"progressDetail":{},"aux":{"Tag":"t","Digest":"{{{Digest}}}","Size":528}}""";

    private readonly List<StageProgress> seen = [];
    private readonly FakeEcr ecr = new();
    private string heads = "";
    private string repository = "127.0.0.1:5000/q/es";
    private int pushes;

    private async Task<PushResult> Push(params FakeEngine.Reply?[] replies)
    {
        using var fake = new FakeEngine(request =>
            request.EndsWith("/push", StringComparison.Ordinal) ? replies[Math.Min(pushes++, replies.Length - 1)] : new(200, "{}"));
        using var engine = await new EngineFinder(fake.Address).DockerAsync(TestContext.Current.CancellationToken);
        var login = new RegistryLogin(ecr, SystemClock.Instance);
        try
        {
            return await new ImagePusher(engine, login, SystemClock.Instance, TimeSpan.FromMilliseconds(1))
                .PushAsync("q/es:t", repository, "t", new SynchronousProgress<StageProgress>(seen.Add), default)
                .WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        }
        finally
        {
            heads = string.Concat(fake.Heads);
        }
    }

    private static FakeEngine.Reply Fails(string message) =>
        FakeEngine.Messages("""{"status":"Preparing","id":"l1"}""", $$"""{"errorDetail":{"message":"{{message}}"},"error":"x"}""");

    [Fact]
    public async Task Push_Layers_ShowsEachWithItsProgressAndKeepsThePasswordInTheHeader()
    {
        var result = await Push(FakeEngine.Messages(
            """{"status":"The push refers to repository [127.0.0.1:5000/q/es]"}""",
            """{"status":"Preparing","progressDetail":{},"id":"l1"}""",
            """{"status":"Layer already exists","progressDetail":{},"id":"l2"}""",
            """{"status":"Pushing","progressDetail":{"current":512,"total":1024},"id":"l1"}""",
            """{"status":"Pushed","progressDetail":{},"id":"l1"}""",
            """{"status":"t: digest: sha256:0 size: 528"}""",
            Done));

        Assert.Equal(new PushResult(Digest, 1, 1, 1), result);
        Assert.Contains(seen, progress => progress is { Item: "layer l1", State: "pushing", Fraction: 0.5 });
        Assert.Contains(seen, progress => progress is { Item: "layer l1", State: "pushed", Fraction: 1 });
        Assert.Contains(seen, progress => progress is { Item: "layer l2", State: "present", Fraction: 1 });
        Assert.Contains("X-Registry-Auth:", heads, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("secret-1", heads);
    }

    /// <summary>As Docker with the containerd image store and Podman answer.</summary>
    [Fact]
    public async Task Push_DigestOnlyInTheLastStatus_SucceedsAtOnce()
    {
        var result = await Push(FakeEngine.Messages(
            """{"status":"Pushed","progressDetail":{},"id":"l1"}""",
            """{"status":"Already exists","progressDetail":{},"id":"l2"}""",
            $$"""{"status":"t: digest: {{Digest}} size: 1857"}"""));

        Assert.Equal(new PushResult(Digest, 1, 1, 1), result);
    }

    [Fact]
    public async Task Push_EngineNamesNoLayers_CountsNone() =>
        Assert.Equal("pushed the image", (await Push(FakeEngine.Messages(Done))).Describe());

    [Theory]
    [InlineData("127.0.0.1:5000/q/es", true)]
    [InlineData("127.0.0.1.registry.test/q/es", false)]
    [InlineData("registry.test/images/127.0.0.1:5000/es", false)]
    public async Task Push_ToARegistry_AllowsPlainHttpOnLoopbackOnly(string address, bool allowed)
    {
        repository = address;

        await Push(FakeEngine.Messages(Done));

        Assert.Contains(allowed ? "/push?tag=t&tlsVerify=false HTTP" : "/push?tag=t HTTP", heads);
    }

    /// <summary>Trouble that passes → the engine's answer.</summary>
    private static readonly Dictionary<string, FakeEngine.Reply?> Passing = new()
    {
        ["throttled"] = Fails("toomanyrequests: Rate exceeded"),
        ["503"] = Fails("received unexpected HTTP status: 503 Service Unavailable"),
        ["registry cut off"] = Fails("unexpected EOF"),
        ["registry killed"] = Fails("write tcp 127.0.0.1:1-127.0.0.1:2: write: connection reset by peer"),
        ["registry down"] = Fails("dial tcp 127.0.0.1:5000: connect: connection refused"),
        ["upload lost"] = Fails("blob upload unknown"),
        ["engine cut off"] = new(200, "{\"status\":\"Pushing\",\"id\":\"l1\",\"prog", Cut: true),
        ["engine gone"] = null,
        ["no digest"] = FakeEngine.Messages("""{"status":"Pushed","id":"l1"}"""),
        ["login expired"] = Fails("denied: Your authorization token has expired. Reauthenticate and try again."),
    };

    public static TheoryData<string> AllPassing => [.. Passing.Keys];

    [Theory]
    [MemberData(nameof(AllPassing))]
    public async Task Push_PassingTrouble_IsTriedAgain(string trouble)
    {
        var result = await Push(Passing[trouble], FakeEngine.Messages(Done));

        Assert.Equal((Digest, 2), (result.Digest, result.Attempts));
        Assert.Single(seen, progress => progress is { Item: "push", State: "retrying" });
        Assert.Equal(trouble == "login expired" ? 2 : 1, ecr.Logins);
    }

    [Theory]
    [InlineData(ImagePusher.MaxRetries + 1, "received unexpected HTTP status: 502 Bad Gateway", "only the missing layers")]
    [InlineData(3, "unauthorized: authentication required", "clock is right")]
    [InlineData(1, "denied: User is not authorized to perform ecr:PutImage", "ecr:InitiateLayerUpload")]
    [InlineData(1, "unexpected status from HEAD request to https://r.test/v2/es/blobs/sha256:a401b: 403 Forbidden", "ecr:InitiateLayer")]
    [InlineData(1, "unexpected status from PUT request to https://150342.r.test/v2/es-429/blobs/uploads/1: 400 Bad Request", "again")]
    [InlineData(1, "An image does not exist locally with the tag: q/es", "BuildImage")]
    [InlineData(1, "http: server gave HTTP response to HTTPS client", "insecure-registries")]
    [InlineData(1, "write /var/lib/docker/tmp: no space left on device", "disk is full")]
    [InlineData(1, "unknown: The registry cannot write: No space left on device", "free space")]
    [InlineData(1, "name unknown: The repository with name 'q/es' does not exist", "was deleted")]
    public async Task Push_TroubleStays_GivesUpInTimeAndSaysWhatToDo(int attempts, string message, string wayOut)
    {
        var error = await Assert.ThrowsAsync<StageException>(() => Push(Fails(message)));

        Assert.Equal(attempts, pushes);
        Assert.Contains(message, error.Message);
        Assert.Contains(wayOut, error.Remedy.ToString());
        Assert.DoesNotContain("secret-", error.ToString());
    }

    [Fact]
    public async Task Push_ImmutableTagTaken_SaysSoByHavingNoDigest() =>
        Assert.Null((await Push(Fails("tag invalid: The image tag 't' cannot be overwritten because the tag is immutable."))).Digest);
}
