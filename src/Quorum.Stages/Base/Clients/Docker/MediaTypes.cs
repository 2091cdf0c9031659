namespace Quorum.Base.Clients.Docker;

/// <summary>Names from the OCI image specification 1.1 and from Docker.</summary>
internal static class MediaTypes
{
    public const string Manifest = "application/vnd.oci.image.manifest.v1+json";
    public const string Index = "application/vnd.oci.image.index.v1+json";
    public const string Configuration = "application/vnd.oci.image.config.v1+json";
    public const string Layer = "application/vnd.oci.image.layer.v1.tar";
    public const string Empty = "application/vnd.oci.empty.v1+json";
    public const string DockerManifest = "application/vnd.docker.distribution.manifest.v2+json";
    public const string DockerList = "application/vnd.docker.distribution.manifest.list.v2+json";

    /// <summary>
    /// What a manifest may be. Whoever does not accept the type that is there gets the manifest converted, which has another digest.
    /// </summary>
    public static readonly IReadOnlyList<string> Manifests = [Manifest, Index, DockerManifest, DockerList];
}
