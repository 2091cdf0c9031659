using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Lifecycles;

namespace Quorum.Tests.Features.Snapshots;

/// <summary>Tests the decisions about a restored index, including those for actions that no test node can run.</summary>
public sealed class HeldIndexTests
{
    private const string Phases = """
        {"hot":{"actions":{"rollover":{"max_docs":9}}},"warm":{"actions":{"downsample":{"fixed_interval":"1h"}}},
         "delete":{"min_age":"30d","actions":{"delete":{}}}}
        """;

    private static readonly DateTimeOffset Now = new(2027, 1, 31, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("cpu-1", "warm", "complete", false, false)]
    [InlineData("cpu-1", "warm", "downsample", true, false)]
    [InlineData("cpu-1", "delete", "complete", true, false)]
    [InlineData("cpu-1", "new", "complete", true, false)]
    [InlineData("downsample-1d-cpu-1", "warm", "complete", false, false)]
    [InlineData("downsample-1d-cpu-1", "cold", "migrate", true, true)]
    public void SavedStep_IsResumed_OnlyBetweenPhases(string name, string phase, string action, bool losesProgress, bool losesPolicy)
    {
        var index = CreateHeldIndex(name, new(phase, action, DaysAgo(2)));

        Assert.Equal((losesProgress, losesPolicy), (index.LosesProgress, index.LosesPolicy));
    }

    [Theory]
    [InlineData("rollover", 3)]
    [InlineData("shrink", 5)]
    public void Age_InTheHotPhase_CountsFromTheRolloverUntilIlmHasItsOwnDate(string action, int days)
    {
        var index = CreateHeldIndex("cpu-1", new("hot", action, DaysAgo(5), RolledOverAt: DaysAgo(3)));

        Assert.Equal($"{DaysAgo(days)}", $"{index.ResumeSettings()[IlmSettings.OriginSetting]}");
    }

    [Theory]
    [InlineData("rollover")]
    [InlineData("complete")]
    public void WriteIndex_OlderThanTheRetention_BeginsAgainWithoutADate(string action)
    {
        var index = CreateHeldIndex("cpu-1", new("hot", action, DaysAgo(40))) with { Position = SeriesPosition.WriteIndex };

        Assert.Equal((true, false), (index.LosesProgress, index.LosesPolicy));
        Assert.Null(index.ResumeSettings()[IlmSettings.OriginSetting]);
        Assert.Null(index.ResumeSettings()[IlmSettings.IndexingComplete]);
    }

    [Theory]
    [InlineData("cpu-2027.01.01-000001", "true", true)]
    [InlineData("cpu-2027.01.02-000001", "true", false)]
    [InlineData("cpu-2027.01.01-000001", "false", false)]
    public void DateInTheName_IfIlmWillParseIt_DecidesTheAge(string name, string parsesDate, bool isExpired) =>
        Assert.Equal(
            isExpired, CreateHeldIndex(name, IlmProgress.None, ("index.lifecycle.parse_origination_date", parsesDate)).LosesPolicy);

    [Fact]
    public void Skip_ThatTheTeamHadSet_Stays()
    {
        var index = CreateHeldIndex("cpu-1", IlmProgress.None, (LifecycleMark.Setting, $"{new LifecycleMark { KeepsSkip = true }}"));

        Assert.Equal("true", $"{index.ResumeSettings()[IlmSettings.SkipSetting]}");
    }

    [Theory]
    [InlineData("not base64!")]
    [InlineData("abcd")]
    public void Mark_ThatIsDamaged_StillLetsTheIndexBeJudged(string mark) =>
        Assert.True(CreateHeldIndex("cpu-1", new("warm", "complete", DaysAgo(40)), (LifecycleMark.Setting, mark)).LosesPolicy);

    private static long DaysAgo(int days) => Now.AddDays(-days).ToUnixTimeMilliseconds();

    private static HeldIndex CreateHeldIndex(string name, IlmProgress progress, params (string, string)[] extraSettings)
    {
        var settings = extraSettings.ToDictionary();
        settings[IlmSettings.PolicySetting] = "metrics";
        settings["index.creation_date"] = $"{DaysAgo(50)}";
        return new(new(name, settings), progress, Now)
        {
            Phases = JsonNode.Parse(Phases),
            Position = SeriesPosition.RolledOver,
            IsInStream = true,
        };
    }
}
