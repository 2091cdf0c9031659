using Quorum.Base.Clients.Registry;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Images;
using Quorum.Features.Images.Kibana;
using Quorum.Features.Images.Pinning;
using Quorum.Features.Images.Registry;
using Quorum.Features.Local;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Pipeline.PushToEcr;

/// <summary>
/// Prepares the repository, pushes the image under its immutable tag, waits for the scan and attaches the SBOM. This stage holds the
/// cluster's lock, because it also changes which images are protected from ECR's lifecycle policy.
/// </summary>
internal sealed record PushToEcrCommand : Command
{
    private const string AlreadyPushedMessage = "the registry already has this image";

    public override Effect Effect => Effect.ChangesCluster;

    public override IEnumerable<string> ResultFiles => [Sbom.FileName, $"kibana-{Sbom.FileName}"];

    public override string DeployTarget => Name;

    /// <exception cref="StageException">The push failed, or the image's scan findings block the deployment.</exception>
    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var built = run.Results.Images.Built ?? throw RunResults.SkippedTargetError(Advice.To("BuildImage"));
        var guarded = new GuardedRun(run);
        await AllGuards.RequireAsync(guarded, GuardPoint.Push);
        var account = await run.Context.CheckAccountAsync(run.Progress, run.Cancellation);

        var (outcome, image) = await EnsurePushedAsync(run, run.Settings, built);
        var kibana = built.Kibana is null ? null : await EnsurePushedAsync(run, BaseLock.KibanaOf(run.Settings), built.Kibana);

        run.Results.Images.Pushed = image with { Kibana = kibana?.Value, HeapMiB = run.Image.Source.HeapMiB };
        return guarded.AddTo(outcome.With(account)).WithKibana(kibana?.Outcome);
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var guarded = new GuardedRun(run) { IsPreview = true };
        await AllGuards.RequireAsync(guarded, GuardPoint.Push);
        return guarded.AddTo(await PreviewAsync(run, run.Image));
    }

    private async Task<StageOutcome> PreviewAsync(CommandRun run, PlannedImage planned)
    {
        if (await run.Context.IsLocalCloudDownAsync(run.Cancellation))
            return StageOutcome.Planned(Name, $"would push the image from BuildImage ({LocalUpCommand.NotRunningMessage})");

        var (tag, digest) = await planned.FindInRegistryAsync(run.Cancellation);
        var outcome = digest is null
            ? StageOutcome.Planned(Name, $"would push {planned.Name(tag)}", ("tag", tag))
            : StageOutcome.Unchanged(Name, AlreadyPushedMessage, ("tag", tag), ("digest", digest));
        var kibana = planned.Kibana is null ? null : await PreviewAsync(run, planned.Kibana);
        return outcome.WithKibana(kibana);
    }

    private async Task<StageRun<PushedImage>> EnsurePushedAsync(CommandRun run, QuorumSettings settings, BuiltImage built)
    {
        var gate = ScanGate.For(run.Context, settings);
        var ecr = run.Context.Aws.Ecr;
        var repository = new EcrRepository(ecr, settings);
        var (uri, changes) = await repository.EnsureAsync(run.Cancellation);
        var actionsTaken = new List<string>(changes);

        var login = new RegistryLogin(ecr, run.Context.Clock);
        using var registry = new OciRegistry(uri, login) { Changes = run.Context.Aws.Changes };
        var existing = await repository.ImageAsync(built.Tag, run.Cancellation);
        var upload = new ImageUpload(run, built, uri, repository, registry, login, settings.BaseImage);
        var image = existing ?? await upload.RunAsync(actionsTaken);
        var digest = image.ImageDigest;

        var retention = new ImageRetention(ecr, settings.RepositoryName) { Cluster = settings.ClusterName };
        var addedProtection = await retention.KeepAsync(image, built.Tag, run.Cancellation);

        var scan = await gate.RequireEachAsync(settings, built.Parts, justPushed: existing is null, run.Progress, run.Cancellation);

        var sbom = Sbom.Create(settings, built, uri, digest);
        var sbomFile = SaveSbom(run.Context.Reports, settings, sbom);
        var addedSbom = await Sbom.AttachAsync(registry, digest, sbom, run.Cancellation);

        // Every newly pushed image gets lifecycle protection and an SBOM, so mention them only if an existing image was missing them.
        if (existing is not null && addedProtection) actionsTaken.Add("protected the image from ECR's lifecycle policy");
        if (existing is not null && addedSbom) actionsTaken.Add("attached the SBOM");

        var unprotectedImages = await retention.ReleaseAsync(digest, DigestsInUseAsync, run.Cancellation);
        if (unprotectedImages.Count > 0) actionsTaken.Add($"{Words.Count(unprotectedImages.Count, "old image")} may now expire from ECR");

        var pushed = new PushedImage(uri, built.Tag, digest);
        (string, string)[] facts =
            [("image", pushed.ByDigest), ("tag", built.Tag), ("digest", digest), ("scan", scan), ("sbom", sbomFile)];
        var outcome = actionsTaken.Count == 0
            ? StageOutcome.Unchanged(Name, AlreadyPushedMessage, facts)
            : StageOutcome.Changed(Name, string.Join("; ", actionsTaken), facts);
        return new(outcome, pushed);

        Task<IReadOnlyCollection<string>?> DigestsInUseAsync(CancellationToken cancellation)
        {
            run.Context.Facts.Discard();
            return run.Context.DeployedImages.DigestsAsync(cancellation);
        }
    }

    /// <returns>The file's path from the repository's root.</returns>
    private static string SaveSbom(ArtifactStore reports, QuorumSettings settings, byte[] sbom)
    {
        var name = settings.AreOfKibana ? $"{settings.Product}-{Sbom.FileName}" : Sbom.FileName;
        var file = reports.WriteUnmasked(name, sbom);
        return Path.GetRelativePath(settings.Root, file);
    }
}
