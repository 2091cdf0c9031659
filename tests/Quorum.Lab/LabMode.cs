namespace Quorum.Testing;

/// <summary>Where the embedded AWS and the nodes of a lab run.</summary>
internal enum LabMode
{
    /// <summary>In the test's process, on a virtual clock and without sockets.</summary>
    Memory,

    /// <summary>In a separate process, with simulated nodes, TLS and the real clock.</summary>
    Process,

    /// <summary>In a separate process, with real Elasticsearch in containers.</summary>
    Real,
}
