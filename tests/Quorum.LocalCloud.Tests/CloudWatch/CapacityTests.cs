using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Features.Capacity;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.LocalCloud.CloudWatch;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.LocalCloud.Tests.CloudWatch;

/// <summary>Tests the disk forecast of <c>Status</c> and <c>Smoke</c>. The test supplies the usage history through PutMetricData.</summary>
public sealed class CapacityTests : IAsyncLifetime
{
    private const string Groups = """{ "hot": { "Roles": "master data_hot data_content ingest", "PerZone": 2, "VolumeSize": 500 } }""";
    private const long VolumeBytes = 500L << 30;

    private static readonly string[] Slots = [.. from zone in "abc" from number in "12" select $"es-hot-{zone}{number}"];

    private readonly string _root = Directory.CreateTempSubdirectory("quorum-room-").FullName;
    private readonly ConcurrentQueue<(int Status, string Body)> _stubResponses = [];
    private TestCloud _cloud = null!;
    private QuorumSettings _settings = null!;
    private int _metricReadCount;

    private World World => _cloud.World;

    public async ValueTask InitializeAsync() =>
        (_cloud, _settings) = await Checkout.StartAsync(_root, InterceptMetricReads, ("NodeGroups", Groups), ("DeployRegion", "us-east-1"));

