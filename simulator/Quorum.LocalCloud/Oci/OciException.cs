using System.Text.RegularExpressions;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Oci;

/// <summary>A refusal as the distribution protocol words it: status, one of its error codes, and ECR's message.</summary>
internal sealed class OciException(int status, string code, string message) : Exception(message)
{
    public int Status { get; } = status;

    public string Code { get; } = code;

    public static OciException ManifestInvalid(string message) => new(400, "MANIFEST_INVALID", message);

    public static OciException BlobUnknown() => new(404, "BLOB_UNKNOWN", "blob unknown to registry");

    public static OciException UploadUnknown() => new(404, "BLOB_UPLOAD_UNKNOWN", "blob upload unknown to registry");

    public static OciException NameUnknown(string repository) => new(
        404, "NAME_UNKNOWN", $"The repository with name '{repository}' does not exist in the registry with id '{World.Account}'");

    public static OciException ManifestUnknown() => new(404, "MANIFEST_UNKNOWN", "Requested image not found");

    public static OciException ManifestBlobUnknown(string digest) =>
        new(404, "MANIFEST_BLOB_UNKNOWN", $"The manifest refers to {digest}, which is not in the repository.");

    public static OciException SizeInvalid(string message) => new(413, "SIZE_INVALID", message);
}

/// <summary>ECR's quotas and names.</summary>
internal static partial class RegistryLimits
{
    public const long MaxLayerBytes = 52_000L << 20;
    public const int MaxManifestBytes = 4 << 20, MaxManifestEntries = 4096;
    private const int MinNameLength = 2, MaxNameLength = 256;

    public const string RepositoryPattern = "(?:[a-z0-9]+(?:[._-][a-z0-9]+)*/)*[a-z0-9]+(?:[._-][a-z0-9]+)*";

    public static bool IsRepository(string name) => name.Length is >= MinNameLength and <= MaxNameLength && Repository.IsMatch(name);

    public static bool IsTag(string tag) => Tag.IsMatch(tag);

    [GeneratedRegex("^(?:" + RepositoryPattern + @")\z")]
    private static partial Regex Repository { get; }

    [GeneratedRegex(@"^[a-zA-Z0-9_][a-zA-Z0-9._-]{0,299}\z")]
    private static partial Regex Tag { get; }
}
