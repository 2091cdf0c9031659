using System.Text.Json.Nodes;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Features.Declarations.Indices;

public sealed class StoryTests : IndexScenario
{
    [Fact]
    public async Task Index_ThatIsChangedRebuiltDeletedAndRestored_KeepsEveryAcknowledgedWrite()
    {
        var writer = new BookWriter(Lab, await SearchAsync());
        Edit(Lab, file => file["mappings"]!["properties"]!["author"] = new JsonObject { ["type"] = "keyword" });
        AssertSays(await DeployAsync("Deploy", succeeds: true), $"update index {Alias}: {First}, in place");
        Assert.Equal(0, writer.Rejected);

        var rebuild = await ChangeTypeAsync(Lab);
        AssertSays(await DeployAsync("Deploy", succeeds: false), rebuild);
        Assert.Equal(0, writer.Rejected);

        await Lab.SendAsync("PUT", $"/{Alias}/_doc/odd?refresh=true", """{"year":"a secret year"}""");
        writer = new(Lab, await SearchAsync());
        var failed = await DeployAsync(rebuild, succeeds: false);
        AssertSays(failed, $"its rebuild was undone, and {First} is as it was: the copy ended with document_parsing_exception");
        Assert.DoesNotContain("a secret year", failed.Output);
        Assert.Equal([First], await VersionsAsync());
        Assert.NotEqual(0, writer.Rejected);

        await Lab.SendAsync("DELETE", $"/{Alias}/_doc/odd?refresh=true");
        writer = new(Lab, writer.Documents.Where(document => !document.StartsWith("odd ", StringComparison.Ordinal)));
        var rebuilt = await DeployAsync($"Deploy --allow {ConsentName.Matches(failed.Output)[^1]}", succeeds: true);
        Assert.Equal("integer", $"{(await MappingsAsync())["properties"]!["year"]!["type"]}");
        Assert.NotEqual(0, writer.Rejected);
        await Lab.RunPrintedAsync(rebuilt, "DELETE");
        Assert.Equal([await HolderAsync()], await VersionsAsync());

        await Lab.MustAsync("Snapshot");
        var saved = writer.Documents;
        AssertSays(await DeployAsync("Deploy", succeeds: true), "Unchanged");
        Assert.NotEqual(saved, writer.Documents);
        await Lab.SendAsync("DELETE", $"/{await HolderAsync()}");
        var refused = await MustFailAsync("Deploy", $"index {Alias} is missing");
        Assert.Empty(await VersionsAsync());

        await Lab.RunPrintedAsync(refused, "RestoreData");
        await RequireUsableAsync(saved);
        await Lab.MustAsync("Deploy");
        TestContext.Current.TestOutputHelper!.WriteLine(Lab.Transcript);

        async Task<LabRun> DeployAsync(string command, bool succeeds)
        {
            var acknowledged = writer.Acknowledged;
            var run = await writer.WhileAsync(() => Lab.RunAsync(command));
            Assert.True(run.Succeeded == succeeds, run.Output);
            Assert.True(writer.Acknowledged > acknowledged + 1, "the writer did not get through");
            Assert.Equal(writer.Documents, await SearchAsync());
            return run;
        }
    }
}
