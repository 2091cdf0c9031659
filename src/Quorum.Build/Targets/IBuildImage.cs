using Nuke.Common;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Content-addressed: the tag says what is in it.</summary>
public interface IBuildImage : ILocalCloud
{
    Target BuildImage => _ => _
        .Description("Builds the image, unless the registry has this content already")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => RunStage(
            nameof(BuildImage),
            (progress, cancellation) => new BuildImage(Session.Context).RunAsync(progress, cancellation),
            (_, cancellation) => Session.Image.PreviewAsync(cancellation)));

    Target PinBaseImage => _ => _
        .Description("Writes the base image's present digest into images/elasticsearch/base.lock.json")
        .Executes(() => RunStage(
            nameof(PinBaseImage),
            (_, cancellation) => Pinner.RunAsync(Session.Settings, cancellation, write: true),
            (_, cancellation) => Pinner.RunAsync(Session.Settings, cancellation, write: false)));

    Target NextPatch => _ => _
        .Description("Configures the newest patch of the present minor version that the registry has (weekly)")
        .Executes(() => RunStage(
            nameof(NextPatch),
            (_, cancellation) => Pinner.NextPatchAsync(Session.Settings, cancellation),
            (_, cancellation) => Pinner.NextPatchAsync(Session.Settings, cancellation, write: false)));

    private static BasePinner Pinner => new(new HttpClient(), SystemClock.Instance);
}
