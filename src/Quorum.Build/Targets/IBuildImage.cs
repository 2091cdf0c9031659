using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Content-addressed: the tag says what is in it.</summary>
public interface IBuildImage : ILocalCloud
{
    Target BuildImage => _ => _
        .Description("Builds the image, unless the registry has this content already")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(RunAsync<BuildImageCommand>);

    Target PinBaseImage => _ => _
        .Description("Writes the base image's present digest into images/elasticsearch/base.lock.json")
        .Executes(RunAsync<PinBaseImageCommand>);

    Target NextPatch => _ => _
        .Description("Configures the newest patch of the present minor version that the registry has (weekly)")
        .Executes(RunAsync<NextPatchCommand>);
}
