using Quorum.Infra.Components;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Rights;

/// <summary>What the policy of a cluster's KMS key must allow. In a key's policy, the resource * means the key itself.</summary>
internal static class KeyPermissions
{
    public const string LogGroupCondition = "kms:EncryptionContext:aws:logs:arn";

    private const string KeyUsageActions =
        "kms:Encrypt Decrypt ReEncryptFrom ReEncryptTo GenerateDataKey GenerateDataKeyWithoutPlaintext DescribeKey";

    public static string CreatedKeyPolicy(InfraConfig config) =>
        Document([AdminStatement(config.AccountId), LogsStatement(config), .. AutoScalingStatements(config)]);

    /// <summary>
    /// Returns the KMS key policy that Quorum suggests when a customer's own key lacks permissions. Quorum only prints the policy, for the
    /// key's owner to apply.
    /// </summary>
    public static string SuggestedKeyPolicy(InfraConfig config, string key) =>
        Document([AdminStatement(key.Split(':')[4]), RolesStatement(config), LogsStatement(config), .. AutoScalingStatements(config)]);

    /// <summary>
    /// Lets the cluster's account use the key. The roles' IAM policies restrict access further, but have no effect without this statement.
    /// </summary>
    public static Statement RolesStatement(InfraConfig config)
    {
        var statement = Allow("TheClustersRolesAsTheirPoliciesAllow", $"{KeyUsageActions} CreateGrant RetireGrant", ["*"]);
        return statement with { Principal = ("AWS", RootOf(config.AccountId)) };
    }

    public static Statement LogsStatement(InfraConfig config)
    {
        var logGroups = config.Arn("logs", $"log-group:/quorum/{config.ClusterName}/*");
        var statement = Allow("LogGroupsOfThisClusterOnly", KeyUsageActions, ["*"], ("ArnLike", LogGroupCondition, [logGroups]));
        return statement with { Principal = ("Service", $"logs.{config.Region}.amazonaws.com") };
    }

    public static Statement[] AutoScalingStatements(InfraConfig config)
    {
        // Select Auto Scaling's service-linked role with a condition, not as the principal. KMS rejects a principal that does not exist,
        // and AWS creates this role only with the account's first Auto Scaling group.
        (string, string, string[]) autoScalingCondition = ("ArnEquals", "aws:PrincipalArn", [config.AutoScalingRole]);
        var encryptRootVolumes = Allow("AutoScalingEncryptsRootVolumes", KeyUsageActions, ["*"], autoScalingCondition);
        var attachRootVolumes = Allow("AutoScalingAttachesThem", "kms:CreateGrant", ["*"],
            autoScalingCondition, ("Bool", "kms:GrantIsForAWSResource", ["true"]));
        return [encryptRootVolumes with { Principal = ("AWS", "*") }, attachRootVolumes with { Principal = ("AWS", "*") }];
    }

    // Lets the account administer its key. Without this statement, nobody could ever change the key policy again.
    private static Statement AdminStatement(string account) =>
        Allow("TheAccountAdministersItsKey", "kms:*", ["*"]) with { Principal = ("AWS", RootOf(account)) };

    private static string RootOf(string account) => $"arn:aws:iam::{account}:root";
}
