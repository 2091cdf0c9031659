using System.Reflection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.LocalCloud.Tests.Specification;

public sealed class SpecificationTests(ITestOutputHelper output)
{
    private const string Health = "/_cluster/health", Reroute = "/_cluster/reroute";

    private static readonly string[] MethodsWithoutOwnRequest =
    [
        nameof(ElasticsearchClient.ChangeAsync), // sends the requests of other methods
        nameof(ElasticsearchClient.InTurnAsync), // lists nodes for requests that bypass the client
        nameof(ElasticsearchClient.RunJobAsync), // runs a script on the bastion
        nameof(ElasticsearchClient.SurveyAsync), // is covered indirectly, through WhyAwayAsync
        nameof(ElasticsearchClient.TurnToAnotherAsync), // sends either the same request as WhyAwayAsync or no request
    ];

    [Theory]
    [InlineData("GET", $"{Health}?timeout=1s&filter_path=status", "", """{"status":"green"}""", null)]
    [InlineData("GET", "/_cluster/helth", "", "{}", "GET /_cluster/helth is no API")]
    [InlineData("DELETE", Health, "", "{}", "DELETE /_cluster/health is no API")]
    [InlineData("GET", $"{Health}?timout=1s&filter_path=x", "", "{}", "cluster.health: ?timout is unknown")]
    [InlineData("GET", $"{Health}?local=yes&filter_path=x", "", "{}", "cluster.health: ?local is no boolean")]
    [InlineData("GET", $"{Health}?filter_path=x", "{}", "{}", "cluster.health: request is unknown")]
    [InlineData("GET", $"{Health}?filter_path=x", "", """{"status":"blue"}""", "cluster.health: answer.status is not in its enumeration")]
    [InlineData("GET", $"{Health}?filter_path=x", "", """{"colour":"green"}""", "cluster.health: answer.colour is unknown")]
    [InlineData("GET", $"{Health}?filter_path=x", "", """{"active_shards":"1"}""", "cluster.health: answer.active_shards is no number")]
    [InlineData("POST", Reroute, "", "{}", "cluster.reroute: answer.acknowledged is missing")]
    [InlineData("POST", Reroute, """{"commands":{}}""", """{"acknowledged":true}""", "cluster.reroute: request.commands is no list")]
    [InlineData("POST", "/a/_bulk?filter_path=x", "{\"creat\":{}}\n{}\n", "{}", "bulk: request[].creat is unknown")]
    [InlineData("PUT", "/_cluster/settings?filter_path=x", "", "{}", "cluster.put_settings: request is missing")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Validation_OfAnExchangeWithOneFault_NamesIt(
        string method, string target, string body, string answer, string? difference)
    {
        var validator = await ApiSpecification.ValidatorAsync(ApiSpecification.Version9);

        Assert.Equal(difference, validator.Differences(new(method, target, body, 200, answer)).SingleOrDefault());
    }

    [Theory]
    [InlineData(ApiSpecification.Version8)]
    [InlineData(ApiSpecification.Version9)]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task ClientAndSimulatedNodes_InEveryCall_DifferFromTheSpecificationOnlyAsListed(string version)
    {
        var validator = await ApiSpecification.ValidatorAsync(version);
        await using var cluster = new RecordedCluster(version);
        var tour = new ApiTour(cluster);

        await tour.RunAsync();

        var (methods, routes) = (ClientMethods(), cluster.Nodes.Runtime.Routes);
        var answered = cluster.Exchanges.Where(each => each.Status < 300).Select(each => routes.First(route => route.Takes(CallOf(each))));
        var (differences, known) = (cluster.Exchanges.SelectMany(validator.Differences).ToHashSet(), KnownDifferences(version));
        output.WriteLine(
            $"{version}: {cluster.Exchanges.Count} exchanges, {methods.Count} methods, {routes.Count} routes, {differences.Count} remarks");
        string[] problems =
        [
            .. methods.Where(name => !tour.CallTexts.Exists(call => call.Contains($"Client.{name}(")))
                .Select(name => $"not called: {name}"),
            .. routes.Except(answered).Select(route => $"not answered: {route}"),
            .. differences.Except(known).Order(StringComparer.Ordinal).Select(difference => $"new remark: {difference}"),
            .. known.Except(differences).Select(difference => $"no longer so: {difference}"),
        ];
        Assert.True(problems.Length == 0, $"Fix these, or change {nameof(ApiTour)} or known-remarks.txt:\n{string.Join('\n', problems)}");
    }

    private static List<string> ClientMethods() =>
    [
        .. typeof(ElasticsearchClient).GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(method => !method.IsPrivate && method.Name.EndsWith("Async", StringComparison.Ordinal))
            .Select(method => method.Name).Except(MethodsWithoutOwnRequest),
    ];

    private static RestCall CallOf(Exchange exchange)
    {
        var context = new DefaultHttpContext { Request = { Method = exchange.Method, Path = exchange.Path } };
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = exchange.Path;
        return new(null!, context.Request, "", default);
    }

    private static List<string> KnownDifferences(string version) =>
    [
        .. from line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Specification", "known-remarks.txt"))
           where line is [not '#', ..]
           let parts = line.Split(' ', 2)
           where parts[0].Contains(version[0])
           select parts[1],
    ];
}
