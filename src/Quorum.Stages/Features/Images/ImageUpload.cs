using System.Text.Json.Nodes;
using Amazon.ECR.Model;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Running;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Features.Images;

/// <summary>Pushes a built image to its repository, and verifies each digest with ECR.</summary>
/// <param name="uri">The address of the repository.</param>
internal sealed class ImageUpload(
    CommandRun run, BuiltImage built, string uri, EcrRepository repository, OciRegistry registry, RegistryLogin login, string baseImage)
{
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <param name="actionsTaken">Receives a short description of each push, such as "pushed 3 layers".</param>
    public async Task<ImageDetail> RunAsync(List<string> actionsTaken)
    {
        using var cacheSuspension = run.Context.Facts.SuspendForExternalWrites();
        if (built.Digest is not null)
        {
            throw new StageException(
                $"{uri}:{built.Tag} was in the registry when BuildImage checked, but is gone now.",
                $"To rebuild the image, run {Advice.To("BuildImage PushToEcr")}");
        }

        // Quorum's AWS clients record automatically that a run has changed something. Docker's push bypasses them, so record it here.
        await run.Context.Aws.Changes.NotifyAsync(Change.Prepares);

        using var engine = built.Packed is null ? await new EngineFinder().DockerAsync(run.Cancellation) : null;
        foreach (var part in built.Parts)
        {
            // The tag is an immutable hash of the image's input, so an image that another run pushed with this tag can be reused.
            if (await repository.ImageAsync(part.Tag, run.Cancellation) is not null) continue;

            var result = await PushAsync(part, engine);
            await ConfirmAsync(part.Tag, result.Digest);
            actionsTaken.Add(built.Parts.Count > 1 ? $"{part.Platform}: {result.Describe()}" : result.Describe());
        }

        if (built.Parts.Count == 1) return await ConfirmAsync(built.Tag, digest: null);

        actionsTaken.Add($"one image index for {string.Join(" and ", built.Parts.Select(part => part.Platform))}");
        return await ConfirmAsync(built.Tag, await PushIndexAsync());
    }

    private async Task<PushResult> PushAsync(ImagePart part, DockerEngine? engine)
    {
        if (engine is null) return await registry.PushAsync(built.Packed!, part, run.Cancellation);

        try
        {
            if (await SavedImage.IsNeededAsync(engine, uri, run.Cancellation))
                return await SavedImage.PushAsync(engine, part, uri, login, run.Progress, run.Cancellation);

            var pusher = new ImagePusher(engine, login, run.Context.Clock);
            return await pusher.PushAsync(part.Name, uri, part.Tag, run.Progress, run.Cancellation);
        }
        catch (StageException failure) when (MissingLayers.Error.IsMatch(failure.Message))
        {
            string[] repositories = [part.Repository, uri, MissingLayers.RepositoryOf(baseImage)];
            throw new StageException(failure.Message, await MissingLayers.RemedyAsync(engine, repositories, run.Cancellation), failure);
        }
    }

    /// <returns>The digest of the multi-platform image index.</returns>
    private async Task<string> PushIndexAsync()
    {
        var manifests = new JsonArray();
        foreach (var part in built.Parts)
        {
            var entry = (await registry.DescribeAsync(part.Tag, run.Cancellation))!;
            entry["platform"] = new JsonObject { ["architecture"] = part.Architecture, ["os"] = "linux" };
            manifests.Add(entry);
        }

        // Docker's media types and those of OCI cannot be mixed.
        var isDockerManifest = $"{manifests[0]!["mediaType"]}" == MediaTypes.DockerManifest;
        var type = isDockerManifest ? MediaTypes.DockerList : MediaTypes.Index;
        var index = new JsonObject { ["schemaVersion"] = 2, ["mediaType"] = type, ["manifests"] = manifests };
        return await registry.PutManifestAsync(built.Tag, index, run.Cancellation);
    }

    // ECR is eventually consistent, so it may not list an image immediately after the push.
    private async Task<ImageDetail> ConfirmAsync(string tag, string? digest)
    {
        var wait = new Wait("ECR to list the image", ConfirmTimeout, PollInterval, run.Context.Clock);
        await foreach (var _ in wait.PollsAsync(run.Cancellation))
        {
            var image = await repository.ImageAsync(tag, run.Cancellation);
            if (image is null) continue;
            if (digest is null || digest == image.ImageDigest) return image;

            throw new StageException(
                $"{uri}:{tag} was pushed with digest {digest}, but ECR has {image.ImageDigest} for this tag.",
                $"Check in CloudTrail who pushed the image that is now in ECR. "
                    + $"Do not deploy unless you trust that image, because Quorum reuses an existing tag and never overwrites it. "
                    + $"To continue with that image, run {Advice.To("BuildImage PushToEcr")}");
        }

        throw new StageException($"{uri}:{tag} was pushed, and ECR still does not list it.", $"To try again, run {Advice.Rerun}");
    }
}
