using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Content-addressed: the tag says what is in it.</summary>
public interface IBuildImage : ILocalCloud
{
    Target BuildImage => _ => _
        .Description("Builds the image, unless ECR already has it")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(RunAsync<BuildImageCommand>);

    Target PinBaseImage => _ => _
        .Description("Writes the base image's current digest into images/elasticsearch/base.lock.json")
        .Executes(RunAsync<PinBaseImageCommand>);

    Target NextPatch => _ => _
        .Description("Sets ElasticsearchVersion to the newest patch release of its minor version")
        .Executes(RunAsync<NextPatchCommand>);
}
