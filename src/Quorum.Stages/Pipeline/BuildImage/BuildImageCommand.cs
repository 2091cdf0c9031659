using Docker.DotNet;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Git;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Kibana;
using Quorum.Features.Images.Pinning;
using Quorum.Features.Local;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Pipeline.BuildImage;

/// <summary>
/// Builds the image, unless the registry already has its tag, which is a hash of the build inputs. As the first stage of Deploy, this
/// command also stops a deployment from an outdated checkout, which would undo newer changes.
/// </summary>
/// <param name="Confirm">The value of <c>--confirm</c>. The cluster's name lets such a deployment continue.</param>
internal sealed record BuildImageCommand(string? Confirm = null) : Command
{
    /// <summary>
    /// The image label that holds the hash of the build inputs. It identifies an image that an interrupted run left in Docker.
    /// </summary>
    public const string TagLabel = "org.quorum.content-tag";

    private const string OciLabelPrefix = "org.opencontainers.image.";
    private const string AlreadyPushedMessage = "the registry already has this image";

    /// <param name="digest">The image's digest, if the registry has it.</param>
    /// <returns>Warnings for the outcome.</returns>
    private delegate Task<IReadOnlyList<Problem>> CheckBeforeBuild(string? digest);

    public override Effect Effect => Effect.ChangesThisMachine;

    /// <summary>
    /// Whether later stages of this run change the cluster, as in Deploy. If so, BuildImage first checks that the run would not
    /// accidentally remove deployed changes that this checkout lacks.
    /// </summary>
    public bool IsPartOfDeployment { get; init; }

    /// <summary>Whether the run skips <c>ProvisionInfra</c>, and therefore removes no resources from the stack.</summary>
    public bool SkipsTheStack { get; init; }

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        // This comes before every refusal, because an interrupted rebuild blocks the writes to its index.
        if (IsPartOfDeployment && await IsAccountRightAsync(run) && await IndexRebuild.IsAnyRecordedAsync(run))
            await IndexRebuild.EndInterruptedAsync(run);

        var guarded = CreateGuardedRun(run, isPreview: false);
        await AllGuards.RequireAsync(guarded, GuardPoint.Build);

        // If the checkout lacks commits that are already deployed, print that now, while the user can still cancel the deployment.
        if (guarded.RemovalGuard is { } removals && await removals.DescribeRevertAsync(run.Cancellation) is { } revertNotice)
            run.Output.Say($"This deployment {RemovalGuard.RevertNoticePrefix} {revertNotice}.");

        var (outcome, image) = await BuildAsync(run, run.Image, digest => CheckDeclarationsAsync(guarded, digest));
        var kibana = run.Image.Kibana is { } kibanaImage ? await BuildAsync(run, kibanaImage, check: null) : null;

        run.Results.Images.Built = image with { Kibana = kibana?.Value };
        await AllGuards.RequireAsync(guarded, GuardPoint.Announcement);
        if (IsPartOfDeployment) outcome = await AnnounceAsync(run, image.Tag, outcome);
        return guarded.AddTo(outcome).WithKibana(kibana?.Outcome);
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var guarded = CreateGuardedRun(run, isPreview: true);
        await AllGuards.RequireAsync(guarded, GuardPoint.Build);
        await AllGuards.RequireAsync(guarded, GuardPoint.Announcement);

        var outcome = guarded.AddTo(await PreviewAsync(run, run.Image));
        if (!IsPartOfDeployment || await run.Context.IsLocalCloudDownAsync(run.Cancellation)) return outcome;

