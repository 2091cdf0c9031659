using System.Text.RegularExpressions;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The tokens of Kibana's service account.
internal sealed partial class Rest
{
    private const string CredentialsPath = $"/_security/service/{ServiceTokens.Account}/credential";
    private const string ServiceAccountActions = "cluster:admin/xpack/security/service_account";

    private Route[] ServiceTokenRoutes =>
    [
        new("GET", CredentialsPath, $"{ServiceAccountActions}/credential/get", FromState(ListTokens)),
        new("PUT|POST", $"{CredentialsPath}/token/{{name}}", $"{ServiceAccountActions}/token/create", CreateTokenAsync, "refresh"),
        new("DELETE", $"{CredentialsPath}/token/{{name}}", $"{ServiceAccountActions}/token/delete", DeleteTokenAsync, "refresh"),
    ];

    private static object ListTokens(RestCall call, ClusterState state)
    {
        RequireCaller(call);
        RequireSecurityIndex(state);
        var tokens = state.Security.Keys.Where(id => id.StartsWith(ServiceTokens.IdPrefix, StringComparison.Ordinal))
            .ToDictionary(id => id[ServiceTokens.IdPrefix.Length..], _ => new { });
        var nodes = new { total = state.Nodes.Count, successful = state.Nodes.Count, failed = 0 };
        return new
        {
            service_account = ServiceTokens.Account,
            count = tokens.Count,
            tokens,
            nodes_credentials = new { _nodes = nodes, file_tokens = new { } },
        };
    }

    private Task<RestReply> CreateTokenAsync(RestCall call)
    {
        RequireCaller(call);
        var name = call["name"]!;
        if (!TokenNamePattern.IsMatch(name)) throw RestError.Invalid($"invalid service token name [{name}]");
        var (id, (value, document)) = (ServiceTokens.IdPrefix + name, ServiceTokens.Create(name));
        return PutSecurityAsync(
            call,
            id,
            state => state.Security.ContainsKey(id)
                ? throw new RestError(409, "version_conflict_engine_exception", $"[{id}]: version conflict, document already exists")
                : document,
            _ => new { created = true, token = new { name, value } });
    }

    private Task<RestReply> DeleteTokenAsync(RestCall call)
    {
        RequireCaller(call);
        var id = ServiceTokens.IdPrefix + call["name"];
        return PutSecurityAsync(call, id, _ => null, existed => RestReply.Of(new { found = existed }, existed ? 200 : 404));
    }

    [GeneratedRegex(@"^[A-Za-z0-9-][A-Za-z0-9_-]{0,255}\z")]
    private static partial Regex TokenNamePattern { get; }
}
