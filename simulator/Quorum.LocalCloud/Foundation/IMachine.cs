using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Quorum.LocalCloud.Foundation;

/// <summary>Gives the embedded AWS another clock and network than the real ones. A story in memory runs it on one.</summary>
internal interface IMachine
{
    TimeProvider Time { get; }

    /// <summary>Adds the server that takes the calls to AWS.</summary>
    void AddServer(IServiceCollection services, int port);

    /// <summary>Makes a node reachable until the result is disposed of.</summary>
    /// <param name="certificates">Its own, and then the intermediate CAs. It is empty for a node without security.</param>
    IDisposable OpenNode(string address, IReadOnlyList<X509Certificate2> certificates, RequestDelegate serve);

    /// <summary>Passes each request for this address on to the node that is chosen, until the result is disposed of.</summary>
    IDisposable OpenBalancer(string address, Func<string> chooseNode);

    /// <summary>Makes a client of the nodes for a task of the embedded AWS.</summary>
    /// <param name="cas">The CAs that it trusts, as PEM.</param>
    /// <param name="resolve">Returns the address of a host's name.</param>
    HttpMessageHandler Client(string cas, Func<string, string> resolve);
}