        return await AnnounceAsync(run, await run.Image.TagAsync(run.Cancellation), outcome);
    }

    /// <summary>The guard "account" repeats a refusal later, so that somebody without a login still learns of a faulty file.</summary>
    private static async Task<bool> IsAccountRightAsync(CommandRun run)
    {
        try
        {
            await run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);
            return true;
        }
        catch (Exception failure) when (failure.IsRemoteFailure || failure is HttpRequestException)
        {
            return false;
        }
    }

    /// <summary>First refuses an incomplete checkout or a faulty file, because the later checks would name only its symptoms.</summary>
    private GuardedRun CreateGuardedRun(CommandRun run, bool isPreview)
    {
        var folders = IsPartOfDeployment ? SourceFolders.All(run.Settings) : SourceFolders.ImageFolders(run.Settings);
        CheckoutReview.Of(run.Context).RequireComplete(folders);
        if (CheckoutFiles.Refusal(run) is { } refusal) throw refusal;

        return new(run)
        {
            IsPreview = isPreview,
            RemovalGuard = IsPartOfDeployment ? new(run.Context, Confirm) { IsPreview = isPreview, SkipsTheStack = SkipsTheStack } : null,
        };
    }

    private static async Task<IReadOnlyList<Problem>> CheckDeclarationsAsync(GuardedRun run, string? digest)
    {
        var check = run.Declarations.CheckAsync(digest, run.ClusterBeforeTheBuildAsync, run.Cancellation);
        await HeldBackException.IfFolderIsRefusedAsync(check);
        return await check;
    }

    /// <summary>Prints what the deployment will change.</summary>
    private async Task<StageOutcome> AnnounceAsync(CommandRun run, string tag, StageOutcome outcome)
    {
        var next = await NextDeployment.ReadAsync(run.Context, tag, run.Cancellation);
        var changes = next.Changes(SkipsTheStack).Union(RestartCause.Of(next)).ToList();
        foreach (var change in changes) run.Output.Say($"change: {change}");
        foreach (var note in OptionNotes.HowToKeep(next, changes)) run.Output.Say(note);
        foreach (var note in SkipsTheStack ? [] : OptionNotes.WhyKibanaIsRemoved(next)) run.Output.Say(note);

        // Every command prints this warning at its start. It is repeated for a job's summary, because nobody reads a green job's log.
        if (Invocation.Current is { IsGitHubJob: true } && new Checkout(run.Settings.Root).FindGitRefusal() is { } gitRefusal)
            outcome = outcome.Warn(gitRefusal);
        return outcome.Warn(next.Warnings);
    }

    private async Task<StageOutcome> PreviewAsync(CommandRun run, PlannedImage planned)
    {
        KeyValuePair<string, string>[] sourceFacts = [.. planned.Source.Facts, .. planned.Kibana?.Source.Facts ?? []];
        if (await run.Context.IsLocalCloudDownAsync(run.Cancellation))
        {
            run.Context.VersionCheck.RequireVersion();
            return StageOutcome.Planned(Name, $"would build, unless {AlreadyPushedMessage} ({LocalUpCommand.NotRunningMessage})")
                .With(sourceFacts);
        }


        var (tag, digest) = await planned.FindInRegistryAsync(run.Cancellation);
        var outcome = digest is null
            ? StageOutcome.Planned(Name, $"would build {planned.Name(tag)}", ("tag", tag))
            : StageOutcome.Unchanged(Name, AlreadyPushedMessage, ("tag", tag), ("digest", digest));
        var kibana = planned.Kibana is null ? null : await PreviewAsync(run, planned.Kibana);
        return outcome.With(sourceFacts).WithKibana(kibana);
    }

    private async Task<StageRun<BuiltImage>> BuildAsync(CommandRun run, PlannedImage planned, CheckBeforeBuild? check)
    {
        // The guard "base-image" has already required the pins.
        using var input = await planned.ReadAsync(mustBePinned: false, run.Cancellation);
        var image = input.Image;
        run.Progress.Report(new("tag", image.Tag, null, $"{image.Context.Entries.Count} entries in the build context"));

        var digest = await planned.DigestAsync(image.Tag, run.Cancellation);
        var warnings = check is null ? [] : await check(digest);

        var baseImage = input.Arguments["BASE_IMAGE"] + (image.BaseDigest is null ? " (not pinned)" : "");
        (string, string)[] facts = [("tag", image.Tag), ("base", baseImage), ("platform", planned.Settings.Platform)];

        StageRun<BuiltImage> built;
        if (digest is not null)
        {
            var unchanged = StageOutcome.Unchanged(Name, AlreadyPushedMessage, [.. facts, ("digest", digest)]);
            built = new(unchanged, image with { Digest = digest });
        }
        else if (input.WhyNoEngine is not null) built = PackSimulatedImage(planned.Settings, image, input.WhyNoEngine, facts);
        else built = new(await BuildOnEngineAsync(run, planned, input, facts), image);

        return built with { Outcome = built.Outcome.With([.. planned.Source.Facts]).Warn(warnings) };
    }

    /// <summary>Packs the build context as an image without running the Dockerfile, because simulated nodes need only the files.</summary>
    private StageRun<BuiltImage> PackSimulatedImage(QuorumSettings settings, BuiltImage image, string whyNoEngine, (string, string)[] facts)
    {
        // The Dockerfile normally sets the version label, but it is not run for simulated nodes. Set the label here instead.
        var labels = Labels(settings, image);
        labels[$"{OciLabelPrefix}version"] = settings.ElasticsearchVersion;

        var files = Words.Count(image.Context.Entries.Count(entry => entry.Kind == ContextKind.File), "file");
        var summary = settings.AreOfKibana
            ? $"simulated, because {whyNoEngine}"
            : $"packed {files} for the simulated nodes";
        var outcome = StageOutcome.Changed(Name, summary, [.. facts, ("why not built", whyNoEngine)]);
        return new(outcome, image with { Packed = new(new(image.Context.OpenTar), labels) });
    }

    private async Task<StageOutcome> BuildOnEngineAsync(
        CommandRun run, PlannedImage planned, ImageInput input, (string, string)[] facts)
    {
        using var engine = input.Engine ?? await new EngineFinder().DockerAsync(run.Cancellation);
        run.Progress.Report(new("engine", engine.Name));

        var builder = new ImageBuilder(engine, input.Image.Context);
        var labels = Labels(planned.Settings, input.Image);
        using var http = new HttpClient(CaBundle.Handler());
        var platformBase = new PlatformBase(http, DockerLogins.OfThisProcess);
        var steps = new List<BuildStep>();
        foreach (var part in input.Image.Parts)
        {
            // Skip a platform that an interrupted run already built or pushed. Check each platform's own tag, because the multi-platform
            // tag is pushed last.
            if (await planned.DigestAsync(part.Tag, run.Cancellation) is not null) continue;
            if (await IsOnEngineAsync(engine, part, input.Image.Tag, run.Cancellation)) continue;

            var arguments = await platformBase.ArgumentsForAsync(part, input.Arguments, run.Cancellation);
            steps.AddRange(await builder.BuildAsync(part, arguments, labels, run.Progress, run.Cancellation));
        }

        if (steps.Count == 0)
            return StageOutcome.Unchanged(Name, "Docker already has this image from an earlier run", facts);

        var cached = steps.Count(step => step.Cached);
        return StageOutcome.Changed(Name, $"built in {steps.Count} steps, {cached} from Docker's cache", facts);
    }

    private static async Task<bool> IsOnEngineAsync(
        DockerEngine engine, ImagePart part, string tag, CancellationToken cancellation)
    {
        try
        {
            // Check the architecture too, because a build that was rejected for having the wrong platform also leaves an image behind.
            var existingImage = await engine.Client.Images.InspectImageAsync(part.Name, cancellation);
            return existingImage.Config?.Labels?[TagLabel] == tag && existingImage.Architecture == part.Architecture;
        }
        catch (Exception error) when (error is DockerApiException or KeyNotFoundException)
        {
            return false;
        }
    }

    // Labels are excluded from the hash that forms the image's tag. Otherwise every commit would cause a new image and a roll.
    private static Dictionary<string, string> Labels(QuorumSettings settings, BuiltImage image)
    {
        var labels = new Dictionary<string, string>
        {
            [TagLabel] = image.Tag,
            [$"{OciLabelPrefix}base.name"] = settings.BaseImage,
        };
        if (image.BaseDigest is not null) labels[$"{OciLabelPrefix}base.digest"] = image.BaseDigest;

        var commit = RunEnvironment.Get("GITHUB_SHA");
        if (!string.IsNullOrEmpty(commit)) labels[$"{OciLabelPrefix}revision"] = commit;
        return labels;
    }
}
