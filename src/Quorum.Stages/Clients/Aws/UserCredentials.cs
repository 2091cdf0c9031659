using Amazon.Runtime;
using Amazon.Runtime.Credentials;

namespace Quorum.Clients.Aws;

/// <summary>
/// Wraps the SDK's default credentials. Each provider fails with an exception of its own, which looks like a lost
/// connection or a missing right. Here they all become a <see cref="NoCredentialsException"/>.
/// </summary>
internal sealed class UserCredentials : AWSCredentials
{
    public override ImmutableCredentials GetCredentials() => GetCredentialsAsync().GetAwaiter().GetResult();

    public override async Task<ImmutableCredentials> GetCredentialsAsync()
    {
        try
        {
            var credentials = await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync();
            return await credentials.GetCredentialsAsync();
        }
        // A network that failed while credentials were renewed is no reason to log in again.
        catch (Exception failure) when (failure is not (OperationCanceledException or HttpRequestException))
        {
            throw new NoCredentialsException(failure);
        }
    }
}
