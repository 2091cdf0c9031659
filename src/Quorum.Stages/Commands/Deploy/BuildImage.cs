using Docker.DotNet;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Registry;
using Quorum.Roll;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>The first stage. The image stays on this machine until PushToEcr.</summary>
internal sealed record BuildImageCommand : Command
{
    public override Effect Effect => Effect.ChangesThisMachine;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => BuildImage.Of(run).PreviewAsync(run.Cancellation);

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        run.Keep(await BuildImage.Of(run).RunAsync(run.Progress, run.Cancellation));
}

/// <summary>Builds the image, unless the registry has this content already: its tag is a hash of what goes into it.</summary>
public sealed class BuildImage(StageContext context)
{
    /// <summary>Label with the content tag. It identifies an image that an interrupted run left in the engine.</summary>
    public const string TagLabel = "org.quorum.content-tag";

    private readonly QuorumSettings _settings = context.Settings;

    // The previews of three stages ask for it.
    private string? _tag;

    private BuildImage(StageContext context, QuorumSettings settings) : this(context) => _settings = settings;

    /// <summary>The image's folder, read once.</summary>
    /// <exception cref="StageException">It is refused.</exception>
    public ImageSource Source => field ??= _settings.AreOfKibana ? KibanaSource.Read(_settings) : ReadSource(_settings);

    /// <summary>The same for Kibana's image; null when the cluster has no Kibana.</summary>
    internal BuildImage? Kibana => field ??= _settings is { Kibana: true, AreOfKibana: false } ? new(context, _settings.OfKibana) : null;

    private EcrRepository Repository => new(context.Aws.Ecr, _settings);

