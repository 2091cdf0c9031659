using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Rollout;
using Quorum.Stack.Engines;
using Quorum.Stack.Graph;

namespace Quorum.Stack;

/// <summary>
/// Asks KMS before a plan creates the cluster's key while the volumes have one. The provider treats a key that is pending deletion
/// as gone, so a saved refresh drops it from the state for good.
/// </summary>
internal sealed class LostKey(ClusterStack stack, CancellationToken cancellation)
{
    private const string Permission = "kms:DescribeKey";

    /// <summary>The key is ours if the stack's volumes use it, and it has the description that the stack gave it.</summary>
    /// <returns>The key to adopt, or null.</returns>
    /// <exception cref="StageException">The key is pending deletion.</exception>
    public async Task<GraphResource?> FindAsync(StackPlan plan)
    {
        if (plan.Creates.FirstOrDefault(each => each is { Name: "key", Type: AwsTypes.Key }) is not { } wanted) return null;

        var volumes = stack.State.Graph.OfType(AwsTypes.Volume).ExceptBy(plan.Gone.Select(gone => gone.Urn), each => each.Urn).ToList();
        if (volumes.Select(volume => volume.Text("kmsKeyId")).FirstOrDefault(key => key is [_, ..]) is not { } arn) return null;

        var found = await AwsFailures.Explain("The volumes' key could not be read", Permission, () => DescribeAsync(arn));
        if (found is null || found.Description != wanted.Text("description")) return null;
        if (found.KeyState != KeyState.PendingDeletion) return wanted with { Id = found.KeyId };
        if (volumes.TrueForAll(volume => stack.Settings.Consent.Allows(volume.Name))) return null;

        var options = $"--key-id {found.KeyId} --region {stack.Settings.Region}";
        throw new StageException(
            $"The plan was stopped before anything changed. The key {found.KeyId} is scheduled for deletion, "
                + "and no other key can read the volumes, snapshots and secrets.",
            $"keep it: aws kms cancel-key-deletion {options} && aws kms enable-key {options}\nthen {Advice.Again}");
    }

    /// <summary>A dry run cannot adopt the key, and its plan would replace every volume.</summary>
    public async Task RequireNoneAsync(StackPlan plan)
    {
        if (await FindAsync(plan) is not { } key) return;

        throw new StageException(
            $"No plan can be made, because the stack's state has lost the key {key.Id}. The key itself and the data are intact.",
            $"let an administrator adopt it: {Advice.ProvisionInfra}");
    }

    /// <returns>Null for a key that is deleted, or closed to the caller. The drift guard then protects the volumes.</returns>
    private async Task<KeyMetadata?> DescribeAsync(string arn)
    {
        try
        {
            var answer = await AwsFailures.Classify(arn, () => stack.Clients.Kms().DescribeKeyAsync(arn, cancellation), cancellation);
            return answer.KeyMetadata;
        }
        catch (RefusedPortException)
        {
            return null;
        }
    }
}
