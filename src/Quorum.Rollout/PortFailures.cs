using Quorum.Rollout.Driving;

namespace Quorum.Rollout;

/// <summary>Tells a failed call from a bug, which no caller may tolerate.</summary>
internal static class PortFailures
{
    extension(Exception failure)
    {
        /// <summary>Whether a call through a port, usually to AWS, was refused or got no response.</summary>
        public bool IsPortFailure => failure is TransientPortException or RefusedPortException;
    }
}
