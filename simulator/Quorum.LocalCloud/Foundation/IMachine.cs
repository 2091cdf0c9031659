using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Quorum.LocalCloud.Foundation;

/// <summary>Gives the embedded AWS another clock and network than the real ones. A rehearsal runs it on one.</summary>
internal interface IMachine
{
    TimeProvider Time { get; }

    /// <summary>Adds the server that takes the calls to AWS.</summary>
    void AddServer(IServiceCollection services);

    /// <summary>Makes a node reachable until the result is disposed of.</summary>
    /// <param name="certificate">Null for a node without security.</param>
    IDisposable OpenNode(string address, X509Certificate2? certificate, RequestDelegate serve);
}
