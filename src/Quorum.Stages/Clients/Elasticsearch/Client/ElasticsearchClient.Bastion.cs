using System.Text.Json;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// This part runs a series of requests as one script on the bastion. Otherwise each request would be a separate command in the Systems
// Manager command history.
public sealed partial class ElasticsearchClient
{
    /// <summary>True if requests are sent through RunCommand. False until a node has responded.</summary>
    internal bool UsesRunCommand => _transport.Way.IsUsed;

    /// <summary>Runs a job on the bastion. <see cref="UsesRunCommand"/> must be true. The job may be retried.</summary>
    /// <param name="path">Identifies the job in error messages.</param>
    internal Task<T> RunJobAsync<T>(string path, BastionJob job, CancellationToken cancellation) =>
        SendAsync<T>(new(HttpMethod.Get, path) { Job = job, Waits = job.Limit }, cancellation);

    /// <param name="response">A node's response to <see cref="WholeViewPath"/> or <see cref="BriefViewPath"/>.</param>
    internal static LocalView ViewOf(string response) => View(JsonSerializer.Deserialize<WireView>(response, Format)!);
}
