using System.Text.Json.Nodes;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>An alias or a data stream with a policy of the same name. It has one full index, and a write index.</summary>
internal sealed class ManagedSeries(Lab lab, string name, bool isStream = false)
{
    public const int Documents = Ilm.Documents + WriteIndexDocuments;

    private const int WriteIndexDocuments = 7;
    private const string HotPhase = """ "hot":{"actions":{"rollover":{"max_docs":20}}} """;

    private readonly Ilm _ilm = new(lab);

    public string Name => name;

    /// <summary>The name with which the full index was created.</summary>
    public string FirstIndex { get; private set; } = "";

    public string WriteIndex { get; private set; } = "";

    public int Shards { get; init; } = 2;

    public int Replicas { get; init; }

    public Task SetLaterPhasesAsync(params string[] phases) => _ilm.PutPolicyAsync(name, [HotPhase, .. phases]);

    public async Task BeginAsync()
    {
        await CreateAsync();
        await RollOverAsync();
    }

    public async Task CreateAsync()
    {
        await SetLaterPhasesAsync();
        var settings = new JsonObject { ["number_of_shards"] = Shards, ["number_of_replicas"] = Replicas, ["lifecycle.name"] = name };

        // Keep the shards apart, so that a shrink has to move one.
        if (Replicas == 0) settings["routing.allocation.total_shards_per_node"] = 1;

        var template = new JsonObject
        {
            ["index_patterns"] = isStream ? name : $"{name}-*",
            ["template"] = new JsonObject { ["settings"] = settings },
        };
        if (isStream) template["data_stream"] = new JsonObject();
        else settings["lifecycle.rollover_alias"] = name;

        await lab.SendAsync("PUT", $"/_index_template/{name}", $"{template}");
        if (!isStream) await lab.SendAsync("PUT", $"/{name}-000001", $$"""{"aliases":{"{{name}}":{"is_write_index":true} } }""");
        FirstIndex = await _ilm.WriteAsync(name, Ilm.Documents);
    }

    public async Task RollOverAsync()
    {
        await _ilm.PollOftenAsync();
        await _ilm.UntilStepAsync(FirstIndex, "hot/complete");
        WriteIndex = await _ilm.WriteAsync(name, WriteIndexDocuments);
    }

    /// <returns>The name of the shrunken index.</returns>
    public async Task<string> ShrinkAsync()
    {
        await SetLaterPhasesAsync(Ilm.ShrinkPhase);
        await _ilm.UntilStepAsync(FirstIndex, "warm/complete");
        return $"{(await _ilm.ExplainAsync(FirstIndex))!["index"]}";
    }

    /// <summary>Fills the write index, and waits until ILM has rolled it over. The policy loses its later phases.</summary>
    public async Task RequireRolloverAsync()
    {
        Assert.Equal(name, await _ilm.PolicyOfAsync(WriteIndex));
        await SetLaterPhasesAsync();
        Assert.Equal(WriteIndex, await _ilm.WriteAsync(name, Ilm.Documents - WriteIndexDocuments));
        await _ilm.UntilStepAsync(WriteIndex, "hot/complete");
        Assert.NotEqual(WriteIndex, await _ilm.WriteAsync(name, 1));
    }
}
