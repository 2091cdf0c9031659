using Pulumi.Automation;
using Pulumi.Automation.Events;

namespace Infra.Tests.Automation;

/// <summary>
/// These tests run with both Pulumi.Automation and its stand-in, to verify that both parse engine events in the same way.
/// </summary>
public sealed class EngineEventTests : PulumiTest
{
    [Theory]
    [InlineData("""{"resourcePreEvent":{"metadata":{"old":{"outputs":{}}}}}""")]
    [InlineData("""{"resOutputsEvent":{"metadata":{"new":{"inputs":{}}}}}""")]
    [InlineData("""{"resOpFailedEvent":{"metadata":{"new":{"inputs":null,"outputs":{}}}}}""")]
    [InlineData("""{"resourcePreEvent":{"metadata":{"old":{"Inputs":{},"Outputs":{}}}}}""")]
    [InlineData("""{"preludeEvent":{}}""")]
    public Task Event_WithoutARequiredMap_IsRefused(string line) => Assert.ThrowsAsync<ArgumentNullException>(() => ReadAsync(line));

    [Theory]
    [InlineData("""{"resourcePreEvent":{}}""")]
    [InlineData("""{"resOutputsEvent":{}}""")]
    [InlineData("""{"resOpFailedEvent":{}}""")]
    public Task Step_WithoutMetadata_IsRefused(string line) => Assert.ThrowsAsync<NullReferenceException>(() => ReadAsync(line));

    [Theory]
    [InlineData("create-replacement", OperationType.CreateReplacement)]
    [InlineData("discard", OperationType.ReadDiscard)]
    [InlineData("createreplacement", OperationType.Unknown)]
    [InlineData("Create", OperationType.Unknown)]
    public async Task Operation_OfAStep_IsKnownOnlyInTheEnginesSpelling(string word, OperationType expected)
    {
        var engineEvent = await ReadAsync($$"""{"resourcePreEvent":{"metadata":{"op":"{{word}}"} } }""");

        Assert.Equal(expected, engineEvent.ResourcePreEvent!.Metadata.Op);
    }

    private async Task<EngineEvent> ReadAsync(string line)
    {
        pulumi.Answer("preview", FakePulumi.Log(line) + FakePulumi.Events("{}"));
        using var stack = await LocalWorkspace.SelectStackAsync(new LocalProgramArgs("prod", pulumi.Root), CancellationToken.None);
        var events = new List<EngineEvent>();
        await stack.PreviewAsync(new() { OnEvent = events.Add }, CancellationToken.None);
        return events[0];
    }
}