    public async ValueTask DisposeAsync()
    {
        await _cloud.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    [Trait(Testing.Tier.Name, Testing.Tier.Scheduled)]
    public async Task DiskSpace_FromTheFirstDayToAFillingDisk_IsReportedAndFailsNothing()
    {
        await LocalDeployment.RunAsync(_settings);
        Assert.Matches(
            "hot tier disks: 0 % used; no forecast: 2 days of metrics are needed, but CloudWatch has (none|only 1 hour) from the last week",
            await StatusAsync());

        await PutWeekOfUsageAsync(percent: 61, growthPerDay: 0.8);
        _stubResponses.Enqueue((200, """{"MetricDataResults":[{"Id":"slot0","StatusCode":"PartialData"}],"NextToken":"0"}"""));
        Assert.EndsWith(
            """
            hot tier disks: 61 % used, +0.8 % a day; reaches the low watermark in 30 days
              → raise VolumeSize from 500 to 750 for the group hot: + 120 USD a month, no restart
            hot: the disks are too full to rebuild the shards if a zone fails (that needs usage below 57 %)

            """,
            WithoutEndOfSupport(await StatusAsync()));
        var json = JsonNode.Parse((await RunAsync(new StatusCommand(Watch: false, Json: true))).Text)!;
        Assert.Equal(30, (int)json["room"]![0]!["daysToLowWatermark"]!);
        Assert.Equal("enough", (await RunAsync(new SmokeCommand(_root, null, false))).Capacity!.IssueText);
        await AssertHistoryIsCachedAsync();

        await PutWeekOfUsageAsync(percent: 75, growthPerDay: 1);
        var nightlySmoke = await RunAsync(new SmokeCommand(_root, null, false));
        Assert.Contains(
            "  warning: hot tier disks: 75 % used, +1.0 % a day; reaches the low watermark in 10 days\n"
                + "      → raise VolumeSize from 500 to ",
            nightlySmoke.Text);
        Assert.StartsWith("hot tier disks: 75 % used", nightlySmoke.Capacity!.IssueText);
        _metricReadCount = 0;
        Assert.Null((await RunAsync(new SmokeTestClusterCommand(_root, null, false))).Capacity);
        Assert.Equal(0, _metricReadCount);

        _stubResponses.Enqueue((403, """{"__type":"com.amazon.coral.service#AccessDeniedException","Message":"not authorized"}"""));
        Assert.Contains("hot tier disks: 75 % used; no forecast: this role may not call cloudwatch:GetMetricData; ", await StatusAsync());
        _stubResponses.Enqueue((200, """{"MetricDataResults":[{"Id":"slot0","StatusCode":"InternalError"}]}"""));
        Assert.Equal("", (await RunAsync(new SmokeCommand(_root, null, false))).Capacity!.IssueText);

        await RevertToTheEarlierScriptAsync();
        var status = await StatusAsync();
        Assert.Contains(
            "the start-up script of es-hot-a1, es-hot-a2, es-hot-b1 and 3 more is too old to report disk usage in bytes", status);
    }

    /// <summary>
    /// Removes the end-of-support warning from the output of Status. This test uses the real clock, so the warning depends on the date.
    /// </summary>
    private static string WithoutEndOfSupport(string status) => Regex.Replace(status, @".*\n  → upgrade to .*\n\z", "");

    /// <summary>Checks that a refreshing Status screen reads the metric history only once an hour.</summary>
    private async Task AssertHistoryIsCachedAsync()
    {
        using var context = new StageContext(_settings, SystemClock.Instance);
        var cluster = await context.FindClusterAsync(default);
        var capacityReader = new CapacityReader(_settings, SystemClock.Instance, cluster.Infra);
        _metricReadCount = 0;
        for (var poll = 0; poll < 3; poll++) Assert.Single((await cluster.Status.ReadAsync(default, capacityReader: capacityReader)).Room);
        Assert.InRange(_metricReadCount, 1, 2);
    }

    private async Task RevertToTheEarlierScriptAsync()
    {
        World.Do(() =>
        {
            foreach (var template in World.Get<Inventory>().Templates)
                template.Versions[^1] = template.Latest with { ReportsBytes = false };
            World.Set(new MetricStore());
        });
        var percent = Alarm.MetricKey("Quorum", "DiskUsedPercent", [("Cluster", _settings.ClusterName), ("Slot", Slots[0])]);
        await TestCloud.UntilAsync(
            () => Task.FromResult(World.Do(() => World.Get<MetricStore>().Read(percent, 0, long.MaxValue, 60).Any())), "the next report");
    }

    private async Task PutWeekOfUsageAsync(double percent, double growthPerDay)
    {
        var nodes = World.Get<SimulatedNodes>();
        World.Do(() =>
        {
            World.Set(new MetricStore());
            foreach (var slot in Slots) nodes.Model.SetDisk(nodes.Node(slot)!.Volume, VolumeBytes, (long)(VolumeBytes * percent / 100));
        });
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        foreach (var slot in Slots)
        {
            var data = Enumerable.Range(0, DiskGrowth.WeekHours + 1).Select(hoursAgo => new
            {
                MetricName = "DiskUsedBytes",
                Dimensions = new[] { new { Name = "Cluster", Value = _settings.ClusterName }, new { Name = "Slot", Value = slot } },
                Timestamp = now - hoursAgo * 3600,
                Value = VolumeBytes * (percent - growthPerDay * hoursAgo / 24) / 100,
            });
            var body = JsonSerializer.Serialize(new { Namespace = "Quorum", MetricData = data });
            using var http = _cloud.Signed(_settings.Region);
            Assert.Equal(200, (await TestCloud.CallAsync(http, "GraniteServiceVersion20100801.PutMetricData", body)).Status);
        }
    }

    private async Task<string> StatusAsync() => (await RunAsync(new StatusCommand(Watch: false, Json: false))).Text;

    private async Task<(string Text, CapacityReport? Capacity)> RunAsync(Command command)
    {
        using var output = new StringWriter { NewLine = "\n" };
        var console = Terminal.Create(output, redirected: true, _ => null);
        var display = new ConsoleDisplay(console, console);
        await using var runner = new CommandRunner(_settings, SystemClock.Instance, [command], display);
        await runner.RunAsync(command, default);
        TestContext.Current.TestOutputHelper!.Write($"{output}");
        return ($"{output}", runner.Results.Smoke.Capacity);
    }

    /// <summary>Counts the GetMetricData calls, and returns any queued fake responses before the real responses.</summary>
    private void InterceptMetricReads(WebApplication app, World world, AwsOperations operations)
    {
        app.Use((call, next) =>
        {
            if (!$"{call.Request.Headers["X-Amz-Target"]}".EndsWith("GetMetricData", StringComparison.Ordinal)) return next(call);
            Interlocked.Increment(ref _metricReadCount);
            if (!_stubResponses.TryDequeue(out var answer)) return next(call);
            call.Response.StatusCode = answer.Status;
            return call.Response.WriteAsync(answer.Body);
        });
        Areas.All(app, world, operations);
    }
}
