using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>Compares the responses of simulated nodes with the responses of real nodes.</summary>
internal static class ParityTests
{
    private const int MaxShown = 20, SamplePeriod = 4;

    public static readonly EndToEndTest SameResponses = new(
        "parity",
        "simulated nodes allow and deny what real ones do, and refuse by name what they lack",
        lab => SameResponsesAsync(lab, (_, _) => true));

    /// <summary>
    /// Tests a sample of the read-only routes. Routes that write cannot be sampled, because some of them undo the changes of others.
    /// </summary>
    public static readonly EndToEndTest SampledRoutes = new(
        "parity-share",
        "parity, for restores, logins, and a share of the routes that read",
        lab => SameResponsesAsync(lab, (route, position) => route.Reads && SampleSeed.IsSampled(position, SamplePeriod)));

    private static async Task<EndToEndResult> SameResponsesAsync(Lab lab, Func<SimulatedRoute, int, bool> routeFilter)
    {
        Assert.SkipUnless(lab.IsReal, "it compares simulated nodes with real ones");

        var sameVersion = Shape.Empty.With(("ElasticsearchVersion", lab.Settings.ElasticsearchVersion));
        await using var simulatedLab = await Lab.OpenAsync(sameVersion, LabMode.Process);
        await simulatedLab.MustDeployAsync();

        using var real = await NodeConnection.OpenAsync(lab);
        using var simulated = await NodeConnection.OpenAsync(simulatedLab);
        var superuser = new Login("elastic", real.SuperuserAuthHeader, simulated.SuperuserAuthHeader);
        var comparison = new Comparison(new(real.Http, real.Node), new(simulated.Http, simulated.Node), superuser, lab.Cancellation);

        var routes = (await RoutesAsync(simulatedLab)).Where(routeFilter);
        var unsupported = await ParityRun.RunAsync(comparison, [.. routes]);

        var counts = ParityRun.SummarizeVerdicts(comparison.Findings);
        var mismatches = comparison.Findings.Where(finding => finding.IsMismatch).OrderBy(finding => finding.Verdict).ToList();
        Require(mismatches.Count == 0, $"{counts}. The first:\n{string.Join('\n', mismatches.Take(MaxShown))}");

        var notCompared =
            $"Not compared, because the test nodes lack them: {(unsupported is [] ? "none" : string.Join(", ", unsupported))}";
        return new($"{counts}. {notCompared}. {RouteSamples.PolicyLeniencyNote}");
    }

    private static async Task<SimulatedRoute[]> RoutesAsync(Lab lab)
    {
        using var http = new LocalAccessKey(lab.Settings.LocalKeyFile).Client();
        var routes = await http.GetFromJsonAsync<SimulatedRoute[]>($"{lab.Settings.LocalEndpoint}/_quorum/node-routes", lab.Cancellation);
        Require(routes is [_, ..], "the embedded AWS lists no route of its simulated nodes");
        return routes!;
    }

    /// <param name="Http">A client without credentials. Each request sets its own.</param>
    /// <param name="SuperuserAuthHeader">The <c>Authorization</c> header for the user <c>elastic</c>.</param>
    private sealed record NodeConnection(HttpMessageInvoker Http, Uri Node, string SuperuserAuthHeader) : IDisposable
    {
        public static async Task<NodeConnection> OpenAsync(Lab lab)
        {
            using var context = new StageContext(lab.Settings, lab.Clock);
            var cluster = await context.FindClusterAsync(lab.Cancellation);
            var login = await cluster.LoginAsync(ClusterUse.Admin, lab.Cancellation);
            Assert.NotNull(login);
            var nodes = await cluster.NodesAsync(lab.Cancellation);

            var network = EmbeddedNetwork.Of(lab.Settings)!;
            var handler = DirectAccess.Create(network.ConnectAsync, login.CaPem, credentials: null, Redaction.Shared, connectsAnew: false);
            return new(new(handler), nodes[0], Login.Basic(login.User, login.Password));
        }

        public void Dispose() => Http.Dispose();
    }
}
