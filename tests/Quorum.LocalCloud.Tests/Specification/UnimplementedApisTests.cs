using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Tests.Elasticsearch;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>Checks that the simulator either implements each API in the specification, or rejects the API as not simulated.</summary>
public sealed partial class UnimplementedApisTests
{
    [Theory]
    [InlineData(ApiSpecification.Version8)]
    [InlineData(ApiSpecification.Version9)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Api_ThatARouteTakes_IsNoLookalikeAndHasOnlyKnownParameters(string version)
    {
        var validator = await ApiSpecification.ValidatorAsync(version);
        await using var cluster = new SimulatedCluster();
        var routedApiCount = 0;
        var problems = new SortedSet<string>(StringComparer.Ordinal);

        foreach (var (method, path, parameters) in validator.Apis())
        {
            var request = new DefaultHttpContext { Request = { Method = method, Path = Placeholder().Replace(path, "x") } }.Request;
            request.HttpContext.Features.Get<IHttpRequestFeature>()!.RawTarget = request.Path.Value!;
            var call = new RestCall(null!, request, "", default);
            var route = cluster.Runtime.Routes.FirstOrDefault(each => each.Takes(call));
            if (route is null || UnimplementedApis.IsUnimplementedApi(call, route)) continue;

            routedApiCount++;
            if (call.Segments.Except(["x", .. route.Path.Split('/')]).Any()) problems.Add($"{method} {path} is taken for {route}");
            problems.UnionWith(
                parameters.Except(route.Parameters).Where(name => !UnimplementedApis.IsKnownParameter(name)).Select(name => $"?{name}"));
        }

        Assert.True(routedApiCount > cluster.Runtime.Routes.Count, $"only {routedApiCount} APIs were checked");
        Assert.True(problems.Count == 0, $"Add these to {nameof(UnimplementedApis)}:\n{string.Join('\n', problems)}");
    }

    [GeneratedRegex(@"\{[^}]+\}")]
    private static partial Regex Placeholder();
}