    /// <exception cref="StageException">Refused (configuration, unpinned base, no engine) or failed; nothing was pushed.</exception>
    public async Task<StageRun<BuiltImage>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        // The first stage refuses a wrong cluster/ too, before anything is pushed or provisioned.
        var declarations = new ClusterDeclarations(context);
        await context.RequireAccountOnAwsAsync(progress, cancellation);
        var upgrade = await context.Upgrade.RequireAsync(cancellation);
        await RequireKibanaAsync(cancellation);
        var (outcome, image) = await BuildAsync(digest => declarations.CheckAsync(digest, cancellation), progress, cancellation);
        var kibana = Kibana is null ? null : await Kibana.BuildAsync(check: null, progress, cancellation);
        return new(outcome.With(upgrade).WithKibana(kibana?.Outcome), image with { Kibana = kibana?.Value });
    }

    /// <param name="check">Gets the digest, if the registry has the image, before anything is built. It returns warnings.</param>
    private async Task<StageRun<BuiltImage>> BuildAsync(
        Func<string?, Task<KeyValuePair<string, string>[]>>? check, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var (image, arguments, found, whyNone) = await ReadAsync(_settings.Cloud == CloudKind.Aws, cancellation);
        using var _ = found;
        var tag = image.Tag;
        (string, string)[] facts =
        [
            ("tag", tag), ("base", arguments["BASE_IMAGE"] + (image.BaseDigest is null ? " (not pinned)" : "")),
            ("platform", _settings.Platform),
        ];
        progress.Report(new("tag", tag, null, $"{image.Context.Entries.Count} entries"));
        var digest = (await Repository.ImageAsync(tag, cancellation))?.ImageDigest;
        var warnings = check is null ? [] : await check(digest);
        if (digest is not null)
            return Ended(
                StageOutcome.Unchanged(nameof(BuildImage), "the registry has this content", [.. facts, ("digest", digest)]),
                image with { Digest = digest });

        var labels = Labels(image);
        if (whyNone is not null)
        {
            // The Dockerfile would set the version's label, but it is not run here.
            labels["org.opencontainers.image.version"] = _settings.ElasticsearchVersion;
            var files = Words.Count(image.Context.Entries.Count(entry => entry.Kind == ContextKind.File), "file");
            var said = _settings.AreOfKibana
                ? $"simulated, because {whyNone}"
                : $"packed {files}; simulated nodes need no Docker build";
            return Ended(
                StageOutcome.Changed(nameof(BuildImage), said, [.. facts, ("why not built", whyNone)]),
                image with { Packed = new(new(image.Context.OpenTar), labels) });
        }

        using var engine = found ?? await new EngineFinder().DockerAsync(cancellation);
        progress.Report(new("engine", engine.Name));
        var builder = new ImageBuilder(engine, image.Context);
        var steps = new List<BuildStep>();
        foreach (var part in image.Parts)
        {
            // A platform's image that an interrupted run pushed needs no second build. Only the content tag says that all are there.
            if (await Repository.ImageAsync(part.Tag, cancellation) is not null || await IsOnEngineAsync(part)) continue;
            steps.AddRange(await builder.BuildAsync(part, arguments, labels, progress, cancellation));
        }

        var built = $"built in {steps.Count} steps, {steps.Count(step => step.Cached)} from the engine's cache";
        return Ended(
            steps.Count == 0
                ? StageOutcome.Unchanged(nameof(BuildImage), "the engine has this image from an earlier run", facts)
                : StageOutcome.Changed(nameof(BuildImage), built, facts),
            image);

        StageRun<BuiltImage> Ended(StageOutcome outcome, BuiltImage made) =>
            new(outcome.With([.. Source.Facts, .. warnings]), made);

        async Task<bool> IsOnEngineAsync(ImagePart part)
        {
            try
            {
                // A build that was refused for its platform has left its image behind, too.
                var left = await engine.Client.Images.InspectImageAsync(part.Name, cancellation);
                return left.Config?.Labels?[TagLabel] == tag && left.Architecture == part.Architecture;
            }
            catch (Exception error) when (error is DockerApiException or KeyNotFoundException)
            {
                return false;
            }
        }
    }

    public async Task<StageOutcome> PreviewAsync(CancellationToken cancellation)
    {
        context.Upgrade.RequireVersion();
        KeyValuePair<string, string>[] found = [.. Source.Facts, .. Kibana?.Source.Facts ?? []];
        if (await LocalUp.IsNeededAsync(context, cancellation))
            return StageOutcome.Planned(nameof(BuildImage), $"would build, unless the registry has this content: {LocalUp.NotRunning}")
                .With(found);
        var upgrade = await context.Upgrade.RequireAsync(cancellation);
        await RequireKibanaAsync(cancellation);
        var (tag, digest) = await LookAsync(cancellation);
        var outcome = digest is null
            ? StageOutcome.Planned(nameof(BuildImage), $"would build {Name(tag)}", ("tag", tag))
            : StageOutcome.Unchanged(nameof(BuildImage), "the registry has this content", ("tag", tag), ("digest", digest));
        return outcome.With([upgrade, .. found]).WithKibana(Kibana is null ? null : await Kibana.PreviewAsync(cancellation));
    }

    /// <summary>Reads only: the tag for the present input, and its digest when the registry has it.</summary>
    /// <exception cref="StageException">The inputs are refused, see <see cref="RunAsync"/>.</exception>
    public async Task<(string Tag, string? Digest)> LookAsync(CancellationToken cancellation)
    {
        var tag = _tag ??= await TagAsync(cancellation, _settings.Cloud == CloudKind.Aws);
        return (tag, (await Repository.ImageAsync(tag, cancellation))?.ImageDigest);
    }

    /// <summary>The tag for the present input. Asks no registry.</summary>
    /// <param name="mustBePinned">False: takes a base image that is not pinned yet.</param>
    public async Task<string> TagAsync(CancellationToken cancellation, bool mustBePinned = false)
    {
        var (image, _, engine, _) = await ReadAsync(mustBePinned, cancellation);
        engine?.Dispose();
        return image.Tag;
    }

    internal string Name(string tag) => $"{_settings.RepositoryName}:{tag}";

    /// <summary>The previews of three stages share one, so that the image's folder is read once.</summary>
    internal static BuildImage Of(CommandRun run) => run.Values.Find<BuildImage>() ?? run.Values.Keep(new BuildImage(run.Context));

    internal static ImageSource ReadSource(QuorumSettings settings)
    {
        var slots = settings.Infra.Slots;
        // A group's own heap overrides that of the image.
        var smallest = TaskDefinitionSpec.Smallest(slots.Where(slot => slot.HeapMiB is null).Select(slot => slot.InstanceType)
            .DefaultIfEmpty(slots.Select(slot => slot.InstanceType).MaxBy(TaskDefinitionSpec.MemoryMiB)!));
        return ImageSource.Read(settings, new(smallest, TaskDefinitionSpec.MemoryMiB(smallest), slots.All(slot => slot.Roles.Count > 0)));
    }

    /// <summary>Its file, its pin and its repository, before anything is built.</summary>
    private async Task RequireKibanaAsync(CancellationToken cancellation)
    {
        try
        {
            if (Kibana is not null) await Kibana.LookAsync(cancellation);
        }
        catch (Amazon.Runtime.AmazonServiceException denied) when (denied.ErrorCode == "AccessDeniedException")
        {
            throw new StageException(
                $"This role may not use Kibana's repository {_settings.OfKibana.RepositoryName} yet. Nothing was changed.",
                $"log in as an administrator of the account and run {Advice.ProvisionInfra} once; then {Advice.Again}",
                denied);
        }
    }

    private async Task<(BuiltImage Image, Dictionary<string, string> Arguments, DockerEngine? Engine, string? WhyNone)> ReadAsync(
        bool mustBePinned, CancellationToken cancellation)
    {
        var files = Source.Context;
        var baseDigest = BaseLock.Read(_settings.Root).DigestOf(_settings.BaseImage, mustBePinned);
        var arguments = ImageSource.Arguments(_settings, baseDigest);
        // On an account only a Docker engine builds, but unchanged input must not require one. On the embedded AWS the tag tells whether
        // the image was built.
        var (engine, whyNone) = _settings.OnThisMachine ? await new EngineFinder().FindAsync(_settings, cancellation) : (null, null);
        var tag = ContentTag.Compute(files, arguments, baseDigest, string.Join('+', _settings.Platforms), packed: whyNone is not null);
        return (new(tag, files, baseDigest, ImagePart.Of(_settings, tag)), arguments, engine, whyNone);
    }

    // They do not affect the tag: otherwise every commit would mean another image and another roll.
    private Dictionary<string, string> Labels(BuiltImage image)
    {
        const string oci = "org.opencontainers.image.";
        var labels = new Dictionary<string, string> { [TagLabel] = image.Tag, [$"{oci}base.name"] = _settings.BaseImage };
        if (image.BaseDigest is { } digest) labels[$"{oci}base.digest"] = digest;
        if (Environment.GetEnvironmentVariable("GITHUB_SHA") is { Length: > 0 } commit) labels[$"{oci}revision"] = commit;
        return labels;
    }
}
