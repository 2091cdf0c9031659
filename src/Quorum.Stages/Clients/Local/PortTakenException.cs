using Quorum.Foundation;

namespace Quorum.Clients.Local;

/// <summary>Another program took the port before the embedded AWS could listen on it.</summary>
internal sealed class PortTakenException(string message)
    : StageException(message, $"{Advice.Again}: it takes the next free port");
