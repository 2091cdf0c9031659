using Pulumi;
using Pulumi.Aws.Kms;
using Quorum.Infra.Rights;

namespace Quorum.Infra.Components;

/// <summary>
/// The KMS key for volumes, snapshots, logs and secrets: an AWS-managed key, a key that this stack creates, or an existing key.
/// </summary>
internal sealed class Encryption : Part
{
    private const int DeletionWindowDays = 30;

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
            Policy = KeyPermissions.CreatedKeyPolicy(Config),
            Tags = Tags("key"),
        }, Kept);
        _ = new Pulumi.Aws.Kms.Alias("key-alias", new()
        {
            Name = $"alias/{Config.ClusterName}",
            TargetKeyId = key.KeyId,
        }, Child);
        return key;
    }
}
