using System.Text.Json.Nodes;

namespace Quorum.Clients.Elasticsearch;

/// <summary>A script that the bastion runs instead of sending a single request.</summary>
/// <param name="Name">The name of the job's script.</param>
/// <param name="Limit">The job's time limit.</param>
internal sealed record BastionJob(string Name, JsonObject Order, TimeSpan Limit);

/// <summary>Shares state between an Elasticsearch client and the RunCommand handler. Other access methods ignore it.</summary>
internal sealed class RunCommandState
{
    /// <summary>The header that marks a response that arrived through RunCommand.</summary>
    public const string Header = "Quorum-By-Command";

    /// <summary>
    /// Marks a request that Quorum itself sends, as opposed to a user's request. SSM keeps responses in its command history, so a response
    /// to Quorum's own request could expose document data that no user has asked to see.
    /// </summary>
    public static readonly HttpRequestOptionsKey<ElasticsearchCall> Call = new("quorum.call");

    /// <summary>True if requests are sent through RunCommand. This is known only after the first response.</summary>
    public bool IsUsed { get; set; }
}
