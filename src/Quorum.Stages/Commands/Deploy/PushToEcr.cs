using System.Text.Json.Nodes;
using Amazon.ECR.Model;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Registry;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>The second stage. It holds the lock, because it decides which images the registry keeps for the cluster.</summary>
internal sealed record PushToEcrCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        PushToEcr.PreviewAsync(run.Context, BuildImage.Of(run), run.Cancellation);

    public override async Task<StageOutcome> RunAsync(CommandRun run) => run.Keep(
        await new PushToEcr(run.Context, run.Values.From<BuiltImage>(nameof(BuildImage))).RunAsync(run.Progress, run.Cancellation));
}

/// <summary>
/// Prepares the repository, pushes the image under its immutable tag, has ECR confirm the digest, waits for the scan and attaches the SBOM.
/// </summary>
public sealed class PushToEcr(StageContext context, BuiltImage built)
{
    private static readonly TimeSpan ConfirmLimit = TimeSpan.FromSeconds(10), ConfirmPause = TimeSpan.FromSeconds(1);

    private readonly QuorumSettings _settings = context.Settings;
    private readonly EcrRepository _repository = new(context.Aws.Ecr, context.Settings);
    private readonly RegistryLogin _login = new(context.Aws.Ecr, context.Clock);

    private PushToEcr(StageContext context, BuiltImage built, QuorumSettings settings) : this(context, built) =>
        (_settings, _repository) = (settings, new(context.Aws.Ecr, settings));

