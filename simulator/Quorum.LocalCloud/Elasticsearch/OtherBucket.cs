using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>A bucket that no stack of this AWS has made. It has ACLs off, as S3 makes a bucket today.</summary>
/// <param name="Policy">The bucket's policy, or an empty text.</param>
internal sealed record OtherBucket(string Name, string Region, string Account, string Policy)
{
    /// <summary>The ARN and the policy of the key that encrypts it. Null means S3's own key.</summary>
    public (string Arn, string Policy)? Key { get; init; }

    private bool IsOfOtherAccount => Account != World.Account;

    /// <summary>Across accounts, the role's policy and the resource's must both allow a call. Within one, a deny in either wins.</summary>
    public bool Allows(Role role, string action, string resource) =>
        Allows(role, Policy, action, resource, needsBoth: IsOfOtherAccount);

    /// <summary>Says whether a node finds the bucket, and whether S3 and KMS take its uploads and downloads.</summary>
    public bool Serves(Role role, SnapshotRepository repository, ElasticsearchVersion version, string nodesRegion)
    {
        var followsRedirects = version < new ElasticsearchVersion(8, 19, 0) || version is { Major: 9, Minor: 0 };
        var region = repository.Settings.GetValueOrDefault("region") ?? (followsRedirects ? Region : nodesRegion);
        var keepsObjects = repository.Settings.GetValueOrDefault("canned_acl") != "bucket-owner-full-control";
        if (region != Region || (IsOfOtherAccount && keepsObjects && !repository.IsReadOnly())) return false;

        string[] uses = repository.IsReadOnly() ? ["kms:Decrypt"] : ["kms:Decrypt", "kms:GenerateDataKey"];
        return Key is not { } key || uses.All(use => Allows(role, key.Policy, use, key.Arn, needsBoth: true));
    }

    private bool Allows(Role role, string policy, string action, string resource, bool needsBoth)
    {
        var context = new Dictionary<string, string> { ["aws:PrincipalArn"] = role.Arn, ["kms:ViaService"] = $"s3.{Region}.amazonaws.com" };
        var theirs = PolicyEvaluator.Evaluate([policy], action, resource, context, [role.Arn, $"arn:aws:iam::{World.Account}:root"]);
        var passes = needsBoth ? theirs == Ruling.Allowed : theirs != Ruling.ExplicitlyDenied;
        return passes && role.May(action, resource, context) == Ruling.Allowed;
    }
}
