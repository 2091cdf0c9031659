using Amazon.Runtime;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Checks whether an image is allowed to be built and deployed.</summary>
internal static class ImageGuards
{
    public static Task<PlannedImage?> ReadImageAsync(GuardedRun run) => Task.FromResult<PlannedImage?>(run.Image);

    public static Problem? CheckPinned(PlannedImage image) => Problem.Of(image.MissingPinError);

    /// <summary>Checks Kibana's configuration file, its pinned base image and its ECR repository before anything is built.</summary>
    public static async Task RequireKibanaAsync(GuardedRun run)
    {
        if (run.Image.Kibana is not { } kibana) return;

        try
        {
            await kibana.FindInRegistryAsync(run.Cancellation);
        }
        catch (AmazonServiceException denied) when (denied.ErrorCode == "AccessDeniedException" && run.Stage is not null)
        {
            // Denied access to Kibana's ECR repository stops a deployment or dry run. Plan only warns about it.
            throw new StageException(
                $"Your IAM role has no access to Kibana's ECR repository {kibana.Settings.RepositoryName} yet. Nothing was changed.",
                $"log in as an administrator of the account and run {Advice.ProvisionInfra} once; then {Advice.Rerun}",
                denied);
        }
    }

    /// <summary>Refuses to build an image with a secret in a comment. For an image that the registry has, that is too late.</summary>
    public static async Task RequireNoCommentedSecretAsync(GuardedRun run)
    {
        var refusals = new List<string>();
        foreach (var image in new[] { run.Image, run.Image.Kibana }.OfType<PlannedImage>())
        {
            if (image.Source.NewImageRefusals is []) continue;
            if ((await image.FindInRegistryAsync(run.Cancellation)).Digest is null) refusals.AddRange(image.Source.NewImageRefusals);
        }

        if (refusals is []) return;

        throw new HeldBackException(
            string.Join('\n', refusals), $"correct the files named above, then {Advice.Rerun}; nothing was built or stopped");
    }

    /// <summary>Checks the scan findings of the images that are already in the registry. Other images have not been scanned yet.</summary>
    public static async Task RequireScanAsync(GuardedRun run)
    {
        // Creating a ScanGate validates the file of accepted scan findings without calling AWS. Do that first, so that the file is
        // validated even if this role may not read the scan results.
        var images = new[] { run.Image, run.Image.Kibana }.OfType<PlannedImage>();
        var gates = images.ToDictionary(image => image, image => ScanGate.For(run.Context, image.Settings));

        await run.SkipIfReadOnlyRoleAsync();
        foreach (var (image, gate) in gates)
        {
            var (tag, digest) = await image.FindInRegistryAsync(run.Cancellation);
            if (digest is null) continue;

            var parts = ImagePart.Of(image.Settings, tag);
            await gate.RequireEachAsync(image.Settings, parts, justPushed: false, run.Progress, run.Cancellation);
        }
    }
}
