using System.ComponentModel;
using Quorum.Inspection;

namespace Quorum.Pipeline;

/// <summary>Reads as <c>Curl</c> does, without printing, for a program that was written against a release.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Curl(ProvisionedCluster cluster)
{
    public const string Example = "./build.sh Curl /_cat/nodes";

    /// <returns>The answer's body.</returns>
    public async Task<string> RunAsync(string path, CancellationToken cancellation)
    {
        var client = new CurlClient(cluster);
        var login = await client.LoginAsync(null, cancellation);
        return await client.ReadAsync(new(HttpMethod.Get, path), login, cancellation);
    }
}
