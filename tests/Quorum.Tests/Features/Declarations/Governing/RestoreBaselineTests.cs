using System.Text.Json.Nodes;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Governing;
using Quorum.Features.Retentions;

namespace Quorum.Tests.Features.Declarations.Governing;

/// <summary>A restore writes a shorter retention only if its record shows that the cluster had that retention before.</summary>
public sealed class RestoreBaselineTests
{
    private const string Folder = "f01de4";

    private static readonly Id Policy = new(Kind.Ilm, "keep"), Template = new(Kind.Template, "events");

    [Fact]
    public void Cut_ThatWasInEffectBeforeTheRestore_IsWritten() =>
        Assert.Equal(Ruling.Write, new RestoreBaseline(Folder, Folder).Decide(CutBy(Policy)).Ruling);

    [Theory]
    [InlineData(null)]
    [InlineData("07be20")]
    public void Cut_WithoutABaselineForThisFolder_IsWithheld(string? text) =>
        Assert.Equal(Ruling.Withhold, new RestoreBaseline(text, Folder).Decide(CutBy(Policy)).Ruling);

    /// <summary>The marks are in the records of unfinished restores, so this test also holds their format.</summary>
    [Theory]
    [InlineData("True")]
    [InlineData("False")]
    public void Cut_WithOneCauseThatNeededAConsentBefore_IsWithheld(string wasNew)
    {
        var mark = JsonTree.Hash($"lifecycle policy keep {wasNew}")[..6];
        var baseline = new RestoreBaseline($"{Folder} {mark}", Folder);

        Assert.Equal(Ruling.Withhold, baseline.Decide(CutBy(Template, Policy)).Ruling);
        Assert.Equal(Ruling.Write, baseline.Decide(CutBy(Template)).Ruling);
    }

    [Fact]
    public void Cut_OfAStream_LeavesTheStreamAndTheSettingsButNotTheTemplate()
    {
        Id[] ofStreams = [new(Kind.StreamLifecycle, "events-live"), new(Kind.Setting, "data_streams.lifecycle.retention.max")];

        var decided = new RestoreBaseline(Folder, Folder).Decide(CutBy([Template, .. ofStreams]));

        Assert.Equal(Ruling.Leave, decided.Ruling);
        Assert.Equal(ofStreams, decided.Causes.Select(cause => cause.Id));
    }

    private static Finding CutBy(params Id[] causes) => new(
        new("cut", "a retention", RetentionTerms.None, new([new(RetentionTerms.DeleteAge, "7d")])),
        [.. causes.Select(id => new Change(Verb.Update, id, new(id, new JsonObject()), Stored: null, LastApplied: null))]);
}
