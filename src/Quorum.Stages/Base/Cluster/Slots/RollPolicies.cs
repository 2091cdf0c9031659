using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Limits by profile.</summary>
internal static class RollPolicies
{
    /// <summary>Shorter times for the embedded AWS, whose nodes start in seconds. The rules are the same.</summary>
    private static readonly Policy Local = Policy.Default with
    {
        CanarySoak = TimeSpan.FromSeconds(2),
        AssumedWithData = TimeSpan.FromSeconds(45),
        AssumedWithout = TimeSpan.FromSeconds(30),
        JoinBudget = TimeSpan.FromMinutes(4),
        InstanceBudget = TimeSpan.FromMinutes(4),
        ShortBudget = TimeSpan.FromMinutes(2),
        RecheckBudget = TimeSpan.FromSeconds(30),
        UnreadPatience = TimeSpan.FromSeconds(10),
        StaleReadWindow = TimeSpan.FromSeconds(2),

        // A stop or a recovery takes about a second here. Only those short waits are polled often, because the nodes share the processor.
        Poll = new PollPolicy
        {
            Shortest = TimeSpan.FromMilliseconds(150),
            Longest = TimeSpan.FromMilliseconds(500),
            Watching = TimeSpan.FromSeconds(4),
        },
        Lock = new LockPolicy { HeartbeatEvery = TimeSpan.FromSeconds(5), Expiry = TimeSpan.FromSeconds(20) },
    };

    private static readonly Policy Simulated = Local with
    {
        CanarySoak = TimeSpan.FromSeconds(1),
        AssumedWithData = TimeSpan.FromSeconds(2),
        AssumedWithout = TimeSpan.FromSeconds(2),
        Poll = Local.Poll with { Shortest = TimeSpan.FromMilliseconds(80), Watching = TimeSpan.FromSeconds(2) },
    };

    /// <summary>
    /// Two failed health checks, ten seconds apart, and the 30 to 40 seconds for which a network load balancer has been seen to go on
    /// sending connections to a target that it calls unhealthy. The rest is for clocks. Deregistering the target would take longer.
    /// </summary>
    private static readonly TimeSpan BalancerDrain = TimeSpan.FromSeconds(65);

    /// <summary>A roll of a cluster with a load balancer takes each slot out of it first. Every roll halts before its run ends.</summary>
    public static Policy Behind(InfraOutputs infra, Policy policy) => policy with
    {
        BalancerDrain = infra.LoadBalancerDnsName is null ? TimeSpan.Zero : BalancerDrain,
        StopsAt = RunDeadline.Current?.StopsAt,
    };

    /// <summary>Returns the time for which a roll needs its credentials before it may begin to restart a node.</summary>
    internal static TimeSpan LongestRestart(QuorumSettings settings) =>
        For(settings).RestartTime + (settings.Infra.LoadBalancer ? BalancerDrain : TimeSpan.Zero);

    public static Policy For(QuorumSettings settings)
    {
        var policy = !settings.OnThisMachine ? Policy.Default : settings.LocalRuntime == "simulated" ? Simulated : Local;
        return policy with
        {
            SkipRules = [.. settings.SkipRules],
            KnownVersions = settings.KnownVersions,
            AllowVersions = [.. settings.AllowVersions],
            MaxSetSize = settings.MaxSetSize ?? policy.MaxSetSize,
        };
    }
}
