using System.Text.Json;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// This part hands whole jobs to the bastion, where each request would be a command that Systems Manager keeps.
public sealed partial class ElasticsearchClient
{
    /// <summary>Whether requests go by RunCommand. False until a node has answered.</summary>
    internal bool ByCommands => _transport.Way.IsUsed;

    /// <summary>Runs a job on the bastion, which needs <see cref="ByCommands"/>. The job may be repeated.</summary>
    /// <param name="path">Names the job in errors.</param>
    internal Task<T> RunJobAsync<T>(string path, BastionJob job, CancellationToken cancellation) =>
        SendAsync<T>(new(HttpMethod.Get, path) { Job = job, Waits = job.Limit }, cancellation);

    /// <param name="answer">A node's answer to <see cref="WholeViewPath"/> or <see cref="BriefViewPath"/>.</param>
    internal static LocalView ViewOf(string answer) => View(JsonSerializer.Deserialize<WireView>(answer, Format)!);
}
