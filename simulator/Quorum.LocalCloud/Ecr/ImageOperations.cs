using System.Text;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Oci;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ecr;

/// <summary>Images by the API: reading, tagging and deleting.</summary>
internal static class ImageOperations
{
    private const string Invalid = "InvalidParameterException";
    private const int MaxImageIds = 100;

    /// <summary>An image identifier: digest, tag, or both.</summary>
    private sealed record ImageId(string? ImageDigest, string? ImageTag)
    {
        public ImageId(JsonNode? json) : this((string?)json?["imageDigest"], (string?)json?["imageTag"])
        {
        }

        public object Show() => new { imageDigest = ImageDigest, imageTag = ImageTag };

        public object Failure(string code, string reason) => new { imageId = Show(), failureCode = code, failureReason = reason };

        /// <returns>The image, or null and ECR's failure.</returns>
        public (Image? Image, object Failure) Find(Repository repository)
        {
            var tagged = ImageTag is null ? ImageDigest : repository.Tags.GetValueOrDefault(ImageTag);
            var (code, reason) = (ImageDigest, ImageTag) switch
            {
                (null, null) => ("MissingDigestAndTag", "Invalid request parameters: both tag and digest cannot be null"),
                ({ } digest, _) when !Digest.IsOne(digest) => ("InvalidImageDigest", "Invalid request parameters: it is no digest"),
                ({ } digest, _) when tagged is not null && tagged != digest =>
                    ("ImageTagDoesNotMatchDigest", "Requested image tag does not match the digest"),
                _ => ("ImageNotFound", "Requested image not found"),
            };
            var image = code == "ImageNotFound" && tagged is not null ? repository.Images.GetValueOrDefault(tagged) : null;
            return (image, Failure(code, reason));
        }

        /// <exception cref="AwsException">ImageNotFoundException.</exception>
        public Image Required(Repository repository) => Find(repository).Image ?? throw new AwsException(
            "ImageNotFoundException",
            $"The image with imageId {{imageDigest:'{ImageDigest ?? "null"}', imageTag:'{ImageTag ?? "null"}'}} does not exist within the "
                + $"repository with name '{repository.Name}' in the registry with id '{World.Account}'");
    }

