using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Lifecycles;

namespace Quorum.Tests.Features.Snapshots;

/// <summary>Each index was created at the time 0, and is restored ten days later.</summary>
public sealed class HeldIndexResumeTests
{
    private const string DeletesSoon = """{"delete":{"min_age":"2h","actions":{"delete":{}}}}""";
    private const string RollsOverAndDeletes = """{"hot":{"actions":{"rollover":{}}},"delete":{"actions":{"delete":{}}}}""";

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(10);
    private static readonly LifecycleMark ManagedMark = new() { Policy = "logs" };

    [Fact]
    public void Index_WithoutAPolicy_LosesItsSavedProgress()
    {
        var held = CreateHeldIndex(LifecycleMark.Blank, phases: null, new("warm", "complete"));

        Assert.True(held.LosesProgress);
    }

    [Fact]
    public void FormerWriteIndex_WhosePolicyHasNoRollover_KeepsItsAgeFromItsCreation()
    {
        var held = CreateHeldIndex(ManagedMark, "{}", IlmProgress.None) with { Position = SeriesPosition.RolledOver };

        var settings = held.ResumeSettings();

        Assert.Null(settings[IlmSettings.OriginSetting]);
        Assert.Null(settings[IlmSettings.IndexingComplete]);
    }

    [Theory]
    [InlineData("{}", true, "5")]
    [InlineData(null, false, "5")]
    [InlineData(null, true, null)]
    public void Index_WhosePolicyBeginsAgain_KeepsItsDateUnlessItAwaitsARollover(string? phases, bool isWriteIndex, string? origin)
    {
        var mark = ManagedMark with { IsRecorded = true, RolloverAlias = "logs", Date = 5 };
        var position = isWriteIndex ? SeriesPosition.WriteIndex : SeriesPosition.Outside;
        var held = CreateHeldIndex(mark, phases, IlmProgress.None) with { Position = position };

        Assert.Equal(origin, (string?)held.ResumeSettings()[IlmSettings.OriginSetting]);
    }

    [Fact]
    public void Index_ThatResumesItsPolicy_IsNotJudgedByTheDateInItsName()
    {
        var progress = new IlmProgress("warm", "complete", Now.ToUnixTimeMilliseconds());

        var held = CreateHeldIndex(ManagedMark, DeletesSoon, progress, ("index.lifecycle.parse_origination_date", "true"));

        Assert.False(held.LosesPolicy);
    }

    [Fact]
    public void SkipSetting_OfTheHold_IsRemoved()
    {
        var settings = CreateHeldIndex(ManagedMark, "{}", IlmProgress.None, (IlmSettings.SkipSetting, "true")).ResumeSettings();

        Assert.True(settings.ContainsKey(IlmSettings.SkipSetting));
        Assert.Null(settings[IlmSettings.SkipSetting]);
    }

    [Fact]
    public void Index_ThatLosesItsPolicyBetweenPhases_KeepsItsRolloverSettings()
    {
        var progress = new IlmProgress("warm", "complete", Date: 0);
        var held = CreateHeldIndex(
            ManagedMark, DeletesSoon, progress, (IlmSettings.RolloverAlias, "logs"), (IlmSettings.IndexingComplete, "true"));

        var settings = held.ResumeSettings();

        Assert.True(held.LosesPolicy);
        Assert.Equal("logs", (string?)settings[IlmSettings.RolloverAlias]);
        Assert.Equal("true", (string?)settings[IlmSettings.IndexingComplete]);
    }

    [Fact]
    public void FormerWriteIndex_ThatLosesItsPolicy_IsNotNewlyMarkedAsComplete()
    {
        var held = CreateHeldIndex(ManagedMark, RollsOverAndDeletes, IlmProgress.None) with { Position = SeriesPosition.RolledOver };

        Assert.True(held.LosesPolicy);
        Assert.Null(held.ResumeSettings()[IlmSettings.IndexingComplete]);
    }

    [Fact]
    public void RecordedMark_AfterTheIndexHasLostItsSettings_StaysComplete()
    {
        var mark = ManagedMark with { IsRecorded = true, RolloverAlias = "logs", IsIndexingComplete = true, Origin = "5" };

        Assert.Equal(mark, CreateHeldIndex(mark, "{}", IlmProgress.None).Mark);
    }

    private static HeldIndex CreateHeldIndex(
        LifecycleMark mark, string? phases, IlmProgress progress, params (string Name, string Value)[] others)
    {
        var settings = others.ToDictionary();
        settings[LifecycleMark.Setting] = $"{mark}";
        settings["index.creation_date"] = "0";
        return new(new("logs-1970.01.01", settings), progress, Now) { Phases = phases is null ? null : JsonNode.Parse(phases) };
    }
}
