namespace Quorum.Features.Bootstrap;

/// <summary>One change that Bootstrap shows, and then makes.</summary>
internal sealed record SetupStep(string Description, Func<Task> Run);
