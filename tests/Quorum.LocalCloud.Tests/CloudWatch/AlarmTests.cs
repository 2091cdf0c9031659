using System.Text.Json.Nodes;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.CloudWatch;

namespace Quorum.LocalCloud.Tests.CloudWatch;

public sealed class AlarmTests
{
    /// <summary>As many reports as an alarm looks back at most.</summary>
    private const int Long = 36;

    /// <summary>EC2 tells these late, or instances with an earlier start-up script not at all.</summary>
    private static readonly string[] MayBeSilent =
    [
        "CPUSurplusCreditBalance", "CPUUtilization", "RootDiskUsedPercent", "OldGenerationPercent", "QueuedRequests", "ShardsPerNode",
        "WriteBlocks", "VolumeFaults", "SnapshotAgeMinutes", "BackupAgeMinutes",
    ];

    /// <summary>By metric: a value of a good day, and one that somebody must hear of.</summary>
    private static readonly Dictionary<string, (double Good, double Bad)> Days = new()
    {
        ["ClusterStatus"] = (0, 2),
        ["UnassignedShards"] = (0, 1),
        ["MasterChanges"] = (0, 1),
        ["SnapshotAgeHours"] = (20, 27),
        ["SnapshotAgeMinutes"] = (120, 121),
        ["BackupAgeMinutes"] = (120, 121),
        ["GroupInServiceInstances"] = (1, 0),
        ["DiskUsedPercent"] = (70, 81),
        ["HeapUsedPercent"] = (75, 90),
        ["RejectedRequests"] = (0, 1),
        ["TaskStarts"] = (0, 1),
        ["CertificateDays"] = (90, 29),
        ["CPUSurplusCreditBalance"] = (10, 61),
        ["CPUUtilization"] = (70, 81),
        ["RootDiskUsedPercent"] = (70, 81),
        ["OldGenerationPercent"] = (70, 81),
        ["QueuedRequests"] = (50, 101),
        ["ShardsPerNode"] = (800, 901),
        ["WriteBlocks"] = (0, 1),
        ["VolumeFaults"] = (0, 1),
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
            SnapshotInterval = "30m",
            BackupBucket = "acme-backups@eu-west-3",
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
            Assert.Equal(MayBeSilent.Contains(each.Metric) ? "INSUFFICIENT_DATA" : "ALARM", each.Alarm.Judge([]));
            var isMisled = each.Alarm.Missing == "breaching" && each.Metric != "GroupInServiceInstances";
            Assert.Equal(isMisled, each.Alarm.Description.Contains("no datapoints were received", StringComparison.Ordinal));
        });
    }

    private static IReadOnlyList<IReadOnlyDictionary<string, double>> Reports(Alarm alarm, double value) =>
        [.. Enumerable.Repeat(new Dictionary<string, double> { [alarm.Metric] = value }, Long)];
}
