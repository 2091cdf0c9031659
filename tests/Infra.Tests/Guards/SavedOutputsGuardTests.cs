using System.Text.Json;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;

namespace Infra.Tests.Guards;

public sealed class SavedOutputsGuardTests
{
    [Theory]
    [InlineData("1.3.9", true)]
    [InlineData("1.4.0", false)]
    public void SavedTag_IsOfOthersOnlyAfterAnOldRelease(string release, bool isForeign)
    {
        var tagged = Stack.Resource(AwsTypes.Role, "tagged", "'tags':{'quorum:cluster':'own','team':'shop'}");
        var plain = Stack.Resource(AwsTypes.Role, "plain", "'tags':{'quorum:cluster':'own'}");
        var stack = Stack.Of(tagged, plain) with { Outputs = JsonElement.Parse($$"""{"{{QuorumRelease.OutputName}}":"{{release}}"}""") };
        var plan = new StackPlan([], 0, false, []) { RemovedTags = [(tagged.Urn, "team")] };

        Assert.Equal(isForeign, SavedTags.ForeignKeys(stack, plan, Configs.Small).Contains("team"));
    }

    [Fact]
    public void Stack_WithAVolumeButNoOutputs_NeedsNoKmsKey()
    {
        var stack = Stack.Of(Stack.Resource(AwsTypes.Volume, "es-a1-data")) with { Outputs = JsonElement.Parse("null") };

        Assert.Null(Record.Exception(() => FixedOptions.RequireKmsKeyKept(stack, Configs.Small)));
    }
}
