using Quorum.Foundation;

namespace Quorum.Base.Stack.Balancer;

/// <summary>A stack update was refused because it would replace the load balancer. A parameter file cannot allow that.</summary>
internal sealed class BalancerReplacementException(string message, Remedy remedy) : StageException(message, remedy);
