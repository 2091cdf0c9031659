using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Quorum.LocalCloud.Foundation;

/// <summary>Replaces the real clock and network of the embedded AWS, so that a test scenario can run in memory.</summary>
internal interface IMachine
{
    TimeProvider Time { get; }

    /// <summary>Registers the server that handles AWS API requests.</summary>
    void AddServer(IServiceCollection services, int port);

    /// <summary>Makes a node reachable until the result is disposed of.</summary>
    /// <param name="certificates">The node's certificate, followed by the intermediate CAs. Empty if security is disabled.</param>
    IDisposable OpenNode(string address, IReadOnlyList<X509Certificate2> certificates, RequestDelegate serve);

    /// <summary>Opens a load balancer at the address, which forwards each request to a node until the result is disposed of.</summary>
    IDisposable OpenBalancer(string address, Func<string> chooseNode);

    /// <summary>Creates the HTTP handler that a task in the embedded AWS uses to connect to the nodes.</summary>
    /// <param name="caPem">The CA certificates to trust, in PEM format.</param>
    /// <param name="resolve">Resolves a host name to an address.</param>
    HttpMessageHandler CreateHandler(string caPem, Func<string, string> resolve);
}
