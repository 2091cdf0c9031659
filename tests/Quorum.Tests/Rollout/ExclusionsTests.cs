using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Tests.Rollout;

/// <summary>Settings are written as <c>attribute=value</c>, separated by semicolons.</summary>
public sealed class ExclusionsTests
{
    private Dictionary<string, string> _given = [], _configured = [];

    private Exclusions Now => new(_given, _configured);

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
    public void Drain_BesideAnyExclusions_KeepsThemInEffectAndRestoresTheirText(string given, string configured)
    {
        (_given, _configured) = (Parse(given), Parse(configured));

        Drain("a2", "b2");
        Drain("b2");
        Drain();

        Assert.Equal(Parse(given), _given);
    }

    [Theory]
    [InlineData("rack", "r1")]
    [InlineData("rack", "r2")]
    [InlineData("rack", null)]
    [InlineData("box", "b2")]
    [InlineData("row", "")]
    public void Exclusion_ThatTheTeamWritesDuringADrain_IsNoticedAndKept(string attribute, string? value)
    {
        (_given, _configured) = (Parse("rack=r1"), Parse("box=b1"));
        Drain("a2");

        Store(Exclusions.Prefix + attribute, value);
        Assert.True(Now.NeedRepair);
        Drain("a2");
        Drain();

        Assert.Equal(value, _given.GetValueOrDefault(Exclusions.Prefix + attribute));
    }

    [Theory]
    [InlineData("_name=x,a2,a2.by-quorum", "_name=x", "")]
    [InlineData("_name=x,a2,a2.by-quorum;rack=r1", "", "_name=x;rack=r1")]
    public void Drain_ThatAnEarlierReleaseBegan_EndsWithTheTeamsExclusionsInEffect(string given, string configured, string left)
    {
        (_given, _configured) = (Parse(given), Parse(configured));

        Drain();

        Assert.Equal(Parse(left), _given);
    }

    [Fact]
    public void Exclusions_WithoutADrain_AreWrittenOnlyIfForced()
    {
        _given = Parse("_name=x;rack=r1");

        Assert.False(Now.NeedRepair);
        Assert.Equal(2, Now.WritesFor(["x"], isForced: true).Count);
    }

    private void Drain(params string[] slots)
    {
        var foreignNames = Now.Names.Except(RemovalMarks.OwnNames(Now.Names).SelectMany(RemovalMarks.Signed));
        foreach (var write in Now.WritesFor([.. foreignNames, .. slots.SelectMany(RemovalMarks.Signed)]))
        {
            var before = Effective();
            foreach (var (name, value) in write) Store(name, value);
            Assert.Empty(Effective().Intersect(before));
        }

        Assert.Equal(slots, RemovalMarks.OwnNames(Now.Names));
        Assert.False(Now.NeedRepair);
    }

    private List<string> Effective() =>
    [
        .. from setting in _given.UnionBy(_configured, each => each.Key)
           where setting.Value.Length > 0
           select $"{setting.Key}={setting.Value.Replace(" ", "")}",
    ];

    private void Store(string name, string? value)
    {
        if (value is null) _given.Remove(name);
        else _given[name] = value;
    }

    private static Dictionary<string, string> Parse(string settings) => settings.Split(';', StringSplitOptions.RemoveEmptyEntries)
        .Select(setting => setting.Split('='))
        .ToDictionary(pair => Exclusions.Prefix + pair[0], pair => pair[1]);
}
