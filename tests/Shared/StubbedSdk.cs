using Amazon.KeyManagementService;
using Amazon.Runtime;
using Amazon.S3;

namespace Quorum.Testing;

/// <summary>Creates AWS SDK clients that send their requests to a test's handler instead of the network.</summary>
internal sealed class StubbedSdk(HttpMessageHandler handler) : HttpClientFactory
{
    public static IAmazonKeyManagementService Kms(HttpMessageHandler handler) => new AmazonKeyManagementServiceClient(
        new BasicAWSCredentials("test", "test"),
        new AmazonKeyManagementServiceConfig
        {
            ServiceURL = "http://127.0.0.1",
            MaxErrorRetry = 0,
            HttpClientFactory = new StubbedSdk(handler),
        });

    public static IAmazonS3 S3(HttpMessageHandler handler) => new AmazonS3Client(
        new BasicAWSCredentials("test", "test"),
        new AmazonS3Config { ServiceURL = "http://127.0.0.1", ForcePathStyle = true, HttpClientFactory = new StubbedSdk(handler) });

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(handler);

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
}
