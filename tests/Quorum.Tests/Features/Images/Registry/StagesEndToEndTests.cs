using System.Text.Json.Nodes;
using Amazon.ECR.Model;
using Docker.DotNet.Models;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Local;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Images;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Pipeline.BuildImage;
using Quorum.Pipeline.PushToEcr;
using Quorum.Tests.Base.Clients.Docker;

namespace Quorum.Tests.Features.Images.Registry;

/// <summary>
/// BuildImage and PushToEcr against the real process of the embedded AWS: once with a Docker engine, once with a packed context.
/// </summary>
public sealed class StagesEndToEndTests : IAsyncDisposable
{
    private readonly TempFolder root = new();
    private readonly List<StageProgress> seen = [];
    private readonly List<string> left = [];
    private LocalCloudProcess? process;
    private StageContext? context;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private IProgress<StageProgress> Progress => new SynchronousProgress<StageProgress>(seen.Add);

    public async ValueTask DisposeAsync()
    {
        context?.Dispose();
        if (process is not null) await process.StopAsync(forget: true, CancellationToken.None);
        root.Dispose();
        if (left.Count == 0) return;
        using var engine = await new EngineFinder().DockerAsync(CancellationToken.None);
        foreach (var name in left.Distinct())
            await engine.Client.Images.DeleteImageAsync(name, new ImageDeleteParameters { Force = true }, CancellationToken.None);
    }

    private CommandRunner RunnerOf(Command command, QuorumSettings? settings = null) =>
        new(settings ?? context!.Settings, SystemClock.Instance, [command], new NoOutput { Progress = Progress });

    private async Task<QuorumSettings> StartAsync(bool docker, string platform = "linux/amd64")
    {
        // No machine has a base image for both platforms, but without commands to run an empty one is enough. COPY comes first, because
        // Docker 20.10 would otherwise use its own platform.
        root.Write(
                "images/elasticsearch/Dockerfile",
                "FROM scratch\nCOPY config/ /config/\nARG ELASTICSEARCH_VERSION\nLABEL "
                    + "org.opencontainers.image.version=$ELASTICSEARCH_VERSION\nUSER 1000:0\n")
            .Write("images/elasticsearch/.dockerignore", "*\n!config\n")
            .Write("images/elasticsearch/config/elasticsearch.yml", $"node.attr.a: {Guid.NewGuid()}\n");
        var port = TestPorts.FindFree();
        var runtime = docker ? "containers" : "simulated";
        var settings = EngineFinderTests.Settings(root.Path, runtime: runtime, port: port) with { Platform = platform };
        process = new LocalCloudProcess(settings, SystemClock.Instance);
        await process.EnsureStartedAsync(Repository.ProgramFile("Quorum.LocalCloud"), Cancellation);
        context = new StageContext(settings, SystemClock.Instance);
        return settings;
    }

    private async Task<BuiltImage> BuildAsync(StageResult expected)
    {
        var command = new BuildImageCommand();
        await using var runner = RunnerOf(command);
        var outcome = await runner.RunAsync(command, Cancellation);
        var built = runner.Results.Images.Built!;
        Assert.Equal(expected, outcome.Result);
        if (built.Digest is null && built.Packed is null)
            left.AddRange(built.Parts.SelectMany(part => new[] { part.Name, $"127.0.0.1:{context!.Settings.LocalPort}/{part.Name}" }));
        return built;
    }

    private async Task<(StageOutcome Outcome, PushedImage Image)> PushAsync(BuiltImage built)
    {
        var command = new PushToEcrCommand();
        await using var runner = RunnerOf(command);
        runner.Results.Images.Built = built;
        var outcome = await runner.RunAsync(command, Cancellation);
        return (outcome, runner.Results.Images.Pushed!);
    }

    private async Task<JsonNode> ManifestAsync(string tag)
    {
        var request = new BatchGetImageRequest
        {
            RepositoryName = context!.Settings.RepositoryName,
            ImageIds = [new() { ImageTag = tag }],
            AcceptedMediaTypes = [.. MediaTypes.Manifests],
        };
        return JsonNode.Parse((await context.Aws.Ecr.BatchGetImageAsync(request, Cancellation)).Images[0].ImageManifest)!;
    }

