using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Quorum.Clients.Internet;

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
        // The SDK makes clients of its own to log in by SSO or to assume a role. Only this setting reaches them.
        AWSConfigs.HttpClientFactory ??= new SdkHttp();

        try
        {
            var credentials = await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync();
            return await credentials.GetCredentialsAsync();
        }
        catch (AmazonClientException failure)
            when (failure.InnerException is HttpRequestException tls && CaBundle.Explain(tls) is not null)
        {
            throw tls;
        }
        // A network that failed while credentials were renewed is no reason to log in again.
        catch (Exception failure) when (failure is not (OperationCanceledException or HttpRequestException))
        {
            throw new NoCredentialsException(failure);
        }
    }
}
