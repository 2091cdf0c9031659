namespace Quorum.LocalCloud.Containers;

/// <summary>A task cannot start. The message is its stop reason, in the words of ECS.</summary>
internal sealed class ContainerException(string message) : Exception(message);
