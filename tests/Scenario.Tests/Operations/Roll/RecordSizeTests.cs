namespace Quorum.Scenarios.Operations.Roll;

/// <summary>A command's progress record must fit into an SSM parameter, however much work the command has.</summary>
public sealed class RecordSizeTests : LabScenario
{
    /// <summary>The snapshots have very long names, which in total take as much space as about 90 names from an SLM policy.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Restore_FromManySnapshots_BringsEveryIndexBack()
    {
        var indices = Enumerable.Range(10, 20).Select(day => $"logs-{day}").ToList();
        foreach (var index in indices)
        {
            await Lab.SendAsync("PUT", $"/{index}/_doc/1?refresh=true", "{}");
            await Lab.SendAsync(
                "PUT",
                $"/_snapshot/quorum/{index.PadRight(220, 'x')}?wait_for_completion=true",
                $$"""{"indices":"{{index}}","include_global_state":false}""");
            await Lab.SendAsync("DELETE", $"/{index}");
        }

        await Lab.MustAsync($"RestoreData --restore-indices {string.Join('+', indices)}");

        Assert.Equal(indices.Count, await (await Lab.ClientAsync()).CountAsync("logs-*", Lab.Cancellation));
    }
}
