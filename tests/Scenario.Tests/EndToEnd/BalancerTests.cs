using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>What clients behind the load balancer notice of restarts. Each of their requests makes a connection of its own.</summary>
internal static class BalancerTests
{
    /// <summary>A load balancer needs some minutes before it checks a new target.</summary>
    private static readonly TimeSpan Registration = TimeSpan.FromMinutes(3);

    public static readonly IReadOnlyList<EndToEndTest> All =
    [
        new("behind-balancer", "six nodes, and a load balancer that passes connections on to them", FirstAsync),
        new("roll-behind-balancer", "a configuration change is rolled: no request through the load balancer is refused or cut", RollAsync),
    ];

    private static async Task<EndToEndResult> FirstAsync(Lab lab)
    {
        var run = await lab.MustDeployAsync();
        await lab.Clock.Delay(Registration, lab.Cancellation);
        var master = await (await lab.EndpointClientAsync())!.MasterAsync(lab.Cancellation);
        return new($"the elected master is {master}, says a node behind the balancer", Seconds: run.Roll!.Seconds);
    }

    private static async Task<EndToEndResult> RollAsync(Lab lab)
    {
        lab.ConfigureRecovery("90mb");
        var run = await lab.MustDeployAsync();
        var proof = RollTests.Proved(run);
        Require(proof.AtEndpoint is { Answered: > 0 } tried && tried.Failed == tried.Conflicts, $"{proof.AtEndpoint}");
        return new($"{RollTests.Sets(run)}; {proof.Seen}", proof, run.Roll!.Seconds);
    }
}
