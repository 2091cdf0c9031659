using Pulumi;
using Pulumi.Aws.Kms;

namespace Quorum.Infra.Components;

/// <summary>The key of data volumes, snapshots, logs and secrets: AWS-managed, this stack's own, or one that exists.</summary>
public sealed class Encryption : Part
{
    private const int DeletionWindowDays = 30;

    public Encryption(InfraConfig config, Resource parent) : base("Encryption", "encryption", config, parent)
    {
        if (config.KmsKey == "own")
        {
            var key = new Key("key", new()
            {
                Description = $"Data of the Elasticsearch cluster {config.ClusterName}",
                EnableKeyRotation = true,
                DeletionWindowInDays = DeletionWindowDays,
                Policy = KeyPolicy(config),
                Tags = Tags("key"),
            }, Kept);
            _ = new Pulumi.Aws.Kms.Alias("key-alias", new() { Name = $"alias/{config.ClusterName}", TargetKeyId = key.KeyId }, Child);
            KeyArn = key.Arn;
        }
        else if (config.KmsKey != "aws")
        {
            KeyArn = Output.Create(config.KmsKey);
        }

        RegisterOutputs();
    }

    /// <summary>Null: AWS-managed keys.</summary>
    public Output<string>? KeyArn { get; }

    private static string KeyPolicy(InfraConfig config) => Policy.Document(
        // A key's policy names the key itself as *; without this statement nobody could ever change the policy again.
        Policy.Allow("TheAccountAdministersItsKey", "kms:*", ["*"]) with { Principal = ("AWS", $"arn:aws:iam::{config.AccountId}:root") },
        Policy.Allow("LogGroupsOfThisClusterOnly",
            "kms:Encrypt Decrypt ReEncryptFrom ReEncryptTo GenerateDataKey GenerateDataKeyWithoutPlaintext DescribeKey", ["*"],
            ("ArnLike", "kms:EncryptionContext:aws:logs:arn", [config.Arn("logs", $"log-group:/quorum/{config.ClusterName}/*")]))
            with { Principal = ("Service", $"logs.{config.Region}.amazonaws.com") });
}
