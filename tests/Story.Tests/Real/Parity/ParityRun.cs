using System.Text.Json.Nodes;
using Quorum.Secrets;

namespace Quorum.Stories.Real.Parity;

/// <summary>Runs all test cases on a real and a simulated cluster, then cleans up both clusters.</summary>
internal static class ParityRun
{
    /// <summary>A role that may monitor only one index. It reveals which list APIs filter their results by permission.</summary>
    private const string WatchesOneIndex =
        $$"""{"cluster":["monitor"],"indices":[{"names":["{{Fixture.Own}}"],"privileges":["monitor"]}]}""";

    /// <returns>The routes that were not compared, because the test nodes lack them.</returns>
    public static async Task<IReadOnlyList<SimulatedRoute>> RunAsync(Comparison both, IReadOnlyList<SimulatedRoute> routes)
    {
        var lacked = routes.Where(route => RouteSamples.LackedByTestNodes.Any($"{route}".Contains)).ToList();
        var fixture = new Fixture(both);
        try
        {
            await RestoreCases.RunAsync(both);
            await fixture.CreateAsync();
            var nobody = await fixture.UserAsync("parity-nobody");
            var viewer = await fixture.UserAsync("parity-viewer", "viewer");
            var watcher = await fixture.UserWithRoleAsync("parity-watcher", JsonNode.Parse(WatchesOneIndex)!);
            var ours = await fixture.OurLoginsAsync();
            var key = await fixture.KeyAsync(both.Superuser, Account.Application("parity").OwnRole!.ToJson());
            List<Login> logins = [new("a stranger", null, null), viewer, watcher, .. ours, key, both.Superuser];

            await new SecurityCases(both, fixture).RunAsync(logins);
            await new RouteCases(both, fixture).RunAsync(routes.Except(lacked), nobody, logins);
        }
        finally
        {
            await fixture.RemoveAsync();
        }

        return lacked;
    }

    public static string Counts(IReadOnlyCollection<Finding> findings)
    {
        return $"{findings.Count} requests: {Count(ParityVerdict.Same)} answered alike, "
            + $"{Count(ParityVerdict.RefusedByName)} refused by name, "
            + $"{Count(ParityVerdict.Kinder)} kinder, {Count(ParityVerdict.Misleading)} misleading, "
            + $"{Count(ParityVerdict.Different)} different";

        int Count(ParityVerdict likeness) => findings.Count(finding => finding.Likeness == likeness);
    }
}
