using Quorum.Foundation;

namespace Quorum.Base.Clients.Local;

/// <summary>Another program took the port before the embedded AWS could listen on it.</summary>
internal sealed class PortTakenException(string message)
    : StageException(message, $"run again to use the next free port: {Advice.Rerun}");
