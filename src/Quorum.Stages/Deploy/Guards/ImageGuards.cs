using Amazon.Runtime;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Registry;
using Quorum.Settings;

namespace Quorum.Deploy.Guards;

/// <summary>Refuses an image that may not be built or deployed.</summary>
internal static class ImageGuards
{
    public static Task RequirePinsAsync(GuardedRun run) => run.Image.MissingPin is { } missing ? throw missing : Task.CompletedTask;

    /// <summary>Checks Kibana's file, its pin and its repository before anything is built.</summary>
    public static async Task RequireKibanaAsync(GuardedRun run)
    {
        if (run.Image.Kibana is not { } kibana) return;

        try
        {
            await kibana.LookAsync(run.Cancellation);
        }
        catch (AmazonServiceException denied) when (denied.ErrorCode == "AccessDeniedException" && run.Stage is not null)
        {
            // A plan only warns that an administrator is needed.
            throw new StageException(
                $"This role may not use Kibana's repository {kibana.Settings.RepositoryName} yet. Nothing was changed.",
                $"log in as an administrator of the account and run {Advice.ProvisionInfra} once; then {Advice.Again}",
                denied);
        }
    }

    /// <summary>Only an image that the registry has already can have been scanned.</summary>
    public static async Task RequireScanAsync(GuardedRun run)
    {
        await run.RequireMoreThanThePlansRoleAsync();
        foreach (var image in new[] { run.Image, run.Image.Kibana }.OfType<PlannedImage>())
        {
            var (tag, digest) = await image.LookAsync(run.Cancellation);
            if (digest is not null) await ScanAsync(run, image.Settings, ImagePart.Of(image.Settings, tag), justPushed: false);
        }
    }

    // ECR scans the image of each platform, and not the index over them.
    public static async Task<string> ScanAsync(
        GuardedRun run, QuorumSettings settings, IReadOnlyList<ImagePart> parts, bool justPushed)
    {
        var repository = new EcrRepository(run.Context.Aws.Ecr, settings);
        var exceptions = ScanException.Read(settings.ImageFolder);
        var gate = new ScanGate(run.Context.Aws.Ecr, run.Context.Clock, exceptions) { Product = settings.Product };

        var results = new List<string>();
        foreach (var part in parts)
        {
            var image = await repository.ImageAsync(part.Tag, run.Cancellation);
            if (image is null) continue;

            var found = await gate.RequireAsync(
                settings.RepositoryName, image.ImageDigest, justPushed, run.Progress, run.Cancellation);
            results.Add(parts.Count == 1 ? found : $"{part.Platform}: {found}");
        }

        return string.Join("; ", results);
    }
}
