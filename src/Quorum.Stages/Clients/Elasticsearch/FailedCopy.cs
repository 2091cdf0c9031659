namespace Quorum.Clients.Elasticsearch;

/// <summary>A copy that Elasticsearch does not try to start any more.</summary>
/// <param name="Nodes">The names of the nodes that it failed on.</param>
/// <param name="Details">The last failure, with its stack trace.</param>
internal sealed record FailedCopy(string Index, int Shard, IReadOnlyList<string> Nodes, string Details);
