namespace Quorum.Features.Declarations.Simulation;

/// <summary>A definition from <c>cluster/</c> that the running nodes refuse.</summary>
/// <param name="Reason">Elasticsearch's own error.</param>
/// <param name="Message">The line for the user, with the file, the definition and the reason.</param>
internal sealed record RefusedDefinition(Id Id, string Reason, string Message);
