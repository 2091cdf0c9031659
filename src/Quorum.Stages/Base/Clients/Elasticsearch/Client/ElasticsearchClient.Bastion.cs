using System.Text.Json;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part runs a series of requests as one script on the bastion. Otherwise each request would be a separate command in the Systems
// Manager command history.
internal sealed partial class ElasticsearchClient
{
    /// <summary>True once a response has arrived through SSM RunCommand, rather than through a tunnel or a direct connection.</summary>
    internal bool UsesRunCommand => _transport.Way.IsUsed;

    /// <summary>
    /// Runs a script on the bastion that sends several Elasticsearch requests. The script may be retried. <see cref="UsesRunCommand"/> must
    /// be true.
    /// </summary>
    /// <param name="displayPath">Identifies the script in error messages.</param>
    internal Task<T> RunJobAsync<T>(string displayPath, BastionJob job, CancellationToken cancellation) =>
        SendAsync<T>(new(HttpMethod.Get, displayPath) { Job = job, Waits = job.TimeLimit }, cancellation);

    /// <summary>Parses the JSON that a node returns for a request for its local cluster state.</summary>
    internal static LocalView ParseLocalView(string response) => View(JsonSerializer.Deserialize<WireView>(response, Format)!);
}
