using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Quorum.Clients.Internet;

namespace Quorum.Clients.Aws;

/// <summary>
/// Wraps the SDK's default credentials and turns their failures into a <see cref="NoCredentialsException"/>. Each credential provider
/// throws a different exception, which could be mistaken for a lost connection or a missing permission.
/// </summary>
internal sealed class UserCredentials : AWSCredentials
{
    public override ImmutableCredentials GetCredentials() => GetCredentialsAsync().GetAwaiter().GetResult();

    public override async Task<ImmutableCredentials> GetCredentialsAsync()
    {
        // The SDK creates internal clients for SSO and for assuming a role. Only this global setting can configure them.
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
        // A network failure is not reported as missing credentials, because logging in again would not fix it.
        catch (Exception failure) when (failure is not (OperationCanceledException or HttpRequestException))
        {
            throw new NoCredentialsException(failure);
        }
    }
}
