using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>What clients behind the load balancer notice of restarts. Each of their requests makes a connection of its own.</summary>
internal static class BalancerTests
{
    /// <summary>A load balancer needs some minutes before it checks a new target.</summary>
    private static readonly TimeSpan TargetRegistrationDelay = TimeSpan.FromMinutes(3);

    public static readonly IReadOnlyList<EndToEndTest> All =
    [
        new("behind-balancer", "six nodes, and a load balancer that passes connections on to them", FirstDeployAsync),
        new("roll-behind-balancer", "a configuration change is rolled: no request through the load balancer is refused or cut", RollAsync),
    ];

    private static async Task<EndToEndResult> FirstDeployAsync(Lab lab)
    {
        var run = await lab.MustDeployAsync();
        await lab.Clock.Delay(TargetRegistrationDelay, lab.Cancellation);
        var master = await (await lab.EndpointClientAsync())!.MasterAsync(lab.Cancellation);
        return new($"the elected master is {master}, says a node behind the balancer", Seconds: run.Roll!.Seconds);
    }

    private static async Task<EndToEndResult> RollAsync(Lab lab)
    {
        lab.ConfigureRecovery("90mb");
        var run = await lab.MustDeployAsync();
        var proof = RollTests.RequireProof(run);
        Require(
            proof.AtEndpoint is { Answered: > 0 } endpointRequests && endpointRequests.Failed == endpointRequests.Conflicts,
            $"{proof.AtEndpoint}");
        return new($"{RollTests.FormatSets(run)}; {proof.Seen}", proof, run.Roll!.Seconds);
    }
}
