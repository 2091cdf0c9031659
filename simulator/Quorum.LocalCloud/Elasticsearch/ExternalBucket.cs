using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>An S3 bucket that was not created by a stack in the embedded AWS. ACLs are disabled, which is the S3 default.</summary>
/// <param name="Policy">The bucket policy, or an empty string.</param>
internal sealed record ExternalBucket(string Name, string Region, string Account, string Policy)
{
    /// <summary>The ARN and policy of the KMS key that encrypts the bucket, or null if the bucket uses an S3 managed key.</summary>
    public (string Arn, string Policy)? Key { get; init; }

    private bool IsCrossAccount => Account != World.Account;

    /// <summary>
    /// Returns true if the role may perform the action. Cross-account access needs an allow in both the role's policy and the bucket
    /// policy. Within one account, the role's allow is enough unless either policy denies the action.
    /// </summary>
    public bool Allows(Role role, string action, string resource) =>
        Allows(role, Policy, action, resource, needsBothAllows: IsCrossAccount);

    /// <summary>Returns true if a node can locate the bucket, and S3 and KMS accept the node's uploads and downloads.</summary>
    public bool IsAccessible(Role role, SnapshotRepository repository, ElasticsearchVersion version, string nodesRegion)
    {
        var followsRedirects = version < new ElasticsearchVersion(8, 19, 0) || version is { Major: 9, Minor: 0 };
        var region = repository.Settings.GetValueOrDefault("region") ?? (followsRedirects ? Region : nodesRegion);
        var lacksOwnerAcl = repository.Settings.GetValueOrDefault("canned_acl") != "bucket-owner-full-control";
        if (region != Region || (IsCrossAccount && lacksOwnerAcl && !repository.IsReadOnly())) return false;

        string[] kmsActions = repository.IsReadOnly() ? ["kms:Decrypt"] : ["kms:Decrypt", "kms:GenerateDataKey"];
        return Key is not { } key || kmsActions.All(kmsAction => Allows(role, key.Policy, kmsAction, key.Arn, needsBothAllows: true));
    }

    private bool Allows(Role role, string policy, string action, string resource, bool needsBothAllows)
    {
        var context = new Dictionary<string, string> { ["aws:PrincipalArn"] = role.Arn, ["kms:ViaService"] = $"s3.{Region}.amazonaws.com" };
        var bucketDecision =
            PolicyEvaluator.Evaluate([policy], action, resource, context, [role.Arn, $"arn:aws:iam::{World.Account}:root"]);
        var policyPermits = needsBothAllows ? bucketDecision == Ruling.Allowed : bucketDecision != Ruling.ExplicitlyDenied;
        return policyPermits && role.May(action, resource, context) == Ruling.Allowed;
    }
}
