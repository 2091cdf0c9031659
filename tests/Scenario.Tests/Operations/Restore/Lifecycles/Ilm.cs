using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Choice;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>Controls and observes ILM on real or simulated nodes.</summary>
internal sealed class Ilm(Lab lab)
{
    public const string LeasesStep = "wait-for-shard-history-leases";
    public const string ShrinkPhase = """ "warm":{"actions":{"shrink":{"number_of_shards":1}}} """;
    public const int Documents = 20;

    /// <summary>Ends a wait that can never succeed, with a message that shows the step of every index.</summary>
    private const int MaxPolls = 150;

    public static string DeletePhase(string minAge) => $$$""" "delete":{"min_age":"{{{minAge}}}","actions":{"delete":{}} } """;

    public static string Policy(params string[] phases) => $$"""{"policy":{"phases":{ {{string.Join(',', phases)}} } } }""";

    public Task PutPolicyAsync(string name, params string[] phases) => lab.SendAsync("PUT", $"/_ilm/policy/{name}", Policy(phases));

    public Task PollOftenAsync() => SetAsync("indices.lifecycle.poll_interval", "1s");

    /// <summary>Lets each index proceed only to the next step that needs a poll.</summary>
    public Task PausePollsAsync() => SetAsync("indices.lifecycle.poll_interval", "1d");

    public Task SetAllocationAsync(string? mode) => SetAsync("cluster.routing.allocation.enable", mode);

    /// <summary>Waits until ILM has deleted three indices in turn. Each needs a poll, so this also proves that ILM runs.</summary>
    public async Task WaitForThreePollsAsync()
    {
        await PollOftenAsync();
        await PutPolicyAsync("sentinel", DeletePhase("0ms"));
        for (var poll = 0; poll < 3; poll++)
        {
            const string settings = """{"settings":{"lifecycle.name":"sentinel","number_of_replicas":0}}""";
            await lab.SendAsync("PUT", "/sentinel", settings);
            await UntilDeletedAsync("sentinel");
        }
    }

    /// <summary>Takes a snapshot that catches new indices in their delete phase, and lets ILM delete them.</summary>
    public async Task CreateSnapshotAndExpireAsync(string policy, params string[] indices)
    {
        await PausePollsAsync();
        await PutPolicyAsync(policy, DeletePhase("0ms"));
        foreach (var index in indices)
        {
            await lab.SendAsync("PUT", $"/{index}", $$"""{"settings":{"lifecycle.name":"{{policy}}"} }""");
            await WriteAsync(index, Documents);
        }

        await SnapshotAndDeleteAsync(indices);
    }

    public async Task SnapshotAndDeleteAsync(params string[] expired)
    {
        foreach (var index in expired) await UntilStepAsync(index, $"delete/{LeasesStep}");
        await lab.MustAsync("Snapshot");
        await PollOftenAsync();
        foreach (var index in expired) await UntilDeletedAsync(index);
        await PausePollsAsync();
    }

    /// <returns>The index that took the documents.</returns>
    public async Task<string> WriteAsync(string target, int count)
    {
        var lines = Enumerable.Repeat("{\"create\":{}}\n{\"@timestamp\":\"2027-01-31\"}\n", count);
        var response = JsonNode.Parse(await lab.SendAsync("POST", $"/{target}/_bulk?refresh=true", string.Concat(lines)))!;
        Assert.False((bool)response["errors"]!, $"{response["items"]![0]}");
        return $"{response["items"]![0]!["create"]!["_index"]}";
    }

    /// <summary>Returns what <c>_ilm/explain</c> says of an index, or of the shrunken index that has replaced it.</summary>
    public async Task<JsonNode?> ExplainAsync(string index)
    {
        var all = await ExplainAllAsync();
        return all[index] ?? all.FirstOrDefault(each => each.Key.StartsWith("shrink-") && each.Key.EndsWith($"-{index}")).Value;
    }

    public async Task<string> ModeAsync() => $"{(await lab.GetAsync("/_ilm/status"))["operation_mode"]}";

    public async Task<string?> PolicyOfAsync(string index) => (string?)(await ExplainAsync(index))!["policy"];

    public async Task<long> LifecycleDateAsync(string index) => (long)(await ExplainAsync(index))!["lifecycle_date_millis"]!;

    /// <param name="step">A phase and a step, such as <c>warm/complete</c>.</param>
    public Task UntilStepAsync(string index, string step) => UntilAsync(
        $"{index} is not at {step}", async () => await ExplainAsync(index) is { } node && $"{node["phase"]}/{node["step"]}" == step);

    public Task UntilDeletedAsync(string index) =>
        UntilAsync($"{index} still exists", async () => (await ExplainAllAsync())[index] is null);

    public Task UntilGreenAsync() =>
        UntilAsync("the cluster is not green", async () => $"{(await lab.GetAsync("/_cluster/health"))["status"]}" == "green");

    public async Task DeleteAllDataAsync()
    {
        var client = await lab.ClientAsync();
        var streams = await client.DataStreamsAsync(default);
        foreach (var stream in streams.Keys.Where(RestoreSelection.IsUserData)) await lab.SendAsync("DELETE", $"/_data_stream/{stream}");

        var indices = (await client.IndexSettingsAsync(default)).Select(index => index.Name).Where(RestoreSelection.IsUserData).ToList();
        if (indices.Count > 0) await lab.SendAsync("DELETE", $"/{string.Join(',', indices)}?ignore_unavailable=true");
    }

    private async Task UntilAsync(string failure, Func<Task<bool>> condition)
    {
        for (var poll = 0; poll < MaxPolls; poll++)
        {
            if (await condition()) return;
            await lab.PauseAsync();
        }

        var steps = (await ExplainAllAsync()).Select(each => $"{each.Key} {each.Value!["step"]} {each.Value["step_info"]?.ToJsonString()}");
        Assert.Fail($"{failure}:\n{string.Join('\n', steps)}");
    }

    private async Task<JsonObject> ExplainAllAsync()
    {
        try
        {
            return (await lab.GetAsync("/*/_ilm/explain?expand_wildcards=all"))["indices"]!.AsObject();
        }
        catch (ElasticsearchException failure) when (failure.Type == "index_not_found_exception")
        {
            // Security replaces the wildcard with names, and ILM has deleted one of them before the master got the request.
            return await ExplainAllAsync();
        }
    }

    private Task SetAsync(string setting, string? value) =>
        lab.SendAsync("PUT", "/_cluster/settings", $"{new JsonObject { ["persistent"] = new JsonObject { [setting] = value } }}");
}
