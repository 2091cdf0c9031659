using System.Text.RegularExpressions;
using Quorum.Base.Clients.Docker;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <summary>
/// Explains a push that no retry can finish. Up to Docker 29.7, the containerd image store does not download a layer that it already has
/// unpacked. The image then runs, but can be neither pushed nor saved until every image that holds the unpacked layer is removed.
/// </summary>
internal static partial class MissingLayers
{
    [GeneratedRegex(@"content digest \S+ not found|does not provide any platform|key 'blobs/")]
    public static partial Regex Error { get; }

    /// <param name="repositories">The names of the image and of its base image, without tags.</param>
    public static async Task<Remedy> RemedyAsync(DockerEngine engine, string[] repositories, CancellationToken cancellation)
    {
        var ids =
            from image in await engine.Client.Images.ListImagesAsync(new(), cancellation)
            where (image.RepoTags ?? []).Concat(image.RepoDigests ?? []).Any(name => repositories.Contains(RepositoryOf(name)))
            select image.ID;
        var remove = ShellCommand.Of("docker image rm --force").With(ids);
        return $"Docker has lost a layer, so remove this machine's copies of the image and its base image: {remove}\n"
            + $"then: {Advice.Rerun}\nif another image or a container still holds the layer, update Docker beyond 29.7 and repeat both";
    }

    public static string RepositoryOf(string name) => Regex.Replace(name, @"(:[^/@]+)?(@.*)?\z", "");
}
