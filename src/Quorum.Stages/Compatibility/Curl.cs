using System.ComponentModel;
using Quorum.Inspection;

namespace Quorum.Pipeline;

/// <summary>Sends a GET request as <c>Curl</c> does, without printing. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Curl(ProvisionedCluster cluster)
{
    public const string Example = "./build.sh Curl /_cat/nodes";

    /// <returns>The response body.</returns>
    public async Task<string> RunAsync(string path, CancellationToken cancellation)
    {
        var client = new CurlClient(cluster);
        var login = await client.LoginAsync(null, cancellation);
        return await client.ReadAsync(new(HttpMethod.Get, path), login, cancellation);
    }
}
