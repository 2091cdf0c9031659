using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>Checks <c>cluster/</c> and the images' folders together, so that one run names all their mistakes.</summary>
internal static class CheckoutFiles
{
    /// <summary>A mistake may stay on the main branch for weeks, so a job that gets this refusal still does its urgent work.</summary>
    /// <returns>Null if no file is refused.</returns>
    public static HeldBackException? Refusal(CommandRun run)
    {
        var ofDefinitions = ClusterDeclarations.FindRefusal(run.Settings);
        var ofImage = Problem.OfRefused(() => _ = run.Image.Source);
        var ofKibana = Problem.OfRefused(() => _ = run.Image.Kibana?.Source);
        if (Problem.ToException([ofDefinitions, ofImage, ofKibana]) is not { } refusal) return null;

        return new(refusal.Message, refusal.Remedy) { IsFolderRefused = ofDefinitions is not null };
    }
}
