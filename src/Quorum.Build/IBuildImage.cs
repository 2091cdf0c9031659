namespace Quorum.Build;

/// <summary>Builds the image. Its tag is a hash of its content.</summary>
public interface IBuildImage : ILocalCloud
{
    Target BuildImage => _ => _
        .Description("Builds the image, unless ECR already has it")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .WhenSkipped(DependencyBehavior.Execute)
        .Executes(() => Session.RunAsync(Session.Commands.BuildImage));

    Target PinBaseImage => _ => _
        .Description("Writes the base image's current digest into images/elasticsearch/base.lock.json")
        .Executes(() => Session.RunAsync(Session.Commands.PinBaseImage));

    Target NextPatch => _ => _
        .Description("Sets ElasticsearchVersion to the newest patch release of its minor version")
        .Executes(() => Session.RunAsync(Session.Commands.NextPatch));
}
