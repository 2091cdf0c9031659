using Quorum.Base.Stack.Graph;

namespace Infra.Tests.Graph;

public sealed class FirstWeekGraphTests
{
    /// <summary>Checks that the test alarm notifies exactly the same topics as every other alarm.</summary>
    [Fact]
    public async Task Alarms_WithMailsAndATeamsTopic_AllNotifyBoth()
    {
        var graph = await Configs.Full.GraphAsync();
        var createdTopic = Assert.Single(graph.OfType("aws:sns/topicSubscription:TopicSubscription")).Text("topic");
        var alarms = graph.OfType("aws:cloudwatch/metricAlarm:MetricAlarm").ToList();

        Assert.Contains(alarms, alarm => alarm.Text("name") == "quorum-test/test");
        Assert.All(alarms, alarm => Assert.Equal([Configs.Full.AlarmTopicArn, createdTopic!], alarm.Texts("alarmActions")));
    }

    [Fact]
    public async Task Address_PutBeforeTheOthers_AddsOnlyItsSubscription()
    {
        var configWithExtraEmail = Configs.Full with { AlarmEmails = ["ann@example.org", .. Configs.Full.AlarmEmails] };

        var diff = GraphDiff.Between(await Configs.Full.GraphAsync(), await configWithExtraEmail.GraphAsync());

        Assert.Equal("ann@example.org", Assert.Single(diff.Added).Text("endpoint"));
        Assert.Equal((0, 0), (diff.Changed.Count, diff.Removed.Count));
    }

    [Theory]
    [InlineData(",")]
    [InlineData("+")]
    [InlineData(" ")]
    [InlineData(", ")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Addresses_WithPlusSigns_AreNotSplit(string separator)
    {
        string[] addresses = ["ops+search@example.org", "a+b+c@example.org", "ann@example.org"];

        var settings = Configs.Local(".").WithInfraOptions($"alarmEmails={string.Join(separator, addresses)}");

        Assert.Equal(addresses, settings.Infra.AlarmEmails);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ReindexFrom_OneHost_OpensThatHostAndPortToTheSlotsAlone()
    {
        var reindexConfig = Configs.Full with { ReindexFrom = "10.7.0.15:9201" };

        var diff = GraphDiff.Between(await Configs.Full.GraphAsync(), await reindexConfig.GraphAsync());

        var rule = Assert.Single(diff.Added);
        Assert.EndsWith("SecurityGroupEgressRule", rule.Type);
        Assert.Equal(("sg-slots-id", "10.7.0.15/32"), (rule.Text("securityGroupId"), rule.Text("cidrIpv4")));
        Assert.Equal((9201, 9201), (rule.Number("fromPort"), rule.Number("toPort")));
        Assert.Empty(diff.Changed);
    }

    [Fact]
    public void ReindexFrom_AUrlWithALogin_IsRefusedWithoutShowingIt()
    {
        var problem = Assert.Single((Configs.Small with { ReindexFrom = "https://ann:sesame@10.7.0.15:9200" }).Validate());

        Assert.DoesNotContain("sesame", $"{problem}");
    }
}
