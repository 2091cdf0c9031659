namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>Tests every API route of the simulator with every kind of index name and every login.</summary>
internal sealed class RouteCases(Comparison comparison, Fixture fixture)
{
    private static readonly Request OpenScroll = new("POST", $"/{Fixture.AppIndex}/_search?scroll=10s&size=1");

    /// <param name="unprivileged">A user without a role.</param>
    /// <param name="logins">The most privileged login must be last, because it may delete resources that the others need.</param>
    public async Task RunAsync(IEnumerable<SimulatedRoute> routes, Login unprivileged, IReadOnlyList<Login> logins)
    {
        fixture.RemoveLater($"/{Fixture.AbsentIndex}");

        foreach (var route in routes.OrderBy(SortKey))
        {
            await RequireValidSampleAsync(route, unprivileged);
            foreach (var request in route.Requests()) await SendAsync(route, request, logins);
            await CompareRequiredActionsAsync(route);
        }
    }

    /// <summary>
    /// Returns a sort key that puts DELETE routes last. Document deletions stay earlier, because they must run before writes to the indices
    /// are blocked.
    /// </summary>
    private static int SortKey(SimulatedRoute route) => route.Deletes && !route.Path.Contains("/_doc/", StringComparison.Ordinal) ? 1 : 0;

    /// <summary>
    /// Checks that the route's sample request is valid. A real node rejects a malformed request before it checks permissions, so such a
    /// request would prove nothing.
    /// </summary>
    private async Task RequireValidSampleAsync(SimulatedRoute route, Login unprivileged)
    {
        var real = (await SendAsync(route, route.BasicRequest, unprivileged)).Real;
        GuaranteeViolatedException.Require(
            real.Status is not (400 or 405),
            $"the real node answers {route.BasicRequest} with {real}. Give '{route}' a valid request in {nameof(RouteSamples)}.");
    }

    private async Task SendAsync(SimulatedRoute route, Request request, IReadOnlyList<Login> logins)
    {
        if (route.Reads)
        {
            await Task.WhenAll(logins.Select(login => SendAsync(route, request, login)));
            return;
        }

        foreach (var login in logins) await SendAsync(route, request, login);
    }

    private async Task<Finding> SendAsync(SimulatedRoute route, Request request, Login login)
    {
        if (route.Path == "/_search/scroll")
        {
            // A login that cannot open its own scroll uses the superuser's scroll id.
            await comparison.ArrangeAsync(OpenScroll);
            await comparison.CompareAsync(login, OpenScroll);
        }

        return await comparison.CompareAsync(login, request);
    }

    /// <summary>Checks that a real node requires exactly the same security actions for a route as the simulator does.</summary>
    private async Task CompareRequiredActionsAsync(SimulatedRoute route)
    {
        if (route.Actions.Length == 0) return;

        var incompleteSets = route.Actions.Select(missing => route.Actions.Except([missing]).ToArray());
        foreach (var actions in incompleteSets.Where(rest => rest.Length > 0).Append(route.Actions))
        {
            var actor = await fixture.LoginWithRoleAsync(RoleWith(actions));
            await SendAsync(route, route.BasicRequest, actor);
        }
    }

    private static object RoleWith(string[] actions)
    {
        var cluster = actions.Where(IsClusterAction).ToArray();
        var privileges = actions.Except(cluster).ToArray();
        object[] indices = privileges.Length == 0 ? [] : [new { names = "*parity*", privileges }];
        return new { cluster, indices };
    }

    private static bool IsClusterAction(string action) =>
        action.StartsWith("cluster:", StringComparison.Ordinal) || action.Contains("template/", StringComparison.Ordinal);
}
