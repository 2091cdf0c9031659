using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Stack;

/// <summary>
/// Looks up the existing KMS key when a plan would create a new key although the volumes are already encrypted with one. This happens after
/// a key was scheduled for deletion: a Pulumi refresh drops the key from the state, and cancelling the deletion does not add it back.
/// </summary>
internal sealed class LostKey(ClusterStack stack, CancellationToken cancellation)
{
    private const string Permission = "kms:DescribeKey";

    /// <summary>Returns the command that cancels a key's deletion and then enables the key. Cancelling alone leaves it disabled.</summary>
    public static ShellCommand CancelDeletionCommand(string? keyId, string region)
    {
        var cancelDeletion = ShellCommand.Of($"aws kms cancel-key-deletion --key-id {keyId} --region {region}");
        return cancelDeletion.Then(ShellCommand.Of($"aws kms enable-key --key-id {keyId} --region {region}"));
    }

    /// <summary>
    /// Finds the cluster's existing key: the key that the stack's volumes use, if its description matches the declared key.
    /// </summary>
    /// <returns>The key to adopt, or null.</returns>
    /// <exception cref="StageException">The key is pending deletion.</exception>
    public async Task<GraphResource?> FindAsync(StackPlan plan)
    {
        if (plan.Creates.FirstOrDefault(each => each is { Name: "key", Type: AwsTypes.Key }) is not { } wanted) return null;

        var volumes = stack.State.Graph.OfType(AwsTypes.Volume)
            .ExceptBy(plan.MissingResources.Select(resource => resource.Urn), each => each.Urn)
            .ToList();
        if (volumes.Select(volume => volume.Text("kmsKeyId")).FirstOrDefault(key => key is [_, ..]) is not { } arn) return null;

        var found = await AwsFailures.Explain("The volumes' key could not be read", Permission, () => DescribeAsync(arn));
        if (found is null || found.Description != wanted.Text("description")) return null;
        if (found.KeyState != KeyState.PendingDeletion) return wanted with { Id = found.KeyId };
        if (volumes.TrueForAll(volume => stack.Settings.Consent.Allows(volume.Name))) return null;

        throw new StageException(
            $"The stack update was refused. The key {found.KeyId} is scheduled for deletion, "
                + "and no other key can decrypt the volumes, snapshots and secrets.",
            $"keep the key: {CancelDeletionCommand(found.KeyId, stack.Settings.Region)}\nthen {Advice.Rerun}");
    }

    /// <summary>
    /// Stops a dry run if the KMS key exists but is missing from Pulumi's state. A dry run cannot import the key, so its plan would wrongly
    /// show a new key and the replacement of every volume.
    /// </summary>
    public async Task RequireNoneAsync(StackPlan plan)
    {
        if (await FindAsync(plan) is not { } key) return;

        throw new StageException(
            $"Quorum cannot plan, because the cluster's KMS key {key.Id} is missing from the Pulumi state. "
                + "The key itself and the data are intact.",
            $"to add the key back to the state, ask an administrator to run {Advice.ProvisionInfra}");
    }

    /// <returns>The KMS key's metadata, or null if the key is deleted or access is denied.</returns>
    /// <remarks>After a null, Pulumi still plans to create a new key, which means replacing the encrypted volumes. A later safety check
    /// refuses that plan.</remarks>
    private async Task<KeyMetadata?> DescribeAsync(string arn)
    {
        try
        {
            var response = await AwsFailures.Classify(arn, () => stack.Clients.Kms().DescribeKeyAsync(arn, cancellation), cancellation);
            return response.KeyMetadata;
        }
        catch (RefusedPortException)
        {
            return null;
        }
    }
}
