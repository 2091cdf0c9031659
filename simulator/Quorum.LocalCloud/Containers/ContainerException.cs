namespace Quorum.LocalCloud.Containers;

/// <summary>Thrown when a task cannot start. The message is the stop reason that ECS would report.</summary>
internal sealed class ContainerException(string message) : Exception(message);
