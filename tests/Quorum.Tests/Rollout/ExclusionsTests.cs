using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Tests.Rollout;

/// <summary>Settings are written as <c>attribute=value</c>, separated by semicolons.</summary>
public sealed class ExclusionsTests
{
    private Dictionary<string, string> _apiSettings = [], _fileSettings = [];

    private Exclusions Current => new(_apiSettings, _fileSettings);

    [Theory]
    [InlineData("es-a?", false)]
    [InlineData("es-a", false)]
    [InlineData("es-a*a1", false)]
    [InlineData("*b*", false)]
    [InlineData("e*-*1", true)]
    [InlineData("*", true)]
    public void Pattern_OfAFilter_HasOnlyTheAsteriskAsAWildcard(string pattern, bool matches) =>
        Assert.Equal(matches, AllocationFilter.Matches(pattern, "es-a1"));

    [Theory]
    [InlineData("", "")]
    [InlineData("_name= old-* , x,x", "")]
    [InlineData("_name=;_ip=", "_ip=10.0.0.1")]
    [InlineData("_ip=10.0.0.1, 10.0.0.2,;rack=r1,r1;_name=x", "")]
    [InlineData("", "_ip=10.0.0.1;_name=x")]
    [InlineData("", "_name=a2,x")]
    [InlineData("_name=x;rack=r1", "_name=x;rack=r1")]
    public void Drain_BesideAnyExclusions_KeepsThemInEffectAndRestoresTheirText(string apiSettings, string fileSettings)
    {
        (_apiSettings, _fileSettings) = (Parse(apiSettings), Parse(fileSettings));

        Drain("a2", "b2");
        Drain("b2");
        Drain();

        Assert.Equal(Parse(apiSettings), _apiSettings);
    }

    [Theory]
    [InlineData("rack", "r1")]
    [InlineData("rack", "r2")]
    [InlineData("rack", null)]
    [InlineData("box", "b2")]
    [InlineData("row", "")]
    public void Exclusion_ThatTheTeamWritesDuringADrain_IsNoticedAndKept(string attribute, string? value)
    {
        (_apiSettings, _fileSettings) = (Parse("rack=r1"), Parse("box=b1"));
        Drain("a2");

        Store(Exclusions.Prefix + attribute, value);
        Assert.True(Current.NeedRepair);
        Drain("a2");
        Drain();

        Assert.Equal(value, _apiSettings.GetValueOrDefault(Exclusions.Prefix + attribute));
    }

    [Theory]
    [InlineData("_name=x,a2,a2.by-quorum", "_name=x", "")]
    [InlineData("_name=x,a2,a2.by-quorum;rack=r1", "", "_name=x;rack=r1")]
    public void Drain_ThatAnEarlierReleaseBegan_EndsWithTheTeamsExclusionsInEffect(string apiSettings, string fileSettings, string expected)
    {
        (_apiSettings, _fileSettings) = (Parse(apiSettings), Parse(fileSettings));

        Drain();

        Assert.Equal(Parse(expected), _apiSettings);
    }

    [Fact]
    public void Exclusions_WithoutADrain_AreWrittenOnlyIfForced()
    {
        _apiSettings = Parse("_name=x;rack=r1");

        Assert.False(Current.NeedRepair);
        Assert.Equal(2, Current.WritesFor(["x"], isForced: true).Count);
    }

    private void Drain(params string[] slots)
    {
        var foreignNames = Current.Names.Except(NodeNames.OwnNames(Current.Names).SelectMany(NodeNames.WithOwnerMarker));
        foreach (var write in Current.WritesFor([.. foreignNames, .. slots.SelectMany(NodeNames.WithOwnerMarker)]))
        {
            var before = EffectiveSettings();
            foreach (var (name, value) in write) Store(name, value);
            Assert.Empty(EffectiveSettings().Intersect(before));
        }

        Assert.Equal(slots, NodeNames.OwnNames(Current.Names));
        Assert.False(Current.NeedRepair);
    }

    private List<string> EffectiveSettings() =>
    [
        .. from setting in _apiSettings.UnionBy(_fileSettings, each => each.Key)
           where setting.Value.Length > 0
           select $"{setting.Key}={setting.Value.Replace(" ", "")}",
    ];

    private void Store(string name, string? value)
    {
        if (value is null) _apiSettings.Remove(name);
        else _apiSettings[name] = value;
    }

    private static Dictionary<string, string> Parse(string settings) => settings.Split(';', StringSplitOptions.RemoveEmptyEntries)
        .Select(setting => setting.Split('='))
        .ToDictionary(pair => Exclusions.Prefix + pair[0], pair => pair[1]);
}
