using Quorum.Base.Clients.Aws;

namespace Quorum.Testing.Machine;

/// <summary>Puts a test's own handler in front of the network, for each client that is created before this is disposed.</summary>
internal sealed class AddedHandler : IDisposable
{
    private readonly Func<string?, HttpMessageHandler> _network = HttpTransport.TestOverride!;

    public AddedHandler(Func<DelegatingHandler> create) => HttpTransport.TestOverride = authorities =>
    {
        var handler = create();
        handler.InnerHandler = _network(authorities);
        return handler;
    };

    public void Dispose() => HttpTransport.TestOverride = _network;
}
