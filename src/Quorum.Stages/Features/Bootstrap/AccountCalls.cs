using Amazon.Runtime;
using Quorum.Base.Clients.Aws;

namespace Quorum.Features.Bootstrap;

/// <summary>Sends Bootstrap's calls to AWS, so that each failure names the permission that the call needs.</summary>
internal static class AccountCalls
{
    /// <param name="expectedError">An error code that is a response like any other. The result is then null.</param>
    public static Task<T?> SendAsync<T>(string permission, Func<Task<T>> call, CancellationToken cancellation, string? expectedError = null)
    {
        return AwsFailures.Explain("A call to AWS failed", permission, () => AwsFailures.Classify(permission, TryAsync, cancellation));

        async Task<T?> TryAsync()
        {
            try
            {
                return await call();
            }
            catch (AmazonServiceException failure) when (expectedError is not null && failure.ErrorCode == expectedError)
            {
                return default;
            }
        }
    }
}
