namespace Quorum.Build;

/// <summary>Pushes the image. A push succeeds only when ECR reports the image's digest.</summary>
public interface IPushToEcr : IBuildImage
{
    Target PushToEcr => _ => _
        .Description("Pushes the image to ECR and confirms its digest")
        .DependsOn<IBuildImage>(stage => stage.BuildImage)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => Session.RunAsync(Session.Commands.PushToEcr));
}
