using System.Text.Json.Nodes;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>The requests that Quorum leaves to a person, because only they know whether the data is the right one.</summary>
internal sealed class IndexAdvice(string clusterName)
{
    public const string Page = "change-a-mapping";

    public Advice Request(string method, string path, JsonObject? body = null)
    {
        var command = Superuser.Curl(method, path);
        if (body is not null) command = command.With("--curl-body", body.ToJsonString());
        return command.With("--confirm", clusterName);
    }

    public Advice Open(string index) => Request("POST", $"/{index}/_open");

    public Advice Reset(string index, IEnumerable<string> settings) =>
        Request("PUT", $"/{index}/_settings", new(settings.Select(setting => KeyValuePair.Create(setting, (JsonNode?)null))));

    public Advice AddAlias(string alias, string index) => ChangeAliases(AliasAction("add", index, alias));

    public Advice CreateFirstIndex(string alias, string index) =>
        Request("PUT", $"/{index}", new() { ["aliases"] = new JsonObject { [alias] = new JsonObject { ["is_write_index"] = true } } });

    /// <summary>Returns the steps that copy the writes of a stray index into the right one, and give that the alias.</summary>
    /// <param name="stray">The index that takes the clients' writes now. It is a plain index if it has the alias's name.</param>
    public Remedy SaveStrayWrites(string alias, string stray, string index)
    {
        var copy = new JsonObject
        {
            ["source"] = new JsonObject { ["index"] = stray },
            ["dest"] = new JsonObject { ["index"] = index, ["pipeline"] = "_none" },
        };
        var deletion = new JsonObject { ["remove_index"] = new JsonObject { ["index"] = stray } };
        var removal = stray == alias ? deletion : AliasAction("remove", stray, alias);
        var addition = AliasAction("add", index, alias);
        addition["add"]!["is_write_index"] = true;
        return $"stop the writes to {stray}: {Request("PUT", $"/{stray}/_block/write")}\n"
            + $"make its last writes visible: {Request("POST", $"/{stray}/_refresh")}\n"
            + $"copy its documents into {index}: {Request("POST", "/_reindex?refresh=true", copy)}\n"
            + $"if that reports no failures, {(stray == alias ? "replace it with" : "move")} the alias: {ChangeAliases(removal, addition)}";
    }

    private static JsonObject AliasAction(string verb, string index, string alias) =>
        new() { [verb] = new JsonObject { ["index"] = index, ["alias"] = alias } };

    private Advice ChangeAliases(params JsonNode[] actions) => Request("POST", "/_aliases", new() { ["actions"] = new JsonArray(actions) });
}
