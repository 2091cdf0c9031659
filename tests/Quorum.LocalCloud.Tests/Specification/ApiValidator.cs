using System.Text.Json.Nodes;
using System.Web;
using static Quorum.LocalCloud.Tests.Specification.ApiTypes;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>An HTTP request and its response.</summary>
/// <param name="Target">The path with its query.</param>
internal sealed record Exchange(string Method, string Target, string Body, int Status, string ResponseBody)
{
    public string Path => Target.Split('?')[0];
}

/// <summary>Reports where a request or its response differs from Elasticsearch's API specification.</summary>
internal sealed class ApiValidator(JsonNode schema)
{
    private readonly Dictionary<string, JsonNode> _types = Items(schema["types"]).ToDictionary(type => Key(type["name"]));

    /// <returns>The differences. Each starts with the name that the specification uses for the API.</returns>
    public IEnumerable<string> Differences(Exchange exchange)
    {
        if (Endpoint(exchange) is not { } endpoint) return [$"{exchange.Method} {exchange.Path} is no API"];
        var query = HttpUtility.ParseQueryString(exchange.Target[exchange.Path.Length..]);
        var request = _types[Key(endpoint["request"])];
        return query.AllKeys.SelectMany(name => CheckParameter(request, name ?? query[name]!, query[name]!))
            .Concat(CheckRequest(endpoint, request, exchange.Body))
            .Concat(CheckResponse(_types[Key(endpoint["response"])], exchange, isUnfiltered: query["filter_path"] is null))
            // The specification describes only the nested form of settings.
            .Where(difference => query["flat_settings"] != "true" || !difference.Contains(".settings."))
            .Select(difference => $"{endpoint["name"]}: {difference}").Distinct();
    }

    /// <summary>Returns each method and path in the specification, with its query parameters.</summary>
    public IEnumerable<(string Method, string Path, IEnumerable<string> Parameters)> Apis() =>
        from endpoint in Items(schema["endpoints"])
        let query = endpoint["request"] is null ? null : _types[Key(endpoint["request"])]["query"]
        from url in Items(endpoint["urls"])
        from method in Items(url["methods"])
        select ($"{method}", $"{url["path"]}", Items(query).Select(parameter => $"{parameter["name"]}"));

    // As in Elasticsearch, a literal path segment takes precedence over a placeholder, from left to right.
    private JsonNode? Endpoint(Exchange exchange)
    {
        var segments = exchange.Path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var matchingEndpoints =
            from endpoint in Items(schema["endpoints"])
            where endpoint["request"] is not null
            from url in Items(endpoint["urls"])
            let parts = $"{url["path"]}".Split('/', StringSplitOptions.RemoveEmptyEntries)
            where parts.Length == segments.Length && parts.Zip(segments).All(pair => MatchesSegment(pair.First, pair.Second))
            where Items(url["methods"]).Any(method => $"{method}" == exchange.Method)
            orderby string.Concat(parts.Select(part => part[0] == '{' ? '1' : '0'))
            select endpoint;
        return matchingEndpoints.FirstOrDefault();

        static bool MatchesSegment(string part, string segment) =>
            part == segment || (part[0] == '{' && (part != "{index}" || segment is "_all" or [not '_', ..]));
    }

    private IEnumerable<string> CheckParameter(JsonNode request, string name, string text)
    {
        var common = Items(request["attachedBehaviors"]).SelectMany(behavior => Items(_types[$"_spec_utils.{behavior}"]["properties"]));
        if (Items(request["query"]).Concat(common).FirstOrDefault(each => IsNamed(each, name)) is not { } parameter)
            return [$"?{name} is unknown"];
        var types = new ApiTypes(_types, isUnfiltered: true, acceptsStrings: true);
        return text.Split(',').SelectMany(value => types.CheckValue(parameter["type"]!, value, $"?{name}"));
    }

    private IEnumerable<string> CheckRequest(JsonNode endpoint, JsonNode request, string body)
    {
        if (body.Length == 0) return (bool?)endpoint["requestBodyRequired"] == true ? ["request is missing"] : [];
        var types = new ApiTypes(_types, isUnfiltered: true, acceptsStrings: true);
        // Only the action lines are checked, because any JSON is a valid document. In Quorum's bulk requests, every second line is an
        // action.
        return $"{endpoint["name"]}" == "bulk"
            ? body.TrimEnd().Split('\n').Chunk(2)
                .SelectMany(lines => types.CheckNamed("_global.bulk.OperationContainer", JsonNode.Parse(lines[0]), "request[]"))
            : types.CheckBody(request, request["body"]!, JsonNode.Parse(body), "request");
    }

    private IEnumerable<string> CheckResponse(JsonNode response, Exchange exchange, bool isUnfiltered)
    {
        if (exchange.ResponseBody.Length == 0)
            return exchange.Method == "HEAD" || $"{response["body"]!["kind"]}" == "no_body" ? [] : ["answer is missing"];
        var (types, answer) = (new ApiTypes(_types, isUnfiltered, acceptsStrings: false), JsonNode.Parse(exchange.ResponseBody));
        return exchange.Status >= 400 && answer?["error"] is not null
            ? types.CheckNamed("_types.ErrorResponseBase", answer, "error")
            : types.CheckBody(response, response["body"]!, answer, "answer");
    }
}
