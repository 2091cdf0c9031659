using System.Text.Json.Nodes;
using Quorum.Features.Logins;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>Runs all test cases on a real and a simulated cluster, then cleans up both clusters.</summary>
internal static class ParityRun
{
    /// <summary>A role that may monitor only one index. It reveals which list APIs filter their results by permission.</summary>
    private const string MonitorOneIndexRole =
        $$"""{"cluster":["monitor"],"indices":[{"names":["{{Fixture.AppIndex}}"],"privileges":["monitor"]}]}""";

    /// <returns>The routes that were not compared, because the test nodes lack them.</returns>
    public static async Task<IReadOnlyList<SimulatedRoute>> RunAsync(Comparison comparison, IReadOnlyList<SimulatedRoute> routes)
    {
        var unsupported = routes.Where(route => RouteSamples.UnsupportedByTestNodes.Any($"{route}".Contains)).ToList();
        var fixture = new Fixture(comparison);
        try
        {
            await RestoreCases.RunAsync(comparison);
            await fixture.CreateAsync();
            var unprivileged = await fixture.CreateUserAsync("parity-nobody");
            var viewer = await fixture.CreateUserAsync("parity-viewer", "viewer");
            var watcher = await fixture.UserWithRoleAsync("parity-watcher", JsonNode.Parse(MonitorOneIndexRole)!);
            var ownLogins = await fixture.CreateQuorumLoginsAsync();
            var key = await fixture.CreateApiKeyAsync(comparison.Superuser, Account.Application("parity").OwnRole!.ToJson());
            List<Login> logins = [new("a stranger", null, null), viewer, watcher, .. ownLogins, key, comparison.Superuser];

            await new SecurityCases(comparison, fixture).RunAsync(logins);
            await new RouteCases(comparison, fixture).RunAsync(routes.Except(unsupported), unprivileged, logins);
        }
        finally
        {
            await fixture.RemoveAsync();
        }

        return unsupported;
    }

    public static string SummarizeVerdicts(IReadOnlyCollection<Finding> findings)
    {
        return $"{findings.Count} requests: {Count(ParityVerdict.Same)} answered alike, "
            + $"{Count(ParityVerdict.Unsupported)} refused by name, "
            + $"{Count(ParityVerdict.MoreLenient)} more lenient, {Count(ParityVerdict.Misleading)} misleading, "
            + $"{Count(ParityVerdict.Different)} different";

        int Count(ParityVerdict verdict) => findings.Count(finding => finding.Verdict == verdict);
    }
}
