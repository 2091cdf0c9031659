using System.Net;
using Docker.DotNet.Handler.Abstractions;

namespace Quorum.Base.Clients.Docker;

/// <summary>
/// Adds <c>tlsVerify=false</c> to a push to a loopback address. Podman needs this parameter to use plain HTTP, and Docker ignores it.
/// Docker.DotNet lacks the parameter, so this class acts as an auth provider, which can modify requests.
/// </summary>
internal sealed class LoopbackPush(DockerTls? tls) : IAuthProvider
{
    public bool TlsEnabled => tls is not null;

    /// <param name="registry">A host, with or without a port.</param>
    public static bool IsLoopback(string registry) =>
        IPEndPoint.TryParse(registry, out var host) && IPAddress.IsLoopback(host.Address);

    public HttpMessageHandler ConfigureHandler(HttpMessageHandler handler) => new Handler(tls?.ConfigureHandler(handler) ?? handler);

    private sealed class Handler(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var segments = request.RequestUri!.LocalPath.Split('/');
            if (segments is ["", "images", var registry, _, .., "push"] && IsLoopback(registry))
                request.RequestUri = new($"{request.RequestUri.AbsoluteUri}&tlsVerify=false");

            return base.SendAsync(request, cancellationToken);
        }
    }
}
