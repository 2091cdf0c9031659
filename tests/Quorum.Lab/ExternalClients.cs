using System.Text.Json.Nodes;

namespace Quorum.Testing;

/// <param name="Lost">The number of acknowledged documents that are missing from at least one shard copy.</param>
/// <param name="MasterOutages">The periods in which no node reported a master. Each master handover causes such a period.</param>
/// <param name="FewestVoters">The size of the smallest voting configuration that was observed.</param>
internal sealed record ClientObservations(
    int Acknowledged, int Lost, int Polls, int RedPolls, IReadOnlyList<TimeSpan> MasterOutages, int FewestVoters)
{
    public bool ShowsNoDisruption(int handovers) =>
        this is { Acknowledged: > 0, Lost: 0, Polls: > 0, RedPolls: 0, FewestVoters: >= 3 } && MasterOutages.Count <= handovers;

    public override string ToString() =>
        $"{Acknowledged} acknowledged writes, {Lost} lost; {Polls} polls, {RedPolls} red, at least {FewestVoters} voters, "
        + (MasterOutages is []
            ? "always a master"
            : $"no master for {string.Join(" and ", MasterOutages.Select(time => $"{time.TotalSeconds:0.0} s"))}");
}

/// <summary>Two clients that write documents and monitor health. They share no code with Quorum, and survive a killed runner.</summary>
internal sealed class ExternalClients(Lab lab, HttpClient http)
{
    private const int IndexCount = 4, CopiesPerShard = 2;
    private const string SettledHealthPath = "/_cluster/health?wait_for_status=green&wait_for_no_relocating_shards=true&timeout=90s";
    private const string MasterStatePath =
        "/_cluster/state/master_node,metadata?local=true&filter_path=master_node,metadata.cluster_coordination.last_committed_config";

    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(100);

    private readonly List<int> _acknowledged = [];
    private Uri? _lastRespondingNode;
    private int _lastDocumentId;

    private static string Index(int number) => $"outside-{number % IndexCount}";

    /// <summary>Writes and monitors during a change, then checks that every acknowledged document is in every shard copy.</summary>
    public async Task<ClientObservations> ObserveDuringAsync(Func<Task> change)
    {
        for (var number = 0; _lastDocumentId == 0 && number < IndexCount; number++)
            await RequireAsync(HttpMethod.Put, $"/{Index(number)}", new { settings = new { number_of_replicas = CopiesPerShard - 1 } });
        await RequireAsync(HttpMethod.Get, SettledHealthPath);
        var (before, changeTask) = (_acknowledged.Count, change());
        var watchTask = WatchAsync(changeTask);
        await Task.WhenAll(changeTask, watchTask, WriteAsync(changeTask));
        return await watchTask with { Acknowledged = _acknowledged.Count - before, Lost = await CountLostAsync() };
    }

    private async Task WriteAsync(Task change)
    {
        for (; !change.IsCompleted; await lab.Clock.Delay(RequestInterval, lab.Cancellation))
        {
            var id = ++_lastDocumentId;
            if (await RequestAsync(HttpMethod.Put, $"/{Index(id)}/_doc/{id}", new { id }) is not null) _acknowledged.Add(id);
        }
    }

    private async Task<ClientObservations> WatchAsync(Task change)
    {
        var (polls, redPolls, voters, masterOutages) = (0, 0, int.MaxValue, new List<TimeSpan>());
        DateTimeOffset? masterLostAt = null;
        for (; !change.IsCompleted; await lab.Clock.Delay(RequestInterval, lab.Cancellation))
        {
            if (await RequestAsync(HttpMethod.Get, MasterStatePath, requiredField: "master_node") is not { } state)
            {
                masterLostAt ??= lab.Clock.Now;
                continue;
            }
            EndMasterOutage();
            voters = Math.Min(voters, state["metadata"]!["cluster_coordination"]!["last_committed_config"]!.AsArray().Count);
            if ((string?)(await RequireAsync(HttpMethod.Get, "/_cluster/health"))["status"] == "red") redPolls++;
            polls++;
        }
        EndMasterOutage();
        return new(0, 0, polls, redPolls, masterOutages, voters);

        void EndMasterOutage()
        {
            if (masterLostAt is { } since) masterOutages.Add(lab.Clock.Now - since);
            masterLostAt = null;
        }
    }

    private async Task<int> CountLostAsync()
    {
        await RequireAsync(HttpMethod.Get, SettledHealthPath);
        var found = new List<int>();
        foreach (var copy in (await RequireAsync(HttpMethod.Get, "/_cat/shards?format=json&h=index,id")).AsArray())
        {
            var ids = _acknowledged.Where(id => Index(id) == (string?)copy!["index"]).Select(id => $"{id}").ToList();
            if (ids.Count == 0) continue;
            var read = await RequireAsync(HttpMethod.Post, $"/{copy!["index"]}/_mget?preference=_only_nodes:{copy["id"]}", new { ids });
            found.AddRange(read["docs"]!.AsArray().Select(document => (int?)document!["_source"]?["id"]).OfType<int>());
        }
        return _acknowledged.Count - found.CountBy(id => id).Count(document => document.Value == CopiesPerShard);
    }

    private async Task<JsonNode> RequireAsync(HttpMethod method, string path, object? body = null) =>
        await RequestAsync(method, path, body) ?? throw new InvalidOperationException($"no node answers {method} {path}");

    /// <returns>The first successful response from any node, or null if all nodes fail.</returns>
    private async Task<JsonNode?> RequestAsync(HttpMethod method, string path, object? body = null, string? requiredField = null)
    {
        if (_lastRespondingNode is { } known && await TryAsync(known) is { } answer) return answer;

        // Look the nodes up again, because slots may have been added or removed.
        foreach (var node in (await lab.ClientAsync()).Nodes)
        {
            if (await TryAsync(node) is not { } nodeResponse) continue;
            _lastRespondingNode = node;
            return nodeResponse;
        }
        return null;

        async Task<JsonNode?> TryAsync(Uri node)
        {
            try
            {
                using var request = new HttpRequestMessage(method, new Uri(node, path));
                if (body is not null) request.Content = JsonContent.Create(body);
                using var response = await http.SendAsync(request);
                var json = response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<JsonNode>() : null;
                return requiredField is null || json?[requiredField] is not null ? json : null;
            }
            catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
            {
                return null;
            }
        }
    }
}
