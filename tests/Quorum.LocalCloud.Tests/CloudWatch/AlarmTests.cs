using System.Text.Json.Nodes;
using Quorum.Infra;
using Quorum.LocalCloud.CloudWatch;

namespace Quorum.LocalCloud.Tests.CloudWatch;

public sealed class AlarmTests
{
    /// <summary>As many reports as an alarm looks back at most.</summary>
    private const int Long = 36;

    private const string Credits = "CPUSurplusCreditBalance", RootDisk = "RootDiskUsedPercent";

    /// <summary>By metric: a value of a good day, and one that somebody must hear of.</summary>
    private static readonly Dictionary<string, (double Good, double Bad)> Days = new()
    {
        ["ClusterStatus"] = (0, 2),
        ["UnassignedShards"] = (0, 1),
        ["MasterChanges"] = (0, 1),
        ["SnapshotAgeHours"] = (20, 27),
        ["GroupInServiceInstances"] = (1, 0),
        ["DiskUsedPercent"] = (70, 81),
        ["HeapUsedPercent"] = (75, 90),
        ["RejectedRequests"] = (0, 1),
        ["TaskStarts"] = (0, 1),
        ["CertificateDays"] = (90, 29),
        [Credits] = (10, 61),
        [RootDisk] = (70, 81),
    };

    [Fact]
    public async Task Judge_EveryAlarmOfTheInfrastructure_FiresAndClears()
    {
        var config = new InfraConfig
        {
            ClusterName = "quorum-test",
            Region = "eu-west-1",
            AccountId = "000000000000",
            InstanceType = "t3.medium",
        };
        var alarms = JsonNode.Parse(await GraphExport.ExportAsync(config, "dev"))!["resources"]!.AsArray()
            .Where(resource => $"{resource!["type"]}" == "aws:cloudwatch/metricAlarm:MetricAlarm")
            .Select(resource => resource!["inputs"]!.AsObject())
            .Select(inputs => (Metric: $"{inputs["metricName"]}", Alarm: Alarm.Read($"{inputs["name"]}", inputs))).ToList();
        Assert.Equal(Days.Keys.Order(StringComparer.Ordinal), alarms.Select(each => each.Metric).Distinct().Order(StringComparer.Ordinal));
        Assert.All(alarms, each =>
        {
            var (good, bad) = (Reports(each.Alarm, Days[each.Metric].Good), Reports(each.Alarm, Days[each.Metric].Bad));
            Assert.Equal("OK", each.Alarm.Judge(good));
            Assert.Equal("ALARM", each.Alarm.Judge([.. good, .. bad]));
            Assert.Equal("OK", each.Alarm.Judge([.. bad, .. good]));
            // EC2 tells the credits late, and older instances do not tell the root disk; whoever else is silent is in trouble.
            Assert.Equal(each.Metric is Credits or RootDisk ? "INSUFFICIENT_DATA" : "ALARM", each.Alarm.Judge([]));
        });
    }

    private static IReadOnlyList<IReadOnlyDictionary<string, double>> Reports(Alarm alarm, double value) =>
        [.. Enumerable.Repeat(new Dictionary<string, double> { [alarm.Metric] = value }, Long)];
}
