using Amazon.Runtime;

namespace Quorum.Base.Clients.Internet;

/// <summary>Creates HTTP clients that behave like the SDK's default clients but also trust the <see cref="CaBundle"/>.</summary>
internal class SdkHttp : HttpClientFactory
{
    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = clientConfig.AllowAutoRedirect,
            ConnectTimeout = clientConfig.ConnectTimeout ?? Timeout.InfiniteTimeSpan,
            Proxy = clientConfig.GetWebProxy(),
        };
        var client = new HttpClient(WrapHandler(CaBundle.Handler(sockets)));
        if (clientConfig.Timeout is { } limit) client.Timeout = limit;
        return client;
    }

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => clientConfig.GetWebProxy() is null;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => !UseSDKHttpClientCaching(clientConfig);

    public override string GetConfigUniqueString(IClientConfig clientConfig) =>
        $"{GetType()} {clientConfig.AllowAutoRedirect} {clientConfig.ConnectTimeout} {clientConfig.Timeout}";

    protected virtual HttpMessageHandler WrapHandler(HttpMessageHandler inner) => inner;
}
