using Quorum.Base.Cluster.Security;

namespace Quorum.Scenarios.Leftovers;

/// <summary>Tests behaviour of real nodes that the simulated nodes must share.</summary>
public sealed class SimulatedNodeFidelityTests : LabScenario
{
    [Theory]
    [InlineData("ilm")]
    [InlineData("slm")]
    public async Task Lifecycle_ThatWasStopped_StaysStoppedWhenTheEmbeddedAwsRestarts(string kind)
    {
        await Lab.SendAsync("POST", $"/_{kind}/stop");

        await Lab.RestoreAsync(await Lab.SaveAsync());

        Assert.Equal("STOPPED", $"{(await Lab.GetAsync($"/_{kind}/status"))["operation_mode"]}");
    }

    [Theory]
    [InlineData("a%2520b", "a%20b")]
    [InlineData("a%252Fb", "a%2Fb")]
    [InlineData("a%2Fb", "a/b")]
    public async Task Path_WithAnEscapedCharacter_IsDecodedOnce(string escaped, string id)
    {
        await Lab.CreateIndexAsync("notes");

        Assert.Contains($"\"_id\":\"{id}\"", await Lab.SendAsync("PUT", $"/notes/_doc/{escaped}", "{}"));
    }

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task FailureIndex_IsListedForARestrictedUserByItsNameButNotByTheSelector()
    {
        Lab.Set("ElasticsearchVersion", Lab.DefaultVersion);
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/_index_template/intake", """{"index_patterns":["intake"],"data_stream":{}}""");
        await Lab.SendAsync("PUT", "/_data_stream/intake");
        await Lab.SendAsync("POST", "/intake::failures/_rollover");

        var selected = await Lab.MustAsync("Curl", "/*::failures/_settings?expand_wildcards=all");
        var indices = await Lab.OnClusterAsync(async cluster =>
            await (await cluster.ClientAsync(ClusterUse.Deploy, Lab.Cancellation)).IndexSettingsAsync(Lab.Cancellation));

        Assert.DoesNotContain(".fs-intake", selected.Output);
        Assert.Contains(".fs-intake", await Lab.SendAsync("GET", "/*::failures/_settings?expand_wildcards=all"));
        Assert.Contains(indices, index => index.Name.StartsWith(".fs-intake", StringComparison.Ordinal));
    }
}