    /// <exception cref="StageException">The image was not pushed, or must not be deployed (scan).</exception>
    public async Task<StageRun<PushedImage>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        var upgrade = await context.Upgrade.RequireAsync(cancellation);
        var account = await context.RequireAccountAsync(progress, cancellation);
        var (outcome, image) = await EnsureAsync(progress, cancellation);
        var kibana = built.Kibana is null
            ? null
            : await new PushToEcr(context, built.Kibana, _settings.OfKibana).EnsureAsync(progress, cancellation);
        return new(outcome.With(account, upgrade).WithKibana(kibana?.Outcome), image with { Kibana = kibana?.Value });
    }

    private async Task<StageRun<PushedImage>> EnsureAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var (uri, changes) = await _repository.EnsureAsync(cancellation);
        var done = new List<string>(changes);
        using var registry = new OciRegistry(uri, _login);
        var existing = await _repository.ImageAsync(built.Tag, cancellation);
        var image = existing ?? await PushAsync(uri, registry, done, progress, cancellation);

        var retention = new ImageRetention(context.Aws.Ecr, _settings.RepositoryName) { Cluster = _settings.ClusterName };
        if (await retention.KeepAsync(image, built.Tag, cancellation)) done.Add("protected from the lifecycle policy");
        var scan = await ScanAsync(justPushed: existing is null, progress, cancellation);
        var document = Sbom.Create(_settings, built, uri, image.ImageDigest);
        var name = _settings.AreOfKibana ? $"{_settings.Product}-{Sbom.FileName}" : Sbom.FileName;
        var file = Path.Combine(Directory.CreateDirectory(_settings.ArtifactsFolder).FullName, name);
        await File.WriteAllBytesAsync(file, document, cancellation);
        if (await Sbom.AttachAsync(registry, image.ImageDigest, document, cancellation)) done.Add("SBOM attached");
        var released = await retention.ReleaseAsync(image.ImageDigest, context.DeployedImages.DigestsAsync, cancellation);
        if (released.Count > 0) done.Add($"{released.Count} images no longer kept");

        var pushed = new PushedImage(uri, built.Tag, image.ImageDigest);
        (string, string)[] facts =
        [
            ("image", pushed.ByDigest), ("tag", built.Tag), ("digest", image.ImageDigest), ("scan", scan),
            ("sbom", Path.GetRelativePath(_settings.Root, file)),
        ];
        var outcome = done.Count == 0
            ? StageOutcome.Unchanged(nameof(PushToEcr), "the registry has this image", facts)
            : StageOutcome.Changed(nameof(PushToEcr), string.Join("; ", done), facts);
        return new(outcome, pushed);
    }

    public static async Task<StageOutcome> PreviewAsync(StageContext context, BuildImage build, CancellationToken cancellation)
    {
        if (await LocalUp.IsNeededAsync(context, cancellation))
            return StageOutcome.Planned(nameof(PushToEcr), $"would push what BuildImage builds: {LocalUp.NotRunning}");
        var (tag, digest) = await build.LookAsync(cancellation);
        var outcome = digest is null
            ? StageOutcome.Planned(nameof(PushToEcr), $"would push {build.Name(tag)}", ("tag", tag))
            : StageOutcome.Unchanged(nameof(PushToEcr), "the registry has this image", ("tag", tag), ("digest", digest));
        return outcome.WithKibana(build.Kibana is null ? null : await PreviewAsync(context, build.Kibana, cancellation));
    }

    private async Task<ImageDetail> PushAsync(
        string uri, OciRegistry registry, List<string> done, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (built.Digest is not null)
            throw new StageException(
                $"{uri}:{built.Tag} was in the registry when BuildImage looked and is gone now.",
                "Run BuildImage and PushToEcr again: they rebuild it.");
        using var engine = built.Packed is null ? await new EngineFinder().DockerAsync(cancellation) : null;
        foreach (var part in built.Parts)
        {
            // An immutable tag stands for its input: what an interrupted run or another runner has pushed is used as it is.
            if (await _repository.ImageAsync(part.Tag, cancellation) is not null) continue;
            var result = engine is null
                ? await registry.PushAsync(built.Packed!, part, cancellation)
                : await SavedImage.IsNeededAsync(engine, uri, cancellation)
                ? await SavedImage.PushAsync(engine, part, uri, _login, progress, cancellation)
                : await new ImagePusher(engine, _login, context.Clock).PushAsync(part.Name, uri, part.Tag, progress, cancellation);
            await ConfirmAsync(part.Tag, result.Digest);
            done.Add($"{(built.Parts.Count > 1 ? $"{part.Platform}: " : "")}{result.Describe()}");
        }

        if (built.Parts.Count == 1) return await ConfirmAsync(built.Tag, null);
        done.Add($"one index over {string.Join(" and ", _settings.Platforms)}");
        return await ConfirmAsync(built.Tag, await PushIndexAsync());

        async Task<string> PushIndexAsync()
        {
            var manifests = new JsonArray();
            foreach (var part in built.Parts)
            {
                var entry = (await registry.DescribeAsync(part.Tag, cancellation))!;
                entry["platform"] = new JsonObject { ["architecture"] = part.Architecture, ["os"] = "linux" };
                manifests.Add(entry);
            }

            // Docker's types and OCI's cannot be mixed.
            var type = $"{manifests[0]!["mediaType"]}" == MediaTypes.DockerManifest ? MediaTypes.DockerList : MediaTypes.Index;
            var index = new JsonObject { ["schemaVersion"] = 2, ["mediaType"] = type, ["manifests"] = manifests };
            return await registry.PutManifestAsync(built.Tag, index, cancellation);
        }

        // Right after a write, ECR may still answer with the state before it.
        async Task<ImageDetail> ConfirmAsync(string tag, string? digest)
        {
            await foreach (var _ in new Wait("ECR to list the image", ConfirmLimit, ConfirmPause, context.Clock).LooksAsync(cancellation))
            {
                if (await _repository.ImageAsync(tag, cancellation) is { } image)
                    return digest is null || digest == image.ImageDigest
                        ? image
                        : throw new StageException(
                            $"{uri}:{tag}: {digest} was pushed, ECR has {image.ImageDigest}.",
                            "Run BuildImage and PushToEcr again: they use the existing image.");
            }

            throw new StageException($"{uri}:{tag} was pushed, and ECR still does not list it.", "Run PushToEcr again.");
        }
    }

    // ECR scans images, not an index.
    private async Task<string> ScanAsync(bool justPushed, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var gate = new ScanGate(context.Aws.Ecr, context.Clock, ScanException.Read(_settings.ImageFolder)) { Product = _settings.Product };
        var said = new List<string>();
        foreach (var part in built.Parts)
        {
            if (await _repository.ImageAsync(part.Tag, cancellation) is not { } image) continue;
            var found = await gate.RequireAsync(_settings.RepositoryName, image.ImageDigest, justPushed, progress, cancellation);
            said.Add(built.Parts.Count == 1 ? found : $"{part.Platform}: {found}");
        }

        return string.Join("; ", said);
    }
}
