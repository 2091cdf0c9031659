using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>Changes of the slots, each with SIGKILL of the runner at every step.</summary>
internal static class ReshapeTests
{
    private const string Promise = "the runner killed at each step: nothing lost, never red, three voters or more";
    private static readonly string[] Three = ["es-a1", "es-b1", "es-c1"], Masters = ["es-a0", "es-b0", "es-c0"];

    public static readonly ContainerTest
        Shrink = new("shrink", $"six slots become three, {Promise}", ShrinkAsync),
        ChangeMasters = new("masters", $"dedicated masters come and go, {Promise}", ChangeMastersAsync);

    private static async Task<Sight> ShrinkAsync(TestLab lab, CancellationToken cancellation)
    {
        await RollTests.DeployedAsync(lab, cancellation);
        using var http = await lab.HttpAsync();
        lab.SlotsPerZone = 1;
        return new(await ReshapeAsync(lab, Clients(lab, http), Three, handovers: 0, cancellation));
    }

    private static async Task<Sight> ChangeMastersAsync(TestLab lab, CancellationToken cancellation)
    {
        lab.SlotsPerZone = 1;
        await RollTests.DeployedAsync(lab, cancellation);
        using var http = await lab.HttpAsync();
        var clients = Clients(lab, http);
        lab.InfraOptions = "dedicatedMasters=true";
        var on = await ReshapeAsync(lab, clients, Masters, handovers: 1, cancellation);
        lab.InfraOptions = "";
        return new($"on: {on}. Off: {await ReshapeAsync(lab, clients, Three, handovers: 1, cancellation)}");
    }

    private static OutsideClients Clients(TestLab lab, HttpClient http) => new(http, async () => (await lab.ClientAsync()).Nodes);

    private static async Task<string> ReshapeAsync(
        TestLab lab, OutsideClients clients, string[] masters, int handovers, CancellationToken cancellation)
    {
        KilledRunner run = null!;
        var seen = await clients.DuringAsync(async () =>
        {
            run = await KilledRunner.RunAsync(() => Programs.StartBuild(lab, ["Deploy"], []), cancellation);
            Require(run is { ExitCode: 0, KilledAt.Count: > 0 }, run.Output);
        });
        var nodes = await (await lab.ClientAsync()).NodesAsync(cancellation);
        var eligible = nodes.Where(node => node.MasterEligible).Select(node => node.Name).ToList();
        Require(eligible.SequenceEqual(masters), $"the masters are {string.Join(", ", eligible)}");
        Require(nodes.Count == Three.Union(masters).Count(), $"the cluster has {nodes.Count} nodes");
        Require(seen.IsUnharmed(handovers), $"{seen}");
        return $"{run.KilledAt.Count} kills, {seen}";
    }
}
