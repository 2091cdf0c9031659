using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Nothing half-pushed is taken for done: the digest that ECR reports decides.</summary>
public interface IPushToEcr : IBuildImage
{
    Target PushToEcr => _ => _
        .Description("Pushes the image to ECR and confirms its digest")
        .DependsOn<IBuildImage>(stage => stage.BuildImage)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(RunAsync<PushToEcrCommand>);
}
