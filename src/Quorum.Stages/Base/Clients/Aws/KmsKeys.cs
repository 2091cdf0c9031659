using Amazon.KeyManagementService;
using Amazon.Runtime;

namespace Quorum.Base.Clients.Aws;

/// <summary>Finds KMS keys by their description, because a key has no name until it gets an alias.</summary>
internal static class KmsKeys
{
    /// <returns>The ids of the keys, without those that are pending deletion.</returns>
    public static Task<List<string>> KeysDescribedAsAsync(
        this IAmazonKeyManagementService kms, string description, CancellationToken cancellation)
    {
        var ids = kms.Paginators.ListKeys(new()).Keys.Select(key => key.KeyId);
        return ids.Where(async (id, _) => await DescriptionAsync(kms, id, cancellation) == description).ToListAsync(cancellation).AsTask();
    }

    /// <returns>Null if the key is pending deletion or access is denied. A denial is safe to ignore, because the policy of each key that
    /// Quorum creates allows DescribeKey.</returns>
    private static async Task<string?> DescriptionAsync(IAmazonKeyManagementService kms, string id, CancellationToken cancellation)
    {
        try
        {
            var key = (await kms.DescribeKeyAsync(id, cancellation)).KeyMetadata;
            return key.KeyState == KeyState.PendingDeletion ? null : key.Description;
        }
        catch (AmazonServiceException refused) when (refused.ErrorCode == "AccessDeniedException")
        {
            return null;
        }
    }
}
