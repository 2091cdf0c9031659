using System.Text.Json.Nodes;
using Quorum.Features.Images.Registry;

namespace Quorum.Base.Clients.Registry;

/// <summary>
/// The repository's lifecycle rules. ECR counts pushes, not use: "keep the last N" alone would delete a running image after N pushes that
/// nobody deployed. So every deployed image has a second tag, <c>keep-…</c>, which matches the first rule, and ECR never lets a later rule
/// delete what an earlier one matches. The first rule never reaches its own count, because <see cref="ImageRetention"/> allows no more than
/// <see cref="MaxKept"/> such tags. Source: Amazon ECR user guide, "Lifecycle policy evaluation rules".
/// </summary>
internal static class LifecyclePolicy
{
    public const string KeepPrefix = "keep-";

    internal const string ContentPrefix = "quorum-", PartPrefix = "part-";

    /// <summary>Largest number of <c>keep-</c> tags in a repository.</summary>
    public const int MaxKept = 500;

    /// <summary>Number of images without a <c>keep-</c> tag that stay.</summary>
    public const int UnusedImages = 20;

    /// <summary>Enough for any roll or rollback that uses a digest. ECR deletes no image before the index that contains it.</summary>
    private const int Days = 30;

    public static string Text { get; } = $$"""
        {"rules": [
          {"rulePriority": 1, "description": "Images that are or were deployed are never expired here",
           "selection": {"tagStatus": "tagged", "tagPrefixList": ["{{KeepPrefix}}"],
                         "countType": "imageCountMoreThan", "countNumber": {{2 * MaxKept}} }, "action": {"type": "expire"} },
          {"rulePriority": 2, "description": "Of the images nobody deploys, the last {{UnusedImages}}",
           "selection": {"tagStatus": "tagged", "tagPrefixList": ["{{ContentPrefix}}"],
                         "countType": "imageCountMoreThan", "countNumber": {{UnusedImages}} }, "action": {"type": "expire"} },
          {"rulePriority": 3, "description": "Manifests without a tag after {{Days}} days",
           "selection": {"tagStatus": "untagged",
                         "countType": "sinceImagePushed", "countUnit": "days", "countNumber": {{Days}} }, "action": {"type": "expire"} },
          {"rulePriority": 4, "description": "Images of one platform outside every index after {{Days}} days",
           "selection": {"tagStatus": "tagged", "tagPrefixList": ["{{PartPrefix}}"],
                         "countType": "sinceImagePushed", "countUnit": "days", "countNumber": {{Days}} }, "action": {"type": "expire"} }
        ]}
        """;

    /// <summary>Compares as JSON: ECR returns a policy with different white space.</summary>
    public static bool IsSame(string? text) => text is not null && JsonNode.DeepEquals(JsonNode.Parse(text), JsonNode.Parse(Text));

    /// <summary>The <c>keep-</c> tag for a content tag.</summary>
    public static string KeepTag(string contentTag) => KeepPrefix + contentTag;
}
