namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The user who sent a request, after the login.</summary>
public sealed record Caller(string Name, IReadOnlyList<string> Roles);
