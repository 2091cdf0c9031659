using System.Text;
using System.Text.Json.Nodes;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Seeds;

/// <summary>
/// Sends requests to one node as <c>elastic</c>. It bypasses Quorum's client, so that a bug in that client cannot affect the test's checks.
/// </summary>
internal sealed class PlainClient(HttpClient http, Lab lab) : IDisposable
{
    public bool IsReal => lab.IsReal;

    /// <param name="slotIndex">The slot's position in the cluster's list of slots.</param>
    public static async Task<PlainClient> OpenAsync(Lab lab, int slotIndex) => new(await lab.HttpAsync(slotIndex), lab);

    public async Task<(bool IsSuccess, string Text)> TrySendAsync(string method, string path, string? body)
    {
        using var request = new HttpRequestMessage(new(method), path);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");

        using var answer = await http.SendAsync(request, lab.Cancellation);
        return (answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(lab.Cancellation));
    }

    /// <summary>Sends a request that must succeed.</summary>
    public async Task<JsonNode> SendAsync(string method, string path, string? body = null)
    {
        var (isSuccess, text) = await TrySendAsync(method, path, body);
        Require(isSuccess, $"{method} {path}: {text}");
        return JsonNode.Parse(text)!;
    }

    public Task<JsonNode> SendAsync(string method, string path, JsonObject body) =>
        SendAsync(method, path, body.ToJsonString());

    public Task<JsonNode> GetAsync(string path) => SendAsync("GET", path);

    public Task UntilGreenAsync() =>
        GetAsync("/_cluster/health?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=90s");

    /// <summary>Returns the matching indices with their status, <c>open</c> or <c>close</c>.</summary>
    /// <param name="nameFragment">Text that the index name must contain.</param>
    public async Task<Dictionary<string, string>> IndexStatesAsync(string nameFragment)
    {
        var rows = await GetAsync("/_cat/indices?format=json&h=index,status&expand_wildcards=all");
        return rows.AsArray().Where(row => $"{row!["index"]}".Contains(nameFragment, StringComparison.Ordinal))
            .ToDictionary(row => $"{row!["index"]}", row => $"{row!["status"]}");
    }

    /// <summary>Returns the shards that have no primary, in the form <c>books[0]</c>.</summary>
    public async Task<List<string>> LostShardsAsync()
    {
        var rows = await GetAsync("/_cat/shards?format=json&h=index,shard,prirep,state");
        var lost = rows.AsArray().Where(row => $"{row!["prirep"]} {row["state"]}" == "p UNASSIGNED");
        return [.. lost.Select(row => $"{row!["index"]}[{row["shard"]}]").Order(StringComparer.Ordinal)];
    }

    public void Dispose() => http.Dispose();
}