    public static void Register(Action<string, Func<AwsRequest, object>> add, RegistryStore store)
    {
        Repository Of(AwsRequest r) => store[EcrArea.RepositoryOf(r)];

        add("DescribeImages", r =>
        {
            var (repository, ids) = (Of(r), r.Items("imageIds").Select(id => new ImageId(id)).ToList());
            var images = ids.Count > 0
                ? ids.Select(id => id.Required(repository)).Distinct()
                : repository.Images.Values.Where(i => Passes(r, repository.TagsOf(i.Digest).Any())).OrderBy(i => i.PushedAt);
            var (page, nextToken) = EcrArea.Page(r, images.ToList(), isNamed: ids.Count > 0);
            return new { imageDetails = page.Select(image => Detail(repository, image)), nextToken };
        });
        add("ListImages", r =>
        {
            var repository = Of(r);
            var ids = from digest in repository.Images.Keys
                      from tag in repository.TagsOf(digest).DefaultIfEmpty()
                      where Passes(r, tag is not null)
                      select new ImageId(digest, tag);
            var (page, nextToken) = EcrArea.Page(r, ids.ToList());
            return new { imageIds = page.Select(id => id.Show()), nextToken };
        });
        add("BatchGetImage", r =>
        {
            var repository = Of(r);
            var found = Ids(r).Select(id => (Id: id, Found: id.Find(repository))).ToList();
            return new
            {
                images = found.Where(each => each.Found.Image is not null)
                    .Select(each => Whole(repository, each.Found.Image!, each.Id.ImageTag)),
                failures = found.Where(each => each.Found.Image is null).Select(each => each.Found.Failure),
            };
        });
        add("PutImage", r =>
        {
            var (repository, tag) = (Of(r), r.Text("imageTag"));
            var content = Encoding.UTF8.GetBytes(r.Required("imageManifest", Invalid));
            var digest = Digest.Of(content);
            if (r.Text("imageDigest") is { } stated && stated != digest)
                throw new AwsException(
                    "ImageDigestDoesNotMatchException", $"The image manifest has the digest '{digest}', not '{stated}'.");
            if (tag is null ? repository.Images.ContainsKey(digest) : repository.Tags.GetValueOrDefault(tag) == digest)
                throw new AwsException(
                    "ImageAlreadyExistsException",
                    $"Image with digest '{digest}' and tag '{tag ?? "null"}' already exists in the repository with name "
                        + $"'{repository.Name}' in registry with id '{World.Account}'");
            var image = store.Put(repository.Name, content, r.Text("imageManifestMediaType"), tag ?? digest);
            return new { image = Whole(repository, image, tag) };
        });
        add("BatchDeleteImage", r =>
        {
            var (repository, deleted, failures) = (Of(r), new List<object>(), new List<object>());
            foreach (var id in Ids(r))
            {
                var (image, failure) = id.Find(repository);
                if (image is null)
                {
                    failures.Add(failure);
                    continue;
                }
                var tags = repository.TagsOf(image.Digest).ToList();
                var index = repository.Images.Values.FirstOrDefault(each =>
                    Manifest.IsIndex(each.MediaType) && each.References.Contains(image.Digest))?.Digest;
                if (index is not null && (id.ImageTag is null || tags.Count == 1))
                {
                    failures.Add(id.Failure(
                        "ImageReferencedByManifestList", $"Requested image referenced by manifest list: [{index}]"));
                    continue;
                }
                store.DeleteImage(repository, id.ImageTag ?? image.Digest);
                var gone = id.ImageTag is null ? tags.DefaultIfEmpty() : [id.ImageTag];
                deleted.AddRange(gone.Select(tag => new ImageId(image.Digest, tag).Show()));
            }
            return new { imageIds = deleted, failures };
        });
        add("DescribeImageScanFindings", r =>
        {
            var (repository, id) = (Of(r), new ImageId(r.Body["imageId"]));
            var scan = id.Required(repository).Scan ?? throw new AwsException(
                "ScanNotFoundException", $"Image scan does not exist for the image in the repository with name '{repository.Name}'");
            var imageScanFindings = r.World.Get<RegistryScanning>().Findings(scan);
            return new { imageId = id.Show(), imageScanStatus = Complete, imageScanFindings };
        });

        object Whole(Repository repository, Image image, string? tag) => new
        {
            registryId = World.Account,
            repositoryName = repository.Name,
            imageId = new ImageId(image.Digest, tag).Show(),
            imageManifest = Encoding.UTF8.GetString(store.Blobs.ReadSmall(image.Digest)),
            imageManifestMediaType = image.MediaType,
        };
    }

    private static readonly object Complete = new { status = "COMPLETE", description = "The scan was completed successfully." };

    private static object Detail(Repository repository, Image image) => new
    {
        registryId = World.Account,
        repositoryName = repository.Name,
        imageDigest = image.Digest,
        imageTags = repository.TagsOf(image.Digest).ToList() is { Count: > 0 } tags ? tags : null,
        imageSizeInBytes = image.Size,
        imagePushedAt = image.PushedAt,
        imageManifestMediaType = image.MediaType,
        artifactMediaType = image.ArtifactType,
        imageScanStatus = image.Scan is null ? null : Complete,
    };

    private static List<ImageId> Ids(AwsRequest request) =>
        request.Items("imageIds") is { Count: > 0 and <= MaxImageIds } ids
            ? [.. ids.Select(id => new ImageId(id))]
            : throw new AwsException(Invalid, $"imageIds must name 1 to {MaxImageIds} images.");

    private static bool Passes(AwsRequest request, bool isTagged)
    {
        var status = (string?)request.Body["filter"]?["tagStatus"];
        return status is null or "ANY" || status == (isTagged ? "TAGGED" : "UNTAGGED");
    }
}
