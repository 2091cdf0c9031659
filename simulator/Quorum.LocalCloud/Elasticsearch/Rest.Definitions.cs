using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;
using static Quorum.LocalCloud.Elasticsearch.Definitions;

namespace Quorum.LocalCloud.Elasticsearch;

// The APIs for templates, lifecycle policies and ingest pipelines. All are validated and stored, but pipelines never run.
internal sealed partial class Rest
{
    private Route[] DefinitionRoutes =>
    [
        new("POST", $"{Template}_simulate", "indices:admin/index_template/simulate", FromState(SimulateTemplate)),
        new("GET|POST", $"{Pipeline}_simulate", "cluster:admin/ingest/pipeline/simulate", Here(SimulatePipeline)),
        .. CrudRoutes(Template, "indices:admin/index_template", DefinitionReader.IndexTemplate, all =>
            new { index_templates = all.Select(each => new { name = each.Key, index_template = each.Value }) }),
        .. CrudRoutes(Component, "cluster:admin/component_template", DefinitionReader.ComponentTemplate, all =>
            new { component_templates = all.Select(each => new { name = each.Key, component_template = each.Value }) }),
        .. CrudRoutes(Ilm, "cluster:admin/ilm", (call, state) => DefinitionReader.Lifecycle(call, state, Iso(model.Now)), all => all),
        .. CrudRoutes(Pipeline, "cluster:admin/ingest/pipeline", (call, _) => DefinitionReader.IngestPipeline(call, call.Json()), all =>
            RestReply.Of(all, all.Count == 0 ? 404 : 200)),
    ];

    private static object SimulateTemplate(RestCall call, ClusterState state)
    {
        var body = DefinitionReader.IndexTemplate(call, state);
        var (mappings, aliases) = (body["template"]?["mappings"] ?? new JsonObject(), body["template"]?["aliases"] ?? new JsonObject());
        return new { template = new { settings = call.Nest(SettingsOf(state, body)), mappings, aliases } };
    }

    private static object SimulatePipeline(RestCall call)
    {
        var body = call.Json("pipeline", "docs");
        DefinitionReader.IngestPipeline(call, body["pipeline"]);
        var docs = body["docs"] as JsonArray ?? throw RestError.Parse("[docs] required property is missing");
        return new { docs = docs.Select(_ => new { error = RestError.NotModelled(call, "running a pipeline").Inner(true) }) };
    }

    private Route[] CrudRoutes(
        string api, string action, Func<RestCall, ClusterState, JsonObject> parse, Func<Dictionary<string, JsonNode>, object> toResponse)
    {
        return
        [
            new("GET", $"{api}{{name?}}", $"{action}/get", FromState((call, state) => toResponse(MatchingDefinitions(call, state)))),
            new("PUT", $"{api}{{name}}", $"{action}/put", Change((call, state) => Store(call, parse(call, state)))),
            new("DELETE", $"{api}{{name}}", $"{action}/delete", Change(Delete)),
        ];

        UpdateOutcome Store(RestCall call, JsonObject? body) => model.PutDefinition(call.Node, api + call["name"], body?.ToJsonString());

        UpdateOutcome Delete(RestCall call, ClusterState state)
        {
            if (call["name"]!.Contains('*')) throw RestError.NotModelled(call, "a wildcard");
            RequireUnused(state, api, MatchingDefinitions(call, state).Keys.Single());
            return Store(call, null);
        }

        Dictionary<string, JsonNode> MatchingDefinitions(RestCall call, ClusterState state)
        {
            var found = Of(state, api).Where(each => Matches([call["name"] ?? "*"], each.Key)).ToDictionary();
            return found.Count > 0 || call["name"] is null ? found : throw RestError.Missing($"[{call["name"]}] not found");
        }
    }
}
