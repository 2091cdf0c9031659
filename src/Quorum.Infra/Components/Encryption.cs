using Pulumi;
using Pulumi.Aws.Kms;

namespace Quorum.Infra.Components;

/// <summary>
/// The KMS key of volumes, snapshots, logs and secrets. It is managed by AWS, created by this stack, or given.
/// </summary>
public sealed class Encryption : Part
{
    private const int DeletionWindowDays = 30;

    private const string UseOfAKey =
        "kms:Encrypt Decrypt ReEncryptFrom ReEncryptTo GenerateDataKey GenerateDataKeyWithoutPlaintext DescribeKey";

    public Encryption(InfraConfig config, Resource parent) : base("Encryption", "encryption", config, parent)
    {
        KeyArn = config.KmsKey switch
        {
            "aws" => null,
            "own" => AddKey().Arn,
            _ => Output.Create(config.KmsKey),
        };
        RegisterOutputs();
    }

    /// <summary>The key's ARN, or null when AWS manages the keys.</summary>
    public Output<string>? KeyArn { get; }

    private Key AddKey()
    {
        var key = new Key("key", new()
        {
            Description = $"Data of the Elasticsearch cluster {Config.ClusterName}",
            EnableKeyRotation = true,
            DeletionWindowInDays = DeletionWindowDays,
            Policy = KeyPolicy(Config),
            Tags = Tags("key"),
        }, Kept);
        _ = new Pulumi.Aws.Kms.Alias("key-alias", new()
        {
            Name = $"alias/{Config.ClusterName}",
            TargetKeyId = key.KeyId,
        }, Child);
        return key;
    }

    private static string KeyPolicy(InfraConfig config)
    {
        // In a key's policy, * means the key itself. Without this statement nobody could ever change the policy again.
        var administer = Policy.Allow("TheAccountAdministersItsKey", "kms:*", ["*"]);

        var logGroups = config.Arn("logs", $"log-group:/quorum/{config.ClusterName}/*");
        var encryptLogs = Policy.Allow("LogGroupsOfThisClusterOnly", UseOfAKey, ["*"],
            ("ArnLike", "kms:EncryptionContext:aws:logs:arn", [logGroups]));

        // KMS refuses a principal that does not exist, and a new account gets this role only with its first group.
        (string, string, string[]) isAutoScaling = ("ArnEquals", "aws:PrincipalArn", [config.AutoScalingRole]);
        var encryptRoots = Policy.Allow("AutoScalingEncryptsRootVolumes", UseOfAKey, ["*"], isAutoScaling);
        var attachRoots = Policy.Allow("AutoScalingAttachesThem", "kms:CreateGrant", ["*"],
            isAutoScaling, ("Bool", "kms:GrantIsForAWSResource", ["true"]));

        return Policy.Document(
            administer with { Principal = ("AWS", $"arn:aws:iam::{config.AccountId}:root") },
            encryptLogs with { Principal = ("Service", $"logs.{config.Region}.amazonaws.com") },
            encryptRoots with { Principal = ("AWS", "*") },
            attachRoots with { Principal = ("AWS", "*") });
    }
}
