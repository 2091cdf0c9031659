using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Simulated nodes validate and store scripts and search templates, but never run them. _cluster/state lists them.
internal sealed partial class Rest
{
    private Route[] ScriptRoutes =>
    [
        new("GET", "/_scripts/{name}", "cluster:admin/script/get", FromState(ShowScript)),
        new("PUT|POST", "/_scripts/{name}", "cluster:admin/script/put", Change((call, _) => PutScript(call)), "timeout"),
        new("DELETE", "/_scripts/{name}", "cluster:admin/script/delete", Change(DeleteScript), "timeout"),
    ];

    private static RestReply ShowScript(RestCall call, ClusterState state)
    {
        var script = Definitions.Of(state, Definitions.Script).GetValueOrDefault(call["name"]!);
        return RestReply.Of(new { _id = call["name"], found = script is not null, script }, script is null ? 404 : 200);
    }

    private UpdateOutcome PutScript(RestCall call)
    {
        var body = DefinitionReader.RequireObject(call.Json(), "stored script", "", required: "script");
        var script = DefinitionReader.RequireObject(body["script"], "stored script source", "lang options params", required: "source");
        if ($"{script["lang"]}" is not ("painless" or "mustache" or "expression"))
            throw RestError.Argument($"unable to put stored script with unsupported lang [{script["lang"]}]");

        script.Remove("params");
        if (script["source"] is JsonObject template)
        {
            script["source"] = template.ToJsonString();
            script["options"] = new JsonObject { ["content_type"] = "application/json;charset=utf-8" };
        }

        return model.PutDefinition(call.Node, Definitions.Script + call["name"], script.ToJsonString());
    }

    private UpdateOutcome DeleteScript(RestCall call, ClusterState state) =>
        state.Definitions.ContainsKey(Definitions.Script + call["name"])
            ? model.PutDefinition(call.Node, Definitions.Script + call["name"], null)
            : throw RestError.Missing($"stored script [{call["name"]}] does not exist and cannot be deleted");
}
