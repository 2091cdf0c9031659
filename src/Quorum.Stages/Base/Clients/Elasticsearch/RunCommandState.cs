using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>
/// A script that runs on the bastion and sends many Elasticsearch requests in one SSM command, for example to compute an index's checksum.
/// </summary>
/// <param name="Name">The name of the job's script.</param>
/// <param name="TimeLimit">The job's time limit.</param>
internal sealed record BastionJob(string Name, JsonObject Payload, TimeSpan TimeLimit);

/// <summary>Tracks whether an Elasticsearch client's requests reach the cluster through SSM RunCommand.</summary>
internal sealed class RunCommandState
{
    /// <summary>The header that marks a response that arrived through RunCommand.</summary>
    public const string ResponseMarkerHeader = "Quorum-By-Command";

    /// <summary>
    /// Marks a request as Quorum's own, as opposed to one that a user sends with <c>Curl</c>. Quorum's own requests must not leave document
    /// contents in the SSM command history.
    /// </summary>
    public static readonly HttpRequestOptionsKey<ElasticsearchCall> Call = new("quorum.call");

    /// <summary>True if requests are sent through RunCommand. This is known only after the first response.</summary>
    public bool IsUsed { get; set; }
}