    [Theory]
    [InlineData("content digest sha256:51f5: not found")]
    [InlineData("image with reference q/es was found but does not provide any platform")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Push_OfAnImageThatLacksALayer_NamesTheImagesToRemoveAndNoOthers(string error)
    {
        var settings = await StartAsync(docker: false);
        var built = await BuildAsync(StageResult.Changed) with { Packed = null };
        var images = $$"""
            [{ "Id": "built", "RepoTags": ["{{built.Parts[0].Name}}"] }, { "Id": "other", "RepoTags": ["{{settings.RepositoryName}}-2:1"] },
             { "Id": "base", "RepoDigests": ["{{settings.BaseImage.Split(':')[0]}}@sha256:1"] }]
            """;
        using var docker = new FakeEngine(request =>
            request.EndsWith("/images/json", StringComparison.Ordinal) ? new(200, images)
            : request.Contains("/images/", StringComparison.Ordinal) ? new(500, $$"""{"message":"{{error}}"}""")
            : EngineFinderTests.Version);
        Invocation.Current = new("local", ["PushToEcr"], []) { GetVariable = name => name == "DOCKER_HOST" ? docker.Address : null };

        var failure = await Assert.ThrowsAsync<StageException>(() => PushAsync(built));

        Assert.Contains(error, failure.Message);
        Assert.EndsWith("docker image rm --force built base", failure.Remedy[0]);
    }

    [Theory]
    [InlineData(true, Traits = ["Trial", "image-changed", Tier.Name, Tier.Scheduled])]
    [InlineData(false)]
    public async Task Run_TwiceAndAfterAChange_BuildsAndPushesOnlyWhatChanged(bool docker)
    {
        var settings = await StartAsync(docker);

        var (first, image) = await PushAsync(await BuildAsync(StageResult.Changed));
        seen.Clear();
        var (second, same) = await PushAsync(await BuildAsync(StageResult.Unchanged));

        Assert.Equal((StageResult.Changed, StageResult.Unchanged, image), (first.Result, second.Result, same));
        Assert.DoesNotContain(seen, progress => progress.Item == "engine" || progress.Item.StartsWith("layer", StringComparison.Ordinal));
        Assert.Contains("scanned", first.Facts.Single(fact => fact.Key == "scan").Value);
        var repository = Assert.Single((await context!.Aws.Ecr.DescribeRepositoriesAsync(new(), Cancellation)).Repositories);
        Assert.Equal("IMMUTABLE_WITH_EXCLUSION", repository.ImageTagMutability.Value);
        Assert.True(repository.ImageScanningConfiguration.ScanOnPush);
        var there = (await new EcrRepository(context.Aws.Ecr, settings).ImageAsync(image.Tag, Cancellation))!;
        Assert.Equal((image.Digest, 2), (there.ImageDigest, there.ImageTags.Count));
        Assert.Contains($"keep-{image.Tag}_for_{settings.ClusterName}", there.ImageTags);
        var sbom = await ManifestAsync(Sbom.Tag(image.Digest));
        Assert.Equal(image.Digest, $"{sbom["subject"]!["digest"]}");
        Assert.Equal(OciRegistry.Digest(File.ReadAllBytes(root["artifacts/sbom.cdx.json"])), $"{sbom["layers"]![0]!["digest"]}");

        root.Write("images/elasticsearch/config/elasticsearch.yml", $"node.attr.a: {Guid.NewGuid()}\n");
        var changed = await BuildAsync(StageResult.Changed);
        Assert.NotEqual(image.Digest, (await PushAsync(changed)).Image.Digest);
        var gone = changed with { Tag = "quorum-gone", Digest = image.Digest };
        Assert.Contains("is gone now", (await Assert.ThrowsAsync<StageException>(() => PushAsync(gone))).Message);
        root.Write("images/elasticsearch/Dockerfile", "FROM scratch\nCOPY --chmod=755 config/ /config/\n");
        var refusal = await Assert.ThrowsAsync<Quorum.Features.History.HeldBackException>(() => BuildAsync(StageResult.Changed));
        Assert.Contains("Dockerfile line 2", refusal.Message);
    }

    [Fact]
    [Trait("Trial", "image-tag-taken")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Push_AnotherRunTakesTheTagMeanwhile_UsesItsImage()
    {
        await StartAsync(docker: true);
        var built = await BuildAsync(StageResult.Changed);
        var (_, theirs) = await PushAsync(built with { Packed = new(new(built.Context.OpenTar), new Dictionary<string, string>()) });
        using var engine = await new EngineFinder().DockerAsync(Cancellation);
        var pusher = new ImagePusher(engine, new(context!.Aws.Ecr, SystemClock.Instance), SystemClock.Instance);

        var result = await pusher.PushAsync(built.Parts[0].Name, theirs.ByDigest.Split('@')[0], built.Tag, Progress, Cancellation);

        Assert.Equal((null, 1), (result.Digest, result.Attempts));
    }

    [Fact]
    [Trait("Trial", "image-wrong-platform")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Build_EngineKeptAnImageOfTheWrongPlatform_BuildsAgain()
    {
        await StartAsync(docker: true, "linux/amd64+linux/arm64");
        var built = await BuildAsync(StageResult.Changed);
        var (amd64, arm64) = (built.Parts[0], built.Parts[1]);
        using var engine = await new EngineFinder().DockerAsync(Cancellation);
        await engine.Client.Images.TagImageAsync(amd64.Name, new() { RepositoryName = arm64.Repository, Tag = arm64.Tag }, Cancellation);

        await PushAsync(await BuildAsync(StageResult.Changed));

        Assert.Equal("arm64", (await engine.Client.Images.InspectImageAsync(arm64.Name, Cancellation)).Architecture);
    }

    /// <summary>Also when a run ended between the platforms: what it pushed is used, and does not count as the whole.</summary>
    [Theory]
    [InlineData(true, Traits = ["Trial", "image-platforms", Tier.Name, Tier.Scheduled])]
    [InlineData(false)]
    public async Task Run_BothPlatforms_OneTagNamesAnIndexOverTwoImages(bool docker)
    {
        var settings = await StartAsync(docker, "linux/amd64+linux/arm64");
        var built = await BuildAsync(StageResult.Changed);
        await PushAsync(built with { Tag = built.Parts[0].Tag, Parts = [built.Parts[0]] });
        Assert.Null((await new PlannedImage(context!).FindInRegistryAsync(Cancellation)).Digest);

        var (push, image) = await PushAsync(built);

        Assert.DoesNotContain("linux/amd64: pushed", push.Summary);
        Assert.Contains("linux/arm64: pushed", push.Summary);
        Assert.Contains("linux/arm64: scanned", push.Facts.Single(fact => fact.Key == "scan").Value);
        var entries = (await ManifestAsync(image.Tag))["manifests"]!.AsArray();
        Assert.Equal(["amd64", "arm64"], entries.Select(entry => $"{entry!["platform"]!["architecture"]}"));
        foreach (var (part, entry) in built.Parts.Zip(entries))
            Assert.Equal(
                $"{entry!["digest"]}",
                (await new EcrRepository(context!.Aws.Ecr, settings).ImageAsync(part.Tag, Cancellation))!.ImageDigest);
        Assert.Equal((StageResult.Unchanged, image), ((await PushAsync(await BuildAsync(StageResult.Unchanged))).Outcome.Result, image));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Push_ManyImagesAfterADeployment_KeepsTheOneThatRuns()
    {
        var settings = await StartAsync(docker: false);
        await LocalDeployment.RunAsync(settings, Progress, Cancellation);
        var tags = new List<string> { (await BuildAsync(StageResult.Unchanged)).Tag };

        while (tags.Count < ImageRetention.KeptUnused + 3)
        {
            root.Write("images/elasticsearch/config/note.txt", $"{tags.Count}\n");
            tags.Add((await PushAsync(await BuildAsync(StageResult.Changed))).Image.Tag);
        }

        var repository = new EcrRepository(context!.Aws.Ecr, settings);
        var kept = new List<int>();
        foreach (var (number, tag) in tags.Index())
            if (await repository.ImageAsync($"keep-{tag}_for_{settings.ClusterName}", Cancellation) is not null) kept.Add(number);
        Assert.Equal([0, .. Enumerable.Range(3, ImageRetention.KeptUnused)], kept);

        // A version that is older than the one that runs is refused before anything is built, unless it is allowed by name.
        var older = settings with { ElasticsearchVersion = "8.16.6", BaseImage = "quorum.test/elasticsearch:8.16.6" };
        var build = new BuildImageCommand();
        await using var refused = RunnerOf(build, older);
        var error = await Assert.ThrowsAsync<StageException>(() => refused.RunAsync(build, Cancellation));
        Assert.Contains("8.17.2 → 8.16.6", error.Message);
        await using var allowed = RunnerOf(build, older with { AllowVersions = ["downgrade"] });
        var outcome = await allowed.RunAsync(build, Cancellation);
        Assert.Contains(KeyValuePair.Create("upgrade", "8.17.2 → 8.16.6, explicitly allowed: downgrade"), outcome.Facts);
    }
}
