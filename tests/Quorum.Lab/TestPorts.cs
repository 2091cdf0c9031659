using Quorum.Base.Clients.Local;

namespace Quorum.Testing;

/// <summary>Finds ports for servers that a test starts later.</summary>
internal static class TestPorts
{
    // Stay below the ephemeral port range, where an outgoing connection could take the port before the server does.
    private const int First = 20_000, Last = 32_000;

    public static int FindFree()
    {
        while (true)
        {
            var port = Random.Shared.Next(First, Last);
            if (LocalPorts.IsFree(port)) return port;
        }
    }
}
