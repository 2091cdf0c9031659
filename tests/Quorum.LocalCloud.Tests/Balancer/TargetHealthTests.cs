using Quorum.LocalCloud.Balancer;

namespace Quorum.LocalCloud.Tests.Balancer;

public sealed class TargetHealthTests
{
    private static readonly DateTimeOffset Registered = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>One health check in ten seconds, from the end of the registration on; then what became of the target.</summary>
    [Theory]
    [InlineData("+", 0, false)]
    [InlineData("++", 0, true)]
    [InlineData("+-+", 0, false)]
    [InlineData("++-", 0, true)]
    [InlineData("++-+-", 0, true)]
    [InlineData("++--", 0, true)] // unhealthy, and still gets connections
    [InlineData("++--", 39, true)]
    [InlineData("++--", 41, false)]
    [InlineData("++--++", 41, true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Connections_AfterHealthChecks_FollowLate(string checks, int secondsLater, bool getsConnections)
    {
        var (health, now) = (new TargetHealth(Registered, threshold: 2), Registered + TargetHealth.Registration);
        foreach (var check in checks) health.Check(check == '+', now += TimeSpan.FromSeconds(10));
        Assert.Equal(getsConnections, health.GetsConnections(now + TimeSpan.FromSeconds(secondsLater)));
    }

    [Fact]
    public void Connections_WhileItIsBeingRegistered_NoneWhateverItAnswers()
    {
        var health = new TargetHealth(Registered, threshold: 2);
        for (var seconds = 0; seconds < 120; seconds += 10) health.Check(true, Registered.AddSeconds(seconds));
        Assert.False(health.GetsConnections(Registered.AddSeconds(119)));
    }
}
