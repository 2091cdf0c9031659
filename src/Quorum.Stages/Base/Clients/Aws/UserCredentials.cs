using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Quorum.Base.Clients.Internet;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Wraps the SDK's default credentials and turns their failures into a <see cref="NoCredentialsException"/>. Each credential provider
/// throws a different exception, which could be mistaken for a lost connection or a missing permission.
/// </summary>
internal sealed class UserCredentials : AWSCredentials
{
    /// <summary>The SDK returns only credentials that last another minute, so they can be reused for a little less than that.</summary>
    private static readonly TimeSpan ProcessInterval = TimeSpan.FromSeconds(55);

    private static readonly Lock Gate = new();

    /// <summary>The last answer of a credential process. It is static, because the SDK has one credential source for all clients.</summary>
    private static (AWSCredentials Source, Task<ImmutableCredentials> Answer, DateTimeOffset At) _lastAnswer;

    public override ImmutableCredentials GetCredentials() => GetCredentialsAsync().GetAwaiter().GetResult();

    public override async Task<ImmutableCredentials> GetCredentialsAsync()
    {
        // The SDK creates internal clients for SSO and for assuming a role. Only this global setting can configure them.
        AWSConfigs.HttpClientFactory ??= new SdkHttp();

        try
        {
            var credentials = await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync();
            return await (credentials is ProcessAWSCredentials ? AskSparinglyAsync(credentials) : credentials.GetCredentialsAsync());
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

    // The SDK starts the process for every call once the credentials have under 15 minutes left, which is always so after "aws login".
    private static Task<ImmutableCredentials> AskSparinglyAsync(AWSCredentials process)
    {
        lock (Gate)
        {
            var now = SystemClock.Instance.Now;
            var isRecent = _lastAnswer.Source == process && (now - _lastAnswer.At).Duration() < ProcessInterval;
            if (!isRecent) _lastAnswer = (process, process.GetCredentialsAsync(), now);
            return _lastAnswer.Answer;
        }
    }
}
