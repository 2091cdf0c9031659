using System.Text.Json.Nodes;

namespace Quorum.Clients.Elasticsearch;

/// <summary>Work that the bastion does in the place of a request.</summary>
/// <param name="Name">The name of the job's script.</param>
/// <param name="Limit">How long it may take.</param>
internal sealed record BastionJob(string Name, JsonObject Order, TimeSpan Limit);

/// <summary>Passes facts between a client and the access by RunCommand. The other ways of access ignore it.</summary>
internal sealed class CommandWay
{
    /// <summary>Marks each answer that came by RunCommand.</summary>
    public const string Header = "Quorum-By-Command";

    /// <summary>Marks a request of Quorum's own: no person has asked for what its answer may quote.</summary>
    public static readonly HttpRequestOptionsKey<ElasticsearchCall> Call = new("quorum.call");

    /// <summary>Tells whether requests go by RunCommand. That is known only after the first answer.</summary>
    public bool IsUsed { get; set; }
}
